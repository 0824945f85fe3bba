import { type Path, textOf } from '../files/binding.ts'
import { openedAs } from '../files/descriptors.ts'

const { basename } = process.getBuiltinModule('node:path')

/** The native functions whose names differ from those of `node:fs`. */
const publicNames: { readonly [name: string]: string } = {
  openFileHandle: 'open',
  readBuffers: 'read',
  readdirRecursive: 'readdir',
  writeBuffer: 'write',
  writeBuffers: 'write',
  writeString: 'write',
}
/** Every read of a whole file has these calls, and no race depends on them. */
const unremarkable = ['close', 'fstat']
const withTwoPaths = ['rename', 'link', 'symlink', 'copyFile']
const maxNameLength = 40

/** Puts a native call of `node:fs` into words for a diagram: `mkdir lock (EEXIST)`. */
export function callWords(
  name: string,
  [target, second]: readonly unknown[],
  error: unknown,
): string | undefined {
  if (unremarkable.includes(name)) return undefined
  const to = withTwoPaths.includes(name) ? ` to ${nameOf(second)}` : ''
  const outcome = error ? ` (${Object(error).code})` : ''
  return `${publicNames[name] ?? name} ${nameOf(target)}${to}${outcome}`
}

function nameOf(target: unknown): string {
  const path =
    typeof target === 'number' ? (openedAs(target)?.path ?? `${target}`) : (target as Path)
  return basename(textOf(path))
    .slice(0, maxNameLength)
    .replace(/\p{Cc}/gu, '?')
}
