// A program that runs in its project's folder may read files by relative paths. A node's working directory lacks them.

import type { NodeState } from '../node-state.ts'
import { wrapFunction } from '../wrapping.ts'
import { binding, native, type Path, textOf } from './binding.ts'
import { topName } from './top-name.ts'

const fs = process.getBuiltinModule('node:fs')
const { join } = process.getBuiltinModule('node:path')

const lookups =
  'open openFileHandle readFileUtf8 stat lstat access existsSync readdir readdirRecursive realpath copyFile'
/** Many libraries look for these, but do not need them. */
const unimportant = ['node_modules', 'package.json', '.git', '..', '.', '']

/** Warns if the program looks in its working directory for a file or a folder that only its project has. */
export function warnOfProjectFiles(
  { link }: NodeState,
  directory: string,
  projectFolders: readonly string[],
): void {
  const known = new Set(unimportant)
  // dotenv still looks for the file that Node.js has already read.
  if (process.execArgv.some((option) => option.startsWith('--env-file'))) known.add('.env')
  const check = (path: Path) => {
    const name = topName(directory, textOf(path))
    if (known.has(name)) return
    const isIn = (folder: string) => native.existsSync!(join(folder, name))
    if (isIn(directory) || !projectFolders.some(isIn)) return void known.add(name)
    const remedy = link.isHost ? "add it to the role's files" : remedyOfNode(name)
    const words = `looked for '${name}' in its own working directory, which starts empty. If it needs your project's copy, ${remedy}`
    link.miss({ kind: 'file', name, words })
  }
  const watch = (owner: object, name: string) =>
    wrapFunction(owner, name, (real, args) => {
      const [path] = args
      if (typeof path === 'string' || path instanceof Uint8Array) check(path as Path)
      return real(...args)
    })
  for (const name of lookups.split(' ')) watch(binding, name)
  watch(binding.ReadFileJob?.prototype ?? {}, 'run')
  // The native layer of directories is out of reach.
  watch(fs, 'opendir')
  watch(fs, 'opendirSync')
  wrapFunction(process, 'loadEnvFile', (real, args) => {
    check(typeof args[0] === 'string' ? args[0] : '.env')
    return real(...args)
  })
}

function remedyOfNode(name: string): string {
  return name.startsWith('.env')
    ? 'name it with --env-file before the script'
    : 'give the program its absolute path'
}
