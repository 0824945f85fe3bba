import type { ChildProcess } from 'node:child_process'
import { extname } from 'node:path'
import type { Duplex } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { deserialize } from 'node:v8'
import {
  EscapedAdapter,
  type LockstepProgram,
  type TestPlan,
} from '@quorate/core/user-systems/index'
import { isCheckout } from '../../../user-files/library-name.ts'
import type { ProcessGroups } from '../../process-groups.ts'
import type { AdapterSettings } from '../lockstep/adapter.ts'
import { remoteProgram } from '../lockstep/remote-node.ts'
import { isLastOfStep, type StepReport } from '../lockstep/step-report.ts'
import { lineReader } from '../lockstep/wire-format.ts'
import type { Entry, RunEnd, Setup } from './messages.ts'

const worker = new URL(`./fast-path-worker${extname(import.meta.url)}`, import.meta.url)
const maxStderrLength = 10_000
const nodeOptions = [
  '--experimental-vm-modules',
  '--expose-internals',
  '--experimental-import-meta-resolve',
  ...(isCheckout ? ['--conditions=quorate-source'] : []),
]

/**
 * The parent's end of the fast path's process. The parent's own harness replays what the nodes did there. So it gets
 * an ordinary run, and no code of a node can have touched the harness that judges it.
 */
export class ReplayedProcess {
  /** Its nodes only repeat the recorded steps. It throws `EscapedAdapter` if the process gives up. */
  readonly program: LockstepProgram
  readonly #groups: ProcessGroups
  readonly #child: ChildProcess
  readonly #pipe: Duplex | undefined
  readonly #exited: Promise<void>
  /** The lists of entries that have arrived, and the rest of the current list in reverse order. */
  readonly #lines: string[] = []
  #entries: Entry[] = []
  #isOver = false
  #stderr = ''
  /** A process that sends nothing for this long has a node that spins, or waits for something real. */
  readonly #maxSilentSeconds: number
  #onChange: (() => void) | undefined

  constructor(groups: ProcessGroups, setup: Setup, settings: AdapterSettings) {
    this.#groups = groups
    this.#maxSilentSeconds = settings.stepTimeoutMs / 1000
    this.#child = groups.spawn(
      process.execPath,
      [...nodeOptions, fileURLToPath(worker)],
      setup.cwd,
      {
        env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, UV_THREADPOOL_SIZE: '1' },
        stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      },
    )
    this.#pipe = this.#child.stdio[3] as Duplex | undefined
    const read = lineReader((line) => {
      this.#lines.push(line)
      this.#onChange?.()
    })
    this.#pipe
      ?.on('error', () => {})
      .setEncoding('utf8')
      .on('data', read)
    this.#pipe?.write(`${JSON.stringify(setup)}\n`)
    // A node has bypassed `process.stdout`.
    this.#child.stdout?.on('data', () => void this.stop())
    this.#child.stderr?.setEncoding('utf8').on('data', (text) => {
      this.#stderr = (this.#stderr + text).slice(-maxStderrLength)
    })
    this.#exited = new Promise<void>((resolve) => {
      this.#child.on('error', () => resolve()).on('close', () => resolve())
    }).then(() => this.#end())
    this.program = this.#replayingProgram(settings)
  }

  /** Why the process gave up, if it printed a reason. Read this after `stop` has resolved. */
  get reason(): string | undefined {
    return /^gave up: (.*)/m.exec(this.#stderr)?.[1]
  }

  /** The process begins to run the plan. */
  send(plan: TestPlan): void {
    this.#pipe?.write(`${JSON.stringify(plan)}\n`)
  }

  /** Waits for the end of the run. It is undefined if the process has given up, or has more steps. */
  async runEnd(): Promise<RunEnd | undefined> {
    await this.#nextEntries()
    const entry = this.#take()
    return entry && 'traceHash' in entry ? entry : undefined
  }

  /** Resolves when the process can no longer write to the nodes' directories. */
  async stop(): Promise<void> {
    this.#groups.kill(this.#child)
    this.#end()
    await this.#exited
  }

  #replayingProgram({ directory }: AdapterSettings): LockstepProgram {
    const { start } = remoteProgram(
      (_, receive) => ({ send: () => this.#replayStep(receive), close() {} }),
      { directory, stepTimeoutMs: Number.POSITIVE_INFINITY },
    )
    const read = () => {
      const entry = this.#take()
      if (!entry || !('files' in entry)) throw new EscapedAdapter('the replay has diverged')
      return deserialize(Buffer.from(entry.files, 'base64'))
    }
    return { start, filesOf: () => ({ read, replace() {} }) }
  }

  #replayStep(receive: (report: StepReport) => void): void {
    if (this.#isWaiting()) return void this.#nextEntries().then(() => this.#replayStep(receive))
    for (;;) {
      const entry = this.#take()
      if (!entry || 'files' in entry || 'traceHash' in entry)
        return receive({ escape: 'left the fast path' })
      receive(entry)
      if (isLastOfStep(entry)) return
    }
  }

  async #nextEntries(): Promise<void> {
    let seconds = 0
    // Ticks are counted, not the time, so that Ctrl-Z or a laptop's sleep is not taken for silence.
    const watchdog = setInterval(() => ++seconds > this.#maxSilentSeconds && this.#end(), 1000)
    while (this.#isWaiting()) await new Promise<void>((resolve) => (this.#onChange = resolve))
    clearInterval(watchdog)
  }

  #isWaiting(): boolean {
    while (this.#entries.length === 0 && this.#lines.length > 0)
      this.#entries = (JSON.parse(this.#lines.shift()!) as Entry[]).reverse()
    return this.#entries.length === 0 && !this.#isOver
  }

  #take(): Entry | undefined {
    return this.#isOver ? undefined : this.#entries.pop()
  }

  #end(): void {
    this.#isOver = true
    this.#onChange?.()
  }
}
