import { native, type Path, textOf, wrap } from './binding.ts'
import { openedAs, rooted } from './descriptors.ts'

const { O_CREAT, O_RDWR, O_TRUNC, O_WRONLY } = process.getBuiltinModule('node:fs').constants
const { basename, dirname, isAbsolute, join, normalize, sep } =
  process.getBuiltinModule('node:path')

const device = /^(\/dev\/(?!shm\/)|\/proc\/|\\\\[.?]\\nul$)/i
/** Linux's limit for the links in one path. */
const maxLinks = 40

/** Calls `check` with the real path of each file that a function of `node:fs` is about to change. */
export function beforeEachChange(check: (path: string) => void): void {
  const guard = (names: string, before: (...args: never[]) => unknown): void => {
    for (const name of names.split(' '))
      wrap(name, (real) => (...args) => {
        before(...(args as never[]))
        return real(...args)
      })
  }
  const ofContent = (path: Path) => isDevice(path) || check(realPathOf(path))
  /** A change of a name does not follow a last link, unless a separator ends the path. */
  const ofName = (path: Path) => {
    const whole = rooted(textOf(path))
    if (/[\\/]\.{0,2}$/.test(whole)) ofContent(whole)
    else if (!isDevice(whole)) check(join(realPathOf(dirname(whole)), basename(whole)))
  }

  guard('open openFileHandle', (path: Path, flags: number) => {
    if (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) ofContent(path)
  })
  guard('writeFileUtf8', (target: Path | number) => typeof target === 'number' || ofContent(target))
  guard('chmod chown utimes', ofContent)
  guard('fchmod fchown futimes', (fd: number) => {
    const path = openedAs(fd)?.path
    if (path !== undefined) ofContent(path)
  })
  guard('copyFile cpSyncCheckPaths cpSyncOverrideFile', (_: Path, path: Path) => ofContent(path))
  guard('mkdtemp', (prefix: Path) => ofName(`${textOf(prefix)}XXXXXX`))
  guard('symlink', (_: Path, path: Path) => ofName(path))
  guard('rename link', (from: Path, path: Path) => {
    ofName(from)
    ofName(path)
  })
  // Programs often make a directory that exists, or remove a socket that does not.
  guard('mkdir', (path: Path) => native.existsSync!(path) || ofName(path))
  guard('unlink rmdir rmSync lchown lutimes', (path: Path) => hasEntry(path) && ofName(path))
}

/**
 * Follows the symbolic links in the part of a path that exists.
 *
 * This is the native realpath, which gives a file one spelling however a program names it. Unlike `realpathSync`, it
 * corrects the case of letters, and on Windows it expands short names such as RUNNER~1 and resolves mapped drives. So
 * compare the result only with another native result, and never with a module's URL or a key of `require.cache`.
 */
export function realPathOf(given: Path, depth = 0): string {
  const path = rooted(textOf(given))
  if (native.existsSync!(path)) return native.realpath!(path, 'utf8') as string
  const parent = dirname(path)
  if (parent === path) return path
  const real = join(realPathOf(parent, depth), basename(path))
  // A write through a dangling link creates the link's target.
  if (depth >= maxLinks || !hasEntry(real) || native.existsSync!(real)) return real
  const target = native.readlink!(real, 'utf8') as string
  return realPathOf(isAbsolute(target) ? target : dirname(real) + sep + target, depth + 1)
}

export function isDevice(path: Path): boolean {
  return device.test(normalize(textOf(path)))
}

function hasEntry(path: Path): boolean {
  try {
    return native.lstat!(path, false, undefined, false) !== undefined
  } catch {
    // The program's own call will report what is wrong with the path.
    return false
  }
}
