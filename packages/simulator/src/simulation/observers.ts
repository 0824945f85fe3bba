import type {
  AnyNode,
  Checker,
  LogPosition,
  Micros,
  Moment,
  NodeId,
  Outcome,
  Output,
  RequestId,
  Violation,
} from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import type { Disk } from './node/disk.ts'
import type { Trace } from './trace.ts'

/**
 * Checkers are polled for violations once in this many events. A violation names its own events, so the delay
 * does not matter.
 */
const eventsPerPoll = 64

/** The properties that the host itself checks. */
export const hostProperties = {
  assertion: 'assertion',
  fold: 'durable fields match the records',
} as const

/** Forwards events to the checkers that subscribe to them, and keeps the first violation. */
export class Observers {
  /** The first violation: a checker's, or one that a host found in a node. */
  violation: Violation | undefined = undefined
  /** @internal Whether a host has found a violation. The node may then be half changed. */
  hasNodeFailed = false
  /** @internal Whether a timer of an observed node has fired. */
  hasTimedOut = false
  /** @internal Whether an observed node has crashed. */
  hasCrashed = false
  /** @internal Whether an observed node has restarted. */
  hasRestarted = false
  /** How many events of each kind the checkers have seen. */
  readonly #seen = { steps: 0, records: 0, outputs: 0, requests: 0, replies: 0 }
  readonly #checkers: readonly Checker[]
  readonly #stepped: readonly Checker[]
  readonly #recorded: readonly Checker[]
  readonly #written: readonly Checker[]
  readonly #proposed: readonly Checker[]
  readonly #output: readonly Checker[]
  readonly #replied: readonly Checker[]
  readonly #trace: Trace
  /** Reused for all calls: see `Moment`. */
  readonly #moment = { event: 0, timeMicros: 0 }
  readonly #clock: { readonly nowMicros: Micros }

  constructor(checkers: readonly Checker[], trace: Trace, clock: { readonly nowMicros: Micros }) {
    this.#clock = clock
    this.#checkers = checkers
    this.#trace = trace
    this.#stepped = checkers.filter((checker) => checker.stepped)
    this.#recorded = checkers.filter((checker) => checker.recorded)
    this.#written = checkers.filter((checker) => checker.written)
    this.#proposed = checkers.filter((checker) => checker.proposed)
    this.#output = checkers.filter((checker) => checker.output)
    this.#replied = checkers.filter((checker) => checker.replied)
  }

  /**
   * @internal What a checker has examined, if it does not say: the events that it observes. Starts and restarts do
   * not count, since a node that does nothing has them too.
   */
  seenBy(
    { stepped, recorded, written, output, replied, proposed, finished }: Partial<Checker>,
    nodes: number,
  ): Examined {
    const seen = this.#seen
    const steps = examined(Math.max(0, seen.steps - nodes), 'step')
    const observed = [
      stepped && steps,
      (recorded || written) && examined(seen.records, 'record'),
      output && examined(seen.outputs, 'output'),
      replied && examined(seen.replies, 'reply', 'replies'),
      proposed && examined(seen.requests, 'request'),
    ].filter((one) => one !== undefined)
    const ends = finished && steps.count > 0 ? 1 : 0
    const atEnd = examined(ends, 'final state', 'calls of a method such as stepped or output')
    return observed.find(({ count }) => count > 0) ?? observed[0] ?? atEnd
  }

  /** The current event and time. */
  moment(): Moment {
    this.#moment.event = this.#trace.current
    this.#moment.timeMicros = this.#clock.nowMicros
    return this.#moment
  }

  /**
   * The loop is unrolled, here and in `recorded` and `output`. Each call site is then monomorphic, and the
   * engine can inline it. Most checkers return at once, so in a loop the calls would cost more than the
   * checks. Only short methods are inlined, so checkers do their rare work in other methods.
   */
  stepped(id: NodeId, node: AnyNode): void {
    this.#seen.steps++
    if (this.#stepped.length === 0) return
    const moment = this.moment()
    const checkers = this.#stepped
    const { length } = checkers
    if (length > 0) checkers[0]?.stepped?.(id, node, moment)
    if (length > 1) checkers[1]?.stepped?.(id, node, moment)
    if (length > 2) checkers[2]?.stepped?.(id, node, moment)
    if (length > 3) checkers[3]?.stepped?.(id, node, moment)
    if (length > 4) checkers[4]?.stepped?.(id, node, moment)
    if (length > 5) checkers[5]?.stepped?.(id, node, moment)
    if (length > 6) checkers[6]?.stepped?.(id, node, moment)
    if (length > 7) checkers[7]?.stepped?.(id, node, moment)
    for (let i = 8; i < length; i++) checkers[i]?.stepped?.(id, node, moment)
  }

  recorded(id: NodeId, record: unknown): void {
    this.#seen.records++
    if (this.#recorded.length === 0) return
    const moment = this.moment()
    const checkers = this.#recorded
    const { length } = checkers
    if (length > 0) checkers[0]?.recorded?.(id, record, moment)
    if (length > 1) checkers[1]?.recorded?.(id, record, moment)
    if (length > 2) checkers[2]?.recorded?.(id, record, moment)
    if (length > 3) checkers[3]?.recorded?.(id, record, moment)
    for (let i = 4; i < length; i++) checkers[i]?.recorded?.(id, record, moment)
  }

  /** Reports that a node's records between two positions have reached its disk. */
  written(id: NodeId, disk: Disk, from: LogPosition, to: LogPosition): void {
    if (this.#written.length === 0) return
    const moment = this.moment()
    for (let at = from; at < to; at += 1) {
      const record = disk.recordAt(at)
      for (const checker of this.#written) checker.written?.(id, record, moment)
    }
  }

  proposed(id: NodeId, command: unknown, request: RequestId): void {
    this.#seen.requests++
    if (this.#proposed.length === 0) return
    const moment = this.moment()
    for (const checker of this.#proposed) checker.proposed?.(id, command, request, moment)
  }

  output(id: NodeId, output: Output): void {
    this.#seen.outputs++
    if (this.#output.length === 0) return
    const moment = this.moment()
    const checkers = this.#output
    const { length } = checkers
    if (length > 0) checkers[0]?.output?.(id, output, moment)
    if (length > 1) checkers[1]?.output?.(id, output, moment)
    if (length > 2) checkers[2]?.output?.(id, output, moment)
    if (length > 3) checkers[3]?.output?.(id, output, moment)
    if (length > 4) checkers[4]?.output?.(id, output, moment)
    for (let i = 5; i < length; i++) checkers[i]?.output?.(id, output, moment)
  }

  replied(id: NodeId, request: RequestId, outcome: Outcome): void {
    this.#seen.replies++
    if (this.#replied.length === 0) return
    const moment = this.moment()
    for (const checker of this.#replied) checker.replied?.(id, request, outcome, moment)
  }

  crashed(id: NodeId): void {
    this.hasCrashed = true
    const moment = this.moment()
    for (const checker of this.#checkers) checker.crashed?.(id, moment)
  }

  restarted(id: NodeId, node: AnyNode): void {
    this.hasRestarted = true
    this.#seen.steps--
    const moment = this.moment()
    for (const checker of this.#checkers) checker.restarted?.(id, node, moment)
  }

  finished(alive: ReadonlyMap<NodeId, AnyNode>): void {
    const moment = this.moment()
    for (const checker of this.#checkers) checker.finished?.(alive, moment)
    this.look()
  }

  /** Reports a violation that the host itself found in the current event. */
  report(what: keyof typeof hostProperties, id: NodeId, message: string): void {
    const property = hostProperties[what]
    this.hasNodeFailed = true
    this.violation ??= { property, message, nodes: [id], events: [this.moment().event] }
  }

  /** Polls the checkers for violations, once in `eventsPerPoll` events. */
  poll(): void {
    if (this.#trace.length % eventsPerPoll === 0) this.look()
  }

  look(): void {
    for (const checker of this.#checkers) {
      if (checker.violation) this.violation ??= checker.violation
    }
  }
}
