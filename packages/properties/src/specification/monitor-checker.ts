import { toHex } from '@quorate/primitives/hex'
import type {
  Checker,
  CheckerContext,
  Moment,
  NodeId,
  Outcome,
  Output,
  Protocol,
  RequestId,
  Violation,
} from '@quorate/protocol-api'
import type { Monitor, MonitorEvent } from '@quorate/protocol-api/contract/specification'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { type Conflict, RunningMonitor } from './running-monitor.ts'

/** A request that has reached a node, and the results that it has had, in hexadecimal. */
interface SeenRequest {
  readonly command: unknown
  readonly results: string[]
  /** The event in which it first reached a node. */
  readonly event: number
}

/** Runs a monitor in a simulation. */
export class MonitorChecker implements Checker {
  readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined = undefined
  readonly state: unknown
  readonly #running: RunningMonitor
  readonly #nodes: readonly NodeId[]
  readonly #roles: readonly string[] | undefined
  readonly #byzantine: readonly NodeId[]
  /** Undefined if the monitor observes neither requests nor replies. */
  readonly #requests: Map<string, SeenRequest> | undefined
  /** By node: the latest event that the monitor saw there, so that a diagram can mark both sides of a conflict. */
  readonly #latestEvents: number[] = []

  constructor(
    monitor: Monitor,
    protocol: Pick<Protocol, 'result' | 'nodeRoles'>,
    { nodes, byzantine }: Pick<CheckerContext, 'nodes' | 'byzantine'>,
  ) {
    this.property = monitor.property
    this.#running = new RunningMonitor(monitor, protocol)
    this.state = this.#running.initialState()
    this.#nodes = nodes
    this.#roles = rolesOfNodes(protocol, nodes.length)
    this.#byzantine = [...byzantine]
    this.#requests = (monitor.requested ?? monitor.replied ?? monitor.refused) && new Map()
  }

  get examined(): Examined {
    return this.#running.examined(this.state)
  }

  proposed(node: NodeId, command: unknown, request: RequestId, moment: Moment): void {
    if (!this.#requests || this.#requests.has(keyOf(request))) return
    this.#requests.set(keyOf(request), { command, results: [], event: moment.event })
    const event = { ...this.#eventAt(node, moment), ...request, command }
    this.#note(this.#running.notify(this.state, 'requested', event), node, moment)
  }

  replied(node: NodeId, request: RequestId, outcome: Outcome, moment: Moment): void {
    const seen = this.#requests?.get(keyOf(request))
    if (!seen) return
    if (outcome.kind === 'done') {
      const result = toHex(outcome.result)
      if (seen.results.includes(result)) return
      seen.results.push(result)
    }
    const event = { ...this.#eventAt(node, moment), ...request, command: seen.command }
    this.#note(this.#running.notifyOfReply(this.state, event, outcome), node, moment, seen)
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (!this.#running.monitor.output) return
    const event = { ...this.#eventAt(node, moment), output }
    this.#note(this.#running.notify(this.state, 'output', event), node, moment)
  }

  crashed(node: NodeId, moment: Moment): void {
    const conflict = this.#running.notify(this.state, 'crashed', this.#eventAt(node, moment))
    if (conflict) this.#note(conflict, node, moment)
  }

  restarted(node: NodeId, _instance: unknown, moment: Moment): void {
    const conflict = this.#running.notify(this.state, 'restarted', this.#eventAt(node, moment))
    if (conflict) this.#note(conflict, node, moment)
  }

  #eventAt(node: NodeId, { timeMicros }: Moment): MonitorEvent {
    const event = { node, nowMicros: timeMicros, nodes: this.#nodes, byzantine: this.#byzantine }
    return this.#roles ? { ...event, roles: this.#roles } : event
  }

  /** @param answered the request that the event replies to, if any */
  #note(
    conflict: Conflict | undefined,
    node: NodeId,
    { event }: Moment,
    answered?: SeenRequest,
  ): void {
    if (conflict && !this.violation) {
      const isAlone = conflict.nodes.length === 1
      const earlier = conflict.nodes
        .filter((one) => one !== node || (isAlone && this.#running.monitor.isStandard))
        .flatMap((one) => this.#latestEvents[one] ?? [])
      const events = [...new Set([...earlier, answered?.event ?? event, event])].sort(
        (left, right) => left - right,
      )
      this.violation = { ...conflict, property: this.property, events }
    }
    this.#latestEvents[node] = event
  }
}

const keyOf = ({ client, sequence }: RequestId) => `${client} ${sequence}`
