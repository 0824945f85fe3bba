import type { ChildProcess } from 'node:child_process'
import type { Duplex } from 'node:stream'
import { heapDumpStart } from '@quorate/user-code/watchdog/heap-dump'
import type { CoveredLink } from '../../function-coverage/host-coverage.ts'
import type { ProcessGroups } from '../../job/process-groups.ts'
import { endOfProcess } from '../../messages/lockstep.ts'
import type { NativeCommand } from '../launch/launch.ts'
import type { NodeSettings } from './adapter.ts'
import type { StepReport } from './step-report.ts'
import { coverageRequest, decodeReport, encodeStep, lineReader } from './wire-format.ts'

const fullHeap = 'a full heap: look for data that grows without end'

/** A process whose adapter talks on descriptor 3. It waits until it is given its settings. */
export class LinkedProcess {
  isStopped = false
  readonly #child: ChildProcess
  readonly #groups: ProcessGroups
  /** Resolves when the process has ended, which a spare may do before it is needed. */
  readonly #ended: Promise<StepReport>

  constructor(groups: ProcessGroups, command: NativeCommand, directory: string) {
    const child = groups.spawn(command.executable, command.args, directory, {
      ...command.user,
      env: { ...process.env, ...command.env },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', command.inheritedDescriptor],
    })
    this.#groups = groups
    this.#child = child
    // The link fails only when the process ends.
    child.stdio[3]?.on('error', () => {})
    // The runtime itself writes here, such as the stack of an uncaught exception.
    let stderr = ''
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-65_536)
    })
    this.#ended = new Promise((resolve) => {
      child.on('error', (error) =>
        resolve({ failure: `could not be started: ${error.message}`, cause: { kind: 'start' } }),
      )
      child.on('close', (code, signal) => {
        const dumpAt = signal === null ? -1 : stderr.search(heapDumpStart)
        if (dumpAt < 0) resolve({ stderr, ...endOfProcess(code, signal) })
        else resolve({ stderr: stderr.slice(0, dumpAt), ...endOfProcess(null, fullHeap) })
      })
    })
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  signal(name: NodeJS.Signals): void {
    this.#groups.signal(this.#child, name)
  }

  /** @param bypass what the program has done if it writes to the real standard output */
  start(
    node: NodeSettings,
    receive: (report: StepReport) => void,
    bypass: string,
    encode = encodeStep,
  ): CoveredLink {
    // A process that could not be started has no streams.
    const link = this.#child.stdio[3] as Duplex | undefined
    const read = lineReader((line) => receive(decodeReport(line)))
    link?.setEncoding('utf8').on('data', read)
    link?.write(`${JSON.stringify(node)}\n`)
    this.#child.stdout?.on('data', () => receive({ escape: bypass }))
    void this.#ended.then(receive)
    return {
      pid: () => this.pid,
      send: (input) => link?.write(encode(input)),
      requestCoverage: () => link?.write(`${coverageRequest}\n`),
      close: () => {
        this.isStopped = true
        this.#groups.kill(this.#child)
      },
    }
  }
}
