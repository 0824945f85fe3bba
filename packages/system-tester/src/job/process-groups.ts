import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process'

const isPosix = process.platform !== 'win32'

/**
 * Reads lists of process groups until its input ends, and then kills those of the last list. It then removes the
 * directory in its argument, and tries again if a process has created a last file there.
 */
const reaperScript = `while read -r line; do groups=$line; done; [ -z "$groups" ] || kill -9 $groups
[ -z "$1" ] || rm -rf "$1" || { sleep 1; rm -rf "$1"; }`

/**
 * Starts each program in a process group of its own, so that a wrapper script's children end with it. A shell
 * watches over the groups, and kills them if this process dies without doing so.
 */
export class ProcessGroups {
  readonly #children = new Set<ChildProcess>()
  readonly #reaper

  /** @param directory a temporary directory that must not outlive the programs */
  constructor(directory = '') {
    this.#reaper = isPosix
      ? spawn('/bin/sh', ['-c', reaperScript, 'sh', directory], {
          detached: true,
          stdio: ['pipe', 'ignore', 'ignore'],
        })
      : undefined
    // The nodes can still be killed without it.
    this.#reaper?.on('error', () => {}).stdin.on('error', () => {})
  }

  spawn(
    executable: string,
    args: readonly string[],
    cwd: string,
    options: Pick<SpawnOptions, 'env' | 'stdio' | 'uid' | 'gid'> = {},
  ) {
    const child = spawn(executable, args, { ...options, cwd, detached: isPosix })
    this.#children.add(child)
    this.#tellReaper()
    return child
  }

  signal(child: ChildProcess, signal: NodeJS.Signals): void {
    if (child.pid === undefined) return
    try {
      process.kill(isPosix ? -child.pid : child.pid, signal)
    } catch {
      // The group has ended already.
    }
  }

  kill(child: ChildProcess): void {
    this.signal(child, 'SIGKILL')
    for (const stream of child.stdio) stream?.destroy()
    this.#children.delete(child)
    this.#tellReaper()
  }

  close(): void {
    for (const child of this.#children) this.kill(child)
    this.#reaper?.stdin.end()
  }

  #tellReaper(): void {
    const groups = [...this.#children].flatMap(({ pid }) => (pid === undefined ? [] : `-${pid}`))
    this.#reaper?.stdin.write(`${groups.join(' ')}\n`)
  }
}
