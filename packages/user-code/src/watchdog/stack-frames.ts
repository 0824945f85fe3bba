import { fileURLToPath } from 'node:url'

/** The folder of all packages in a checkout, or else the folder of the bundle. */
const ownFolder = pathOf(import.meta.url.replace(/(?:user-code\/src\/watchdog\/)?[^/]*$/, ''))
/** A bundle contains its dependencies, and a checkout has them beside its packages. */
const dependencies = ownFolder.replace(/packages([\\/])$/, 'node_modules$1')
/** Quorate may compile a user's files with the TypeScript of the user's project. */
const compiler = /[\\/]node_modules[\\/]typescript[\\/]/

/** @param script the URL or the path that V8 knows a script by */
export function pathOf(script: string): string {
  return script.startsWith('file:///') ? fileURLToPath(script) : script
}

/** Whose code a script is. The packages that a user imports count as the user's. */
export function authorOf(script: string): 'user' | 'quorate' | 'node' {
  if (script === '' || /^(node|wasm):/.test(script)) return 'node'
  // The query marks a copy of a user's file, which may be an example in Quorate's own folder.
  if (script.includes('?quorate=')) return 'user'
  const path = pathOf(script)
  const isOwn = path.startsWith(ownFolder) || path.startsWith(dependencies) || compiler.test(path)
  return isOwn ? 'quorate' : 'user'
}

/**
 * Finds the call that Quorate or Node.js has made into a user's code.
 * @param frames a stack, innermost frame first
 * @returns undefined if no user's code is running
 */
export function usersCallIn<Frame>(
  frames: readonly Frame[],
  scriptOf: (frame: Frame) => string,
): { readonly callee: Frame; readonly callers: readonly Frame[] } | undefined {
  const at = frames.findLastIndex((frame) => authorOf(scriptOf(frame)) === 'user')
  if (at === -1) return undefined
  const callers = frames.slice(at + 1).filter((frame) => authorOf(scriptOf(frame)) === 'quorate')
  return { callee: frames[at] as Frame, callers }
}
