import type { Output, Reply } from '@quorate/protocol-api/contract/output'
import { Experiment, type Plan } from '../experiments/index.ts'
import type { SentMessage } from '../simulation/causes.ts'

/**
 * A run that keeps what a trace omits for some chosen events: what was received and sent, and the outputs.
 * The caller advances the experiment to the last of these events.
 */
export class WatchedRun {
  readonly experiment: Experiment
  /** By event: a message, a command, a reply, or the description of a fault. */
  readonly contents: ReadonlyMap<number, unknown>
  readonly outputs: ReadonlyMap<number, readonly Output[]>
  /** @internal */
  readonly sent = new Map<number, SentMessage[]>()
  /** @internal By event: the replies that a correct node sent. */
  readonly replies = new Map<number, Reply[]>()
  /** @internal By event in which a request arrives again: the event in which it first arrived. */
  readonly firstArrivals = new Map<number, number>()

  constructor(plan: Plan, events: readonly number[]) {
    const wanted = new Set(events)
    const contents = new Map<number, unknown>()
    const outputs = new Map<number, Output[]>()
    const latestRequests = new Map<number, [sequence: number, event: number]>()
    this.contents = contents
    this.outputs = outputs
    this.experiment = new Experiment(plan, {
      recordTrace: true,
      recordCauses: true,
      observers: [
        {
          property: 'requests and replies are noted',
          kind: 'safety',
          violation: undefined,
          proposed: (_node, _command, { client, sequence }, { event }) => {
            const [latest, first] = latestRequests.get(client) ?? []
            if (latest !== sequence) latestRequests.set(client, [sequence, event])
            else if (wanted.has(event)) this.firstArrivals.set(event, first as number)
          },
          replied: (_node, request, outcome, { event }) => {
            if (wanted.has(event))
              this.replies.set(event, [...(this.replies.get(event) ?? []), { request, outcome }])
          },
        },
      ],
      onContent: (event, content) => {
        if (wanted.has(event)) contents.set(event, content)
      },
      onTaken: (taken) => {
        if (!wanted.has(taken.sentIn)) return
        const sent = this.sent.get(taken.sentIn) ?? []
        sent.push(taken)
        this.sent.set(taken.sentIn, sent)
      },
    })
    const { world: simulator } = this.experiment
    const { onOutput } = simulator
    simulator.onOutput = (node, output) => {
      const event = simulator.trace.current
      if (wanted.has(event)) outputs.set(event, [...(outputs.get(event) ?? []), output])
      onOutput?.(node, output)
    }
  }
}
