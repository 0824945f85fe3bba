import { MonitorChecker } from '@quorate/properties/specification/monitor-checker'
import type { Checker, Reply, RequestId } from '@quorate/protocol-api'
import type { Type, View } from '@quorate/protocol-api/contract/schema/type'
import type { Plan } from '@quorate/simulator/experiments'
import { clientsOf } from '@quorate/simulator/experiments/clients/clients'
import type { Simulator } from '@quorate/simulator/simulation/simulator'
import type { TraceEvent } from '@quorate/simulator/simulation/trace'
import { ClientRecorder } from './client-recorder.ts'
import type { FieldRecording } from './field-recording.ts'
import { MonitorFields } from './monitor-fields.ts'
import { NodeFields } from './node-fields.ts'
import type { RecordedChange } from './recording.ts'

/** What a node received from clients and sent to them in one event. */
interface Exchange {
  request?: { readonly id: RequestId; readonly command: View }
  readonly replies: Reply[]
}

/** Records the fields, monitors and clients of a simulated run. */
export class RunFields {
  /**
   * Give this to the run. A trace has a reply only when it arrives, but a run ends as soon as a reply violates a
   * property.
   */
  readonly observer: Checker
  readonly #plan: Plan
  readonly #nodes: readonly NodeFields[]
  readonly #clients: ClientRecorder
  #monitors: readonly { readonly state: unknown; readonly fields: MonitorFields }[] | undefined
  /** By event, until its step is recorded. */
  readonly #exchanges = new Map<number, Exchange>()

  constructor(plan: Plan) {
    this.#plan = plan
    this.#nodes = Array.from({ length: plan.nodes }, () => new NodeFields())
    this.#clients = new ClientRecorder(plan.protocol, clientsOf(plan))
    const commands = plan.node.schema.command as Type<unknown>
    this.observer = {
      property: 'recording',
      kind: 'safety',
      violation: undefined,
      proposed: (_node, command, id, { event }) => {
        this.#exchangeIn(event).request = { id, command: commands.view(command) }
      },
      replied: (_node, request, outcome, { event }) => {
        this.#exchangeIn(event).replies.push({ request, outcome })
      },
    }
  }

  get recorded(): FieldRecording {
    return {
      nodes: this.#nodes.map(({ recorded }) => recorded),
      monitors: this.#monitors?.map(({ fields }) => fields.recorded) ?? [],
      clientMessages: this.#clients.recorded,
      clients: clientsOf(this.#plan),
    }
  }

  /** Starts a new window. */
  begin(simulator: Simulator): void {
    this.#monitors ??= monitorsIn(simulator)
    for (const [id, fields] of this.#nodes.entries()) fields.begin(simulator.hostOf(id).node)
    for (const { state, fields } of this.#monitors) fields.begin(state)
    this.#clients.begin()
  }

  /** Forgets the requests and replies, because the events that follow them are not recorded. */
  skip(): void {
    this.#exchanges.clear()
    this.#clients.recorded = []
  }

  /** Records the fields after a step of a node, and returns what the step changed. */
  observe(simulator: Simulator, node: number, step: number): RecordedChange[] {
    for (const { state, fields } of this.#monitors ?? []) fields.observe(state, step)
    return this.#nodes[node]?.observe(simulator.hostOf(node).node, step) ?? []
  }

  /** Records the requests and replies of an event, and returns the replies that its node sends. */
  recordClients(traced: TraceEvent, content: unknown, step: number): Reply[] {
    const { event, kind, node, timeMicros: atMicros } = traced
    const where = { node, step, atMicros }
    if (kind === 'reply') this.#clients.arrived(content as Reply, where)
    const { request, replies = [] } = this.#exchanges.get(event) ?? {}
    this.#exchanges.delete(event)
    if (request) this.#clients.requested(request.id, request.command, where)
    for (const reply of replies) this.#clients.replied(reply, where)
    return replies
  }

  #exchangeIn(event: number): Exchange {
    const exchange = this.#exchanges.get(event) ?? { replies: [] }
    this.#exchanges.set(event, exchange)
    return exchange
  }
}

/** The declared monitors that the run checks, with their live states. */
function monitorsIn({ options: { protocol, checkers } }: Simulator) {
  return (protocol.monitors ?? []).flatMap((monitor) => {
    const checker = checkers.find(({ property }) => property === monitor.property)
    return checker instanceof MonitorChecker
      ? [{ state: checker.state, fields: new MonitorFields(monitor) }]
      : []
  })
}
