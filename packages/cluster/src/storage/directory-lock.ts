import { createHash, randomBytes } from 'node:crypto'
import { existsSync, linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isSocketAlive, LivenessSocket } from './liveness-socket.ts'

/** Another running process uses the data directory. */
export class DirectoryInUseError extends Error {
  override readonly name = 'DirectoryInUseError'
}

const fileName = 'lock'

/**
 * Makes sure that only one process uses a data directory. The lock is a file that names its holder. Once
 * that process is gone, the lock is stale, and another process takes it over. On Linux, the file also has
 * the process's start time, since a later process may reuse its pid. A pid from another container means
 * nothing here, so a Unix socket next to the lock shows whether that holder is alive.
 */
export class DirectoryLock {
  readonly #path: string
  readonly #content: string
  readonly #socket: LivenessSocket | undefined

  /** @throws DirectoryInUseError */
  static acquire(directory: string): DirectoryLock {
    const path = join(directory, fileName)
    const content = `${process.pid} ${statusOf(process.pid)?.start ?? 'unknown'}\n`
    const tempPath = tempName(path)
    const socket = LivenessSocket.listen(directory, socketNameOf(content))
    try {
      // A hard link appears atomically with its content, whereas a new file would be empty at first.
      writeFileSync(tempPath, content)
      while (!tryLink(tempPath, path)) breakStaleLock(path, directory)
    } catch (error) {
      socket?.close()
      throw error
    } finally {
      rmSync(tempPath, { force: true })
    }
    return new DirectoryLock(path, content, socket)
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

function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  }
}

/** Removes the lock if its holder is gone. */
function breakStaleLock(path: string, directory: string): void {
  const held = readIfThere(path)
  if (held === undefined) return
  const holder = holderOf(held)
  if (holder !== undefined && isRunning(holder)) {
    throw new DirectoryInUseError(
      `${directory} is in use by process ${holder.pid}: stop it, or give this node a directory of its own`,
    )
  }
  const socket = socketNameOf(held)
  if (existsSync(join(directory, socket)) && isSocketAlive(directory, socket)) {
    throw new DirectoryInUseError(
      `${directory} is in use by a process of another container: stop it, or give this node a directory of its own`,
    )
  }
  // Two processes may both find the lock stale, and one may already have replaced it. So move the file
  // aside, and put it back unless it is the stale one.
  const aside = tempName(path)
  try {
    renameSync(path, aside)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return
    throw error
  }
  if (readIfThere(aside) !== held) tryLink(aside, path)
  else rmSync(join(directory, socket), { force: true })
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
  // A zombie ('Z') has ended, but its parent has not collected its exit status yet.
  return now.state !== 'Z' && (start === 'unknown' || now.start === start)
}

/** The state of a process, and its start time as the boot's id and clock ticks since. Undefined without /proc. */
function statusOf(pid: number): { state: string; start: string } | undefined {
  const status = readIfThere(`/proc/${pid}/stat`)
  const boot = readIfThere('/proc/sys/kernel/random/boot_id')
  if (status === undefined || boot === undefined) return undefined
  // Fields 3 and 22 are needed. Field 2 is the program's name in parentheses, which may contain spaces.
  const fields = status.slice(status.lastIndexOf(')') + 2).split(' ')
  return { state: String(fields[0]), start: `${boot.trim()}:${fields[19]}` }
}

function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ESRCH') return undefined
    throw error
  }
}
