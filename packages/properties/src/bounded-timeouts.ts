import { secondsText } from '@quorate/primitives/quantity'
import {
  type AnyNode,
  type Checker,
  type CheckerContext,
  type Micros,
  type Moment,
  microsPerMillisecond,
  type NodeId,
  type Violation,
} from '@quorate/protocol-api'

/**
 * A wait may take this many times the node's timeout, because clocks drift and a busy node handles timers
 * late.
 */
const allowance = 3
/** Extra slack, for timeouts of only a few milliseconds. */
const allowanceMicros = 250_000

/** A wait for which a node has set a timer. */
interface Wait<N extends AnyNode> {
  /** An object that is different for each wait; undefined while no timer is running. */
  waitingFor(node: N): unknown
  /** The timeout that the parameters give this wait. It is read once, when the wait begins. */
  timeoutMs(node: N): number
}

interface Waiting {
  readonly what: unknown
  readonly since: Micros
  readonly timeoutMicros: Micros
}

/**
 * A node that waits for others gives up when its timeout expires. Clients hardly notice if that happens much
 * too late, so this checker measures the waits themselves, once the faults are over.
 */
export class BoundedTimeouts<N extends AnyNode> implements Checker<N> {
  readonly property = 'bounded timeouts'
  readonly kind = 'liveness'
  violation: Violation | undefined
  private readonly context: Pick<CheckerContext, 'settledMicros'>
  private readonly wait: Wait<N>
  /** When any node last took a step: a run may end before the time that it was given. */
  private latest: Micros = 0
  private readonly waiting: (Waiting | undefined)[] = []
  private readonly long: (Waiting & { readonly node: NodeId; readonly to: Moment })[] = []

  constructor(context: Pick<CheckerContext, 'settledMicros'>, wait: Wait<N>) {
    this.context = context
    this.wait = wait
  }

  stepped(id: NodeId, node: N, moment: Moment): void {
    this.latest = moment.timeMicros
    const what = this.wait.waitingFor(node)
    if (this.waiting[id]?.what === what) return
    this.end(id, moment)
    if (what === undefined) return
    const timeoutMicros = this.wait.timeoutMs(node) * microsPerMillisecond
    this.waiting[id] = { what, since: moment.timeMicros, timeoutMicros }
  }

  crashed(id: NodeId, moment: Moment): void {
    this.end(id, moment)
  }

  finished(_nodes: ReadonlyMap<NodeId, N>, { event }: Moment): void {
    const end = { event, timeMicros: this.latest }
    for (const id of this.waiting.keys()) this.end(id, end)
    const settled = this.context.settledMicros ?? 0
    for (const { node, since, timeoutMicros, to } of this.long) {
      const micros = to.timeMicros - Math.max(since, settled)
      if (micros <= allowedMicros(timeoutMicros)) continue
      this.violation ??= {
        property: this.property,
        message: `node ${node} waited for ${secondsText(micros, { decimals: 2 })} once the faults were over, though its timeout is ${secondsText(timeoutMicros, { decimals: 2 })}`,
        nodes: [node],
        events: [to.event],
      }
    }
  }

  private end(node: NodeId, { timeMicros, event }: Moment): void {
    const waiting = this.waiting[node]
    this.waiting[node] = undefined
    if (waiting === undefined) return
    if (timeMicros - waiting.since <= allowedMicros(waiting.timeoutMicros)) return
    this.long.push({ ...waiting, node, to: { timeMicros, event } })
  }
}

function allowedMicros(timeoutMicros: Micros): Micros {
  return allowance * timeoutMicros + allowanceMicros
}
