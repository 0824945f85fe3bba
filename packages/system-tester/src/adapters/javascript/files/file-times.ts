// A file's time of modification is set to the virtual time after each write, so that it outlasts the process. No call
// can set the times of creation and of change. They are kept in memory, and equal the modification after a restart.

import type { HarnessLink } from '../harness-link.ts'
import { intercept, native, observe, type Path } from './binding.ts'
import { openedAs } from './descriptors.ts'
import { absolute, type NodeDirectories } from './node-directories.ts'

const { O_CREAT, O_TRUNC } = process.getBuiltinModule('node:fs').constants
const { dirname } = process.getBuiltinModule('node:path')

/** The native result of `stat`. Each time is two numbers, for its seconds and its nanoseconds. */
type RawStats = Float64Array | BigInt64Array
const field = { inode: 7, access: 10, modification: 12, change: 14, birth: 16 }

/** A path, or a descriptor. */
type Target = Path | number

/** Each is the time of modification if it is absent. */
interface KeptTimes {
  readonly birthMicros?: number
  readonly changeMicros?: number
  /** Only `utimes` sets it, as on a file system that is mounted with `noatime`. */
  readonly accessMicros?: number
}

/** The virtual times of one node's files. */
export class FileTimes {
  readonly #link: HarnessLink
  readonly #directories: NodeDirectories
  readonly #startMicros: number
  readonly #byInode = new Map<number, KeptTimes>()

  constructor(link: HarnessLink, directories: NodeDirectories) {
    this.#link = link
    this.#directories = directories
    this.#startMicros = link.wallMicros
  }

  created(path: Path): void {
    const stats = this.#statsOf(path)
    if (stats) this.#byInode.set(inodeOf(stats), { birthMicros: this.#link.wallMicros })
    this.modified(path)
    this.modified(dirname(absolute(path)))
  }

  /** Does nothing if the call has left the file as it was. */
  modified(target: Target): void {
    const stats = this.#statsOf(target)
    if (!stats || !hasRealTime(stats)) return
    this.#keep(stats, {})
    // Half a microsecond makes up for the rounding of a fraction of seconds.
    const seconds = (this.#link.wallMicros + 0.5) / 1e6
    native[typeof target === 'number' ? 'futimes' : 'utimes']!(target, seconds, seconds)
  }

  /** For a change of the name, the mode or the times. */
  changed(target: Target, times: KeptTimes = {}): void {
    const stats = this.#statsOf(target)
    if (stats) this.#keep(stats, times)
  }

  /** Replaces the real times in a result of `stat`. */
  correct(stats: RawStats | undefined, target: Target): void {
    if (!stats || !this.#isOwn(target)) return
    // The harness or native code has written such a file.
    if (hasRealTime(stats)) setTime(stats, field.modification, this.#startMicros)
    const modified = microsOf(stats, field.modification)
    const kept = this.#byInode.get(inodeOf(stats))
    setTime(stats, field.access, kept?.accessMicros ?? modified)
    setTime(stats, field.change, kept?.changeMicros ?? modified)
    setTime(stats, field.birth, kept?.birthMicros ?? modified)
  }

  #keep(stats: RawStats, times: KeptTimes): void {
    const inode = inodeOf(stats)
    const changeMicros = this.#link.wallMicros
    this.#byInode.set(inode, { ...this.#byInode.get(inode), changeMicros, ...times })
  }

  #isOwn(target: Target): boolean {
    const path = typeof target === 'number' ? openedAs(target)?.path : target
    return path !== undefined && this.#directories.contain(path)
  }

  #statsOf(target: Target): RawStats | undefined {
    if (!this.#isOwn(target)) return undefined
    const stat = typeof target === 'number' ? native.fstat : native.stat
    return stat!(target, false, undefined, false) as RawStats | undefined
  }
}

/** A write gives both times the same value, and setting the modification moves them apart. */
function hasRealTime(stats: RawStats): boolean {
  return microsOf(stats, field.modification) === microsOf(stats, field.change)
}

function inodeOf(stats: RawStats): number {
  return Number(stats[field.inode])
}

function microsOf(stats: RawStats, index: number): number {
  return Number(stats[index]) * 1e6 + Math.floor(Number(stats[index + 1]) / 1e3)
}

function setTime(stats: RawStats, index: number, micros: number): void {
  const parts = [Math.floor(micros / 1e6), Math.floor(micros % 1e6) * 1e3]
  if (stats instanceof Float64Array) stats.set(parts, index)
  else stats.set(parts.map(BigInt), index)
}

/** Gives the files in a node's directories virtual times. */
export function replaceFileTimes(times: FileTimes): void {
  const inDirectoryOf = (path: Path) => times.modified(dirname(absolute(path)))
  const each = (names: string, done: (result: never, ...args: never[]) => void): void => {
    for (const name of names.split(' ')) observe(name, done)
  }
  /** For a function that may create the file, or modify it. */
  const mayCreate = (name: string, targetOf: (...args: never[]) => Target | false): void =>
    intercept(name, (...args: never[]) => {
      const target = targetOf(...args)
      const isNew = target !== false && typeof target !== 'number' && !native.existsSync!(target)
      return (result) => {
        if (isNew) times.created(target)
        else if (target !== false) times.modified(target)
        return result
      }
    })

  for (const name of ['open', 'openFileHandle'])
    mayCreate(name, (path: Path, flags: number) => (flags & (O_CREAT | O_TRUNC)) !== 0 && path)
  mayCreate('writeFileUtf8', (target: Target) => target)
  for (const name of ['copyFile', 'cpSyncOverrideFile']) mayCreate(name, (_: Path, to: Path) => to)
  intercept('mkdir', (path: Path) => {
    const missing: string[] = []
    for (
      let one = absolute(path);
      !native.existsSync!(one) && one !== dirname(one);
      one = dirname(one)
    )
      missing.push(one)
    return (result) => {
      for (const one of missing) times.created(one)
      return result
    }
  })
  each('mkdtemp', (path: Path) => times.created(path))
  each('writeBuffer writeBuffers writeString ftruncate', (_, fd: number) => times.modified(fd))
  each('unlink rmdir rmSync', (_, path: Path) => inDirectoryOf(path))
  each('rename link symlink', (_, from: Path, to: Path) => [from, to].map(inDirectoryOf))
  each('rename link', (_, _from: Path, to: Path) => times.changed(to))
  each('chmod fchmod', (_, target: Target) => times.changed(target))
  each('utimes futimes', (_, target: Target, accessSeconds: number) =>
    times.changed(target, { accessMicros: Math.round(1e6 * accessSeconds) }),
  )
  each('stat lstat fstat', (stats: RawStats, target: Target) => times.correct(stats, target))
}
