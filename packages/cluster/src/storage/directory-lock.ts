import { createHash, randomBytes } from 'node:crypto'
import { existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { renameWithRetrySync } from '@quorate/operating-system/rename'
import { isSocketAlive, LivenessSocket } from './liveness-socket.ts'
import { readIfThere, statusOf } from './process-status.ts'

/** Another running process uses the data directory. */
export class DirectoryInUseError extends Error {
  override readonly name = 'DirectoryInUseError'
}

/** The lock names a running process, but seems to have been copied with its directory. */
class CopiedLockError extends DirectoryInUseError {}

const fileName = 'lock'
const unwritableCodes = ['EROFS', 'ENOSPC', 'EDQUOT', 'EACCES', 'EPERM']
const isWindows = process.platform === 'win32'
/** File systems without hard links, such as exFAT, refuse them with one of these. */
const noLinkCodes = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EISDIR', 'EINVAL']
/** There, a new lock is empty for a moment. One that stays empty this long was left by a power cut. */
const maxEmptyMs = 1_000

/**
 * Makes sure that only one process uses a data directory. The lock is a file that names its holder. Once
 * that process is gone, the lock is stale, and another process takes it over. The file also has
 * the process's start time, since a later process may reuse its pid. A pid from another container means
 * nothing here, so a Unix socket next to the lock shows whether that holder is alive. Windows does not tell
 * the start time, so there a named pipe shows it.
 */
export class DirectoryLock {
  readonly #path: string
  readonly #content: string
  readonly #socket: LivenessSocket | undefined

  /** @throws DirectoryInUseError */
  static acquire(directory: string): DirectoryLock {
    // The program may change its working directory before it releases the lock.
    const path = resolve(directory, fileName)
    const content = `${process.pid} ${ownStart()}\n`
    const tempPath = tempName(path)
    const socket = LivenessSocket.listen(directory, socketNameOf(content))
    if (isWindows && !socket)
      throw new Error(`cannot lock ${directory}: no named pipe could be created`)
    try {
      // A hard link appears atomically with its content, whereas a new file would be empty at first.
      writeFileSync(tempPath, content)
      while (!tryCreate(tempPath, path)) breakStaleLock(path, directory)
    } catch (error) {
      socket?.close()
      throw error
    } finally {
      rmSync(tempPath, { force: true })
    }
    return new DirectoryLock(path, content, socket)
  }

  /**
   * The lock for a process that only reads. If the disk is full or the directory is read-only, it only checks that
   * no process holds the lock, and returns undefined. It also returns undefined for a copy of a locked directory.
   * @throws DirectoryInUseError
   */
  static acquireIfWritable(directory: string): DirectoryLock | undefined {
    try {
      return DirectoryLock.acquire(directory)
    } catch (error) {
      if (error instanceof CopiedLockError) return undefined
      if (!unwritableCodes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
    const held = readIfThere(join(directory, fileName))
    if (held !== undefined && !isCopied(held, directory)) checkStale(held, directory)
    return undefined
  }

  /** Whether a process has the lock, or may have it. */
  static isHeld(directory: string): boolean {
    const held = readIfThere(join(directory, fileName))
    try {
      if (held !== undefined) checkStale(held, directory)
      return false
    } catch (error) {
      return !(error instanceof CopiedLockError)
    }
  }

  private constructor(path: string, content: string, socket: LivenessSocket | undefined) {
    this.#path = path
    this.#content = content
    this.#socket = socket
  }

  release(): void {
    if (readIfThere(this.#path) === this.#content) rmSync(this.#path)
    this.#socket?.close()
  }
}

/** Whether a file in a data directory is the lock, its socket or its temporary file. */
export function isLockFile(name: string): boolean {
  return /^lock(\.[0-9a-f]{16})?$/.test(name)
}

/**
 * The socket's name is derived from the lock's content. It is not stored there, since earlier versions
 * read that too.
 */
function socketNameOf(content: string): string {
  return `${fileName}.${createHash('sha256').update(content).digest('hex').slice(0, 16)}`
}

/**
 * A random name for a temporary file. The process id is not enough: it may be the same in two
 * containers.
 */
function tempName(path: string): string {
  return `${path}.${randomBytes(8).toString('hex')}`
}

/** On Windows, a random word makes the name of the holder's pipe unique. */
function ownStart(): string {
  if (isWindows) return randomBytes(8).toString('hex')
  return statusOf(process.pid)?.start ?? 'unknown'
}

/** Creates a file with the content of another. Returns false if it exists. */
function tryCreate(from: string, to: string): boolean {
  try {
    linkSync(from, to)
    return true
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException
    if (code === 'EEXIST') return false
    if (!noLinkCodes.includes(code)) throw error
  }
  try {
    writeFileSync(to, readFileSync(from), { flag: 'wx' })
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    if (readIfThere(to) === '')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, maxEmptyMs)
    return false
  }
}

/** @throws DirectoryInUseError if the holder of the lock with this content still runs */
function checkStale(held: string, directory: string): void {
  const holder = holderOf(held)
  const socket = socketNameOf(held)
  if (
    holder !== undefined &&
    isRunning(holder) &&
    (!isWindows || isSocketAlive(directory, socket) !== false)
  ) {
    const inUse = `${directory} is in use by process ${holder.pid}`
    if (isWindows || isSocketAlive(directory, socket) !== false)
      throw new DirectoryInUseError(`${inUse}: stop it, or give this node a directory of its own`)
    // A second mount of the directory looks like a copy, so the lock is not taken over.
    throw new (isCopied(held, directory) ? CopiedLockError : DirectoryInUseError)(
      `${inUse}, or is a copy of that process's directory: stop the process, or delete the file ${fileName} in the copy`,
    )
  }
  const isAlive = !isWindows && isSocketAlive(directory, socket)
  if (isAlive === false) return
  throw new DirectoryInUseError(
    isAlive
      ? `${directory} is in use by a process of another container: stop it, or give this node a directory of its own`
      : `${directory} may be in use, since its socket ${socket} cannot be checked: if no process of another user or container uses the directory, delete ${join(directory, fileName)}`,
  )
}

/** The copy of a socket accepts no connections. Some tools do not copy sockets, and some systems have none. */
function isCopied(held: string, directory: string): boolean {
  const socket = socketNameOf(held)
  return existsSync(join(directory, socket)) && isSocketAlive(directory, socket) === false
}

/** Removes the lock if its holder is gone. */
function breakStaleLock(path: string, directory: string): void {
  const held = readIfThere(path)
  if (held === undefined) return
  checkStale(held, directory)
  // Two processes may both find the lock stale, and one may already have replaced it. So move the file
  // aside, and put it back unless it is the stale one.
  const aside = tempName(path)
  try {
    renameWithRetrySync(path, aside)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return
    throw error
  }
  if (readIfThere(aside) !== held) tryCreate(aside, path)
  else rmSync(join(directory, socketNameOf(held)), { force: true })
  rmSync(aside, { force: true })
}

interface Holder {
  readonly pid: number
  readonly start: string
}

/**
 * The holder that a lock names; undefined if the content is invalid, such as an empty file after a
 * power cut.
 */
function holderOf(content: string): Holder | undefined {
  const match = /^(\d+) (\S+)\n$/.exec(content)
  return match ? { pid: Number(match[1]), start: match[2] as string } : undefined
}

function isRunning({ pid, start }: Holder): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false
  }
  const now = statusOf(pid)
  if (now === undefined) return true
  return !now.isZombie && (start === 'unknown' || now.start === start)
}
