import type { NodeState } from '../node-state.ts'
import { intercept, native, type Path, textOf } from './binding.ts'
import type { NodeDirectories } from './node-directories.ts'

const fs = process.getBuiltinModule('node:fs')
const os = process.getBuiltinModule('node:os')

const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'
const suffixLength = 6

/** The machine's own temporary directory is shared by all hosts, and outlasts the run. */
export function giveTemporaryDirectory({ temporary }: NodeDirectories): void {
  os.tmpdir = () => {
    fs.mkdirSync(temporary, { recursive: true })
    return temporary
  }
}

/** Makes the names of `mkdtemp` follow the seed. The real call runs first, so its errors stay the same. */
export function seedTemporaryNames({ directories, secondRandom }: NodeState): void {
  intercept('mkdtemp', (_: Path, encoding?: BufferEncoding | 'buffer') => (made: Path) => {
    const path = textOf(
      typeof made === 'string' ? Buffer.from(made, encoding as BufferEncoding) : made,
    )
    // Elsewhere, an earlier run may have left a directory of the same name.
    if (!directories.contain(path)) return made
    const drawLetter = () => letters[Math.floor(secondRandom.next() * letters.length)]
    const suffix = Array.from({ length: suffixLength }, drawLetter).join('')
    const seeded = Buffer.from(path.slice(0, -suffixLength) + suffix)
    native.rename!(path, seeded)
    return encoding === 'buffer' ? seeded : seeded.toString(encoding ?? 'utf8')
  })
}
