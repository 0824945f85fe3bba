import type { Duplex } from 'node:stream'
import type { StepInput } from '../../index.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { decodeReport, encodeStep, lineReader } from '../lockstep/wire-format.ts'
import type { Session } from './session.ts'

/** What the files in `preload/postgres` report about the server's processes, by their virtual ids. */
export interface ProcessReport extends StepReport {
  readonly process?:
    | {
        readonly event: 'reads' | 'reads with lock' | 'sleeps' | 'signalled' | 'blocks'
        readonly id: number
      }
    | {
        readonly event: 'forked'
        readonly id: number
        readonly realId: number
        /** The connection that the child serves, or 0. */
        readonly socket: number
      }
}

/** One process of the server: the postmaster, a backend, or an auxiliary process such as the checkpointer. */
export class ServerProcess {
  /** A backend's connection. */
  session: Session | undefined
  realId: number | undefined
  /** What it gets in its next step, besides the input of its session. */
  readonly events: string[] = []
  /** Whether it has a pending signal, or has not run yet. */
  isWoken = true
  hasExited = false
  /** As of its latest wait for input. */
  hasAdvisoryLock = false
  /** These say what it waits for: its timer, its client, the end of a sleep, and the processes that block a lock. */
  wakeMicros: number | undefined
  reads = false
  sleeps = false
  blockers: number[] = []
  readonly #send: (input: StepInput) => void
  #endStep = () => {}

  constructor(send: (input: StepInput) => void) {
    this.#send = send
  }

  /** A child of the postmaster, which gets its seed and its steps on a socket of its own. */
  static onSocket(
    link: Promise<Duplex>,
    seed: number,
    receive: (process: ServerProcess, report: ProcessReport) => void,
  ): ServerProcess {
    const process = new ServerProcess(
      (input) => void link.then((socket) => socket.write(encodeStep(input))),
    )
    void link.then((socket) => {
      const read = lineReader((line) => receive(process, decodeReport(line)))
      socket.setEncoding('utf8').on('data', read)
      socket.on('close', () => receive(process, { failure: 'exited' }))
      socket.write(`${JSON.stringify({ seed })}\n`)
    })
    return process
  }

  canRun(nowMicros: number): boolean {
    return (
      this.isWoken ||
      this.events.length > 0 ||
      (this.wakeMicros ?? Infinity) <= nowMicros ||
      this.session?.hasEvents(this.reads) === true
    )
  }

  /** Resolves when the process waits again, or has exited. */
  step(input: StepInput): Promise<void> {
    this.isWoken = this.reads = this.sleeps = false
    this.blockers = []
    return new Promise((resolve) => {
      this.#endStep = resolve
      this.#send(input)
    })
  }

  note({ process, endsStep, wakeMicros, failure }: ProcessReport): void {
    if (process?.event.startsWith('reads'))
      [this.reads, this.hasAdvisoryLock] = [true, process.event === 'reads with lock']
    if (process?.event === 'sleeps') this.sleeps = true
    if (process?.event === 'blocks') this.blockers.push(process.id)
    if (endsStep) this.wakeMicros = wakeMicros
    this.hasExited ||= failure !== undefined
    if (endsStep || this.hasExited) this.#endStep()
  }
}
