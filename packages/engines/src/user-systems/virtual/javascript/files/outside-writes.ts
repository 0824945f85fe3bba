import type { NodeState } from '../node-state.ts'
import { native, type Path, wrap } from './binding.ts'
import { absolute } from './node-directories.ts'

const { O_CREAT, O_RDWR, O_TRUNC, O_WRONLY } = process.getBuiltinModule('node:fs').constants
const { basename, dirname, join, resolve } = process.getBuiltinModule('node:path')

const device = /^(\/dev\/(?!shm\/)|\/proc\/|\\\\[.?]\\nul$)/i

/**
 * Ends the test before a host changes a file that is not its own. Such a file would outlast the run and mislead the
 * next, and it may be part of the user's project.
 */
export function stopWriteOutside(node: NodeState, path: Path): void {
  stopChangeOf(node, path, withoutLinks(resolve(String(path))))
}

/** Guards each function of `node:fs` that changes a file by its path. */
export function guardWrites(node: NodeState): void {
  const guard = (names: string, check: (...args: never[]) => void): void => {
    for (const name of names.split(' '))
      wrap(name, (real) => (...args) => {
        check(...(args as never[]))
        return real(...args)
      })
  }
  const ofContent = (path: Path) => stopWriteOutside(node, path)
  const ofName = (path: Path) => {
    const whole = resolve(String(path))
    stopChangeOf(node, path, join(withoutLinks(dirname(whole)), basename(whole)))
  }
  guard('open openFileHandle', (path: Path, flags: number) => {
    if (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) ofContent(path)
  })
  guard('writeFileUtf8', (target: Path | number) => {
    if (typeof target !== 'number') ofContent(target)
  })
  guard('chmod chown utimes', ofContent)
  guard('copyFile cpSyncOverrideFile', (_: Path, path: Path) => ofContent(path))
  guard('mkdtemp', (prefix: Path) => ofName(`${String(prefix)}XXXXXX`))
  guard('symlink', (_: Path, path: Path) => ofName(path))
  guard('rename link', (from: Path, path: Path) => {
    ofName(from)
    ofName(path)
  })
  // Programs often make a directory that exists, or remove a socket that does not.
  guard('mkdir', (path: Path) => native.existsSync!(path) || ofName(path))
  guard('unlink rmdir rmSync lchown lutimes', (path: Path) => {
    if (native.lstat!(path, false, undefined, false) !== undefined) ofName(path)
  })
}

function stopChangeOf({ link, directories }: NodeState, given: Path, real: string): void {
  if (!link.isHost || directories.contain(real) || device.test(absolute(given))) return
  link.stop(
    `was about to change ${real}, which is outside its working directory and would outlast the run. ` +
      'Give the program a relative path, or one in os.tmpdir()',
  )
}

/** Follows the symbolic links in the part of a path that exists. */
function withoutLinks(path: string, depth = 0): string {
  if (native.existsSync!(path)) return native.realpath!(path, 'utf8') as string
  const parent = dirname(path)
  if (parent === path) return path
  const real = join(withoutLinks(parent), basename(path))
  const target = depth < maxLinks ? targetOf(real) : undefined
  return target === undefined ? real : withoutLinks(resolve(dirname(real), target), depth + 1)
}

/** Linux's limit for the links in one path. */
const maxLinks = 40

/** A write through a link creates its target, if that is missing. */
function targetOf(path: string): string | undefined {
  try {
    const exists = native.lstat!(path, false, undefined, false) !== undefined
    return exists ? (native.readlink!(path, 'utf8') as string) : undefined
  } catch {
    // The program's own call will report what is wrong with the path.
    return undefined
  }
}
