import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { transformSync } from 'rolldown/utils'
import { temporaryFolder } from '../../../packages/operating-system/src/testing/temporary-folder.ts'
import { type RewriteName, rewrites } from './rewrites.ts'

const root = join(import.meta.dirname, '../../..')

/** A user's program. */
export interface Program {
  /** By their paths in the repository. The first is the entry. */
  readonly files: readonly string[]
  /** The properties that only the program itself uses, and that may therefore be renamed. */
  readonly ownNames?: readonly string[]
}

export const input = (name: string) => `tests/rewrites/testing/inputs/${name}`

/** Writes a program into a new project, and returns the path of its entry. */
export function rewrittenCopy({ files, ownNames = [] }: Program, rewrite: RewriteName): string {
  const folder = join(temporaryFolder(), 'project')
  mkdirSync(folder)
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction')
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  for (const path of files) {
    const source = readFileSync(join(root, path), 'utf8')
    const code = rewrite === 'as written' ? source : transformSync(path, source).code
    for (const [name, text] of Object.entries(rewrites[rewrite](basename(path), code, ownNames)))
      writeFileSync(join(folder, name), text)
  }
  return join(folder, basename(files[0] as string))
}
