import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import type { StepInput } from '../../index.ts'
import type { NodeSettings } from '../lockstep/adapter.ts'
import { isLastOfStep, Reporter, type StepReport } from '../lockstep/step-report.ts'
import { encodeReport } from '../lockstep/wire-format.ts'
import type { SharedChannel } from './shared-channel.ts'

/** What the harness sends to a worker thread: a new node, a step, or the end of the node. */
export type WorkerCommand =
  | { readonly kind: 'start'; readonly node: NodeSettings }
  | { readonly kind: 'step'; readonly input: StepInput }
  | { readonly kind: 'stop' }

/** Unwinds the module's stack when its node ends. */
export class NodeEnded extends Error {
  /** Undefined if the harness has stopped the node. */
  readonly report: StepReport | undefined

  constructor(report?: StepReport) {
    super('the node has ended')
    this.report = report
  }
}

/** Blocks until the harness sends a command. Most steps are in the channel, and all else is on the port. */
export function nextCommand(port: MessagePort, channel: SharedChannel): WorkerCommand {
  for (;;) {
    // What was on the port before the step was put comes first.
    const { commands, hasStep } = channel
    const received = receiveMessageOnPort(port)
    if (received !== undefined) return received.message as WorkerCommand
    if (hasStep) return { kind: 'step', input: channel.takeStep() }
    channel.awaitCommandAfter(commands)
  }
}

/** The node's end of its connection to the harness. */
export class ThreadLink {
  readonly reporter: Reporter
  /** Lines, with their line breaks, that have arrived and that the program has not read. */
  readonly unread: Buffer[] = []
  monotonicMicros = 0
  wallMicros = 0
  readonly #nextCommand: () => WorkerCommand

  constructor(port: MessagePort, channel: SharedChannel) {
    this.reporter = new Reporter((report) => {
      channel.putReport(encodeReport(report))
      if (isLastOfStep(report)) channel.handOver()
    })
    this.#nextCommand = () => nextCommand(port, channel)
  }

  /** Ends this step, and returns when the next one begins. */
  wait(wakeMicros: number | undefined): void {
    this.reporter.endStep({ wakeMicros })
    this.beginStep()
  }

  beginStep(): void {
    const command = this.#nextCommand()
    if (command.kind !== 'step') throw new NodeEnded()
    const { monotonicMicros, wallMicros, line } = command.input
    this.monotonicMicros = Math.floor(monotonicMicros)
    this.wallMicros = Math.floor(wallMicros)
    if (line !== undefined) this.unread.push(Buffer.from(`${line}\n`))
  }
}
