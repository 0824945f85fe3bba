import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import type { Build } from './builds.ts'
import type { Calls, Started } from './subject.ts'

const children = new Set<ChildProcess>()
// A paused process does not notice that its parent has gone.
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL')
})

/** One run of a member, from its start to its exit. */
export class MemberProcess {
  readonly name: string
  readonly build: Build
  /** What the process has printed. */
  log = ''
  /** Set while the manual allows the process to exit by itself. */
  mayExit = false
  #state: 'starting' | 'running' | 'paused' | 'stopped' = 'starting'
  readonly #calls: Calls
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>

  constructor(name: string, build: Build, { child, calls }: Started) {
    this.name = name
    this.build = build
    this.#calls = calls
    this.#child = child
    children.add(child)
    this.#closed = once(child, 'close').then(() => children.delete(child))
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.log += text
        if (this.#state === 'starting' && /^ready$/m.test(this.log)) this.#state = 'running'
      })
  }

  get isRunning(): boolean {
    return this.#state === 'running' && children.has(this.#child)
  }

  get isStarting(): boolean {
    return this.#state === 'starting' && children.has(this.#child)
  }

  /** @throws unless the process is running */
  get calls(): Calls {
    if (!this.isRunning)
      throw new Error(`the process is ${this.ownExit === undefined ? this.#state : 'gone'}`)
    return this.#calls
  }

  /** The exit code or the signal, if the process has ended without being stopped. */
  get ownExit(): number | string | undefined {
    if (this.#state === 'stopped' || children.has(this.#child)) return undefined
    return this.#child.exitCode ?? String(this.#child.signalCode)
  }

  pause(): void {
    this.#state = 'paused'
    this.#child.kill('SIGSTOP')
  }

  resume(): void {
    this.#state = 'running'
    this.#child.kill('SIGCONT')
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (children.has(this.#child)) this.#state = 'stopped'
    this.#child.kill(signal)
    await this.#closed
  }
}
