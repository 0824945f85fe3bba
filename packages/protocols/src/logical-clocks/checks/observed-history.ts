import type { Moment, NodeId } from '@quorate/protocol-api'

/** The record of an event, for either kind of clock. */
export type EventRecord<Stamp> = { readonly stamp: Stamp } & (
  | { readonly kind: 'internal' | 'send' }
  | { readonly kind: 'receive'; readonly from: NodeId; readonly number: number }
)

/** One event of a process, as seen from outside. */
export interface ObservedEvent<Stamp> {
  readonly node: NodeId
  /** The first event of its process is number 1. */
  readonly number: number
  /** In which event of the run it happened. */
  readonly runEvent: number
  /** For each process, the number of its events in this event's causal past, including this one. */
  readonly past: readonly number[]
  readonly stamp: Stamp
  /** The send event, if this is a receipt. */
  readonly sending: ObservedEvent<Stamp> | undefined
}

/**
 * The happened-before relation, as seen by an observer of all processes. It matches sends to receipts and
 * ignores timestamps, which are checked against it.
 *
 * For each event it counts how many events of each process are in its causal past. That past includes all
 * earlier events of the same process, so the counts identify the events.
 */
export class ObservedHistory<Stamp> {
  readonly nodes: number
  /** The events of each process, in order. */
  private readonly events: ObservedEvent<Stamp>[][]
  /** For each process, the number of its last event that another process knows of. */
  private readonly heard: number[]

  constructor(nodes: number) {
    this.nodes = nodes
    this.events = Array.from({ length: nodes }, () => [])
    this.heard = new Array<number>(nodes).fill(0)
  }

  /** A process has had another event. */
  add(node: NodeId, record: EventRecord<Stamp>, { event }: Moment): void {
    const own = this.of(node)
    const number = own.length + 1
    const sending = record.kind === 'receive' ? this.of(record.from)[record.number - 1] : undefined
    const before = own[number - 2]
    const past = Array.from({ length: this.nodes }, (_, process) =>
      Math.max(before?.past[process] ?? 0, sending?.past[process] ?? 0),
    )
    past[node] = number
    for (const [process, count] of past.entries()) {
      if (process !== node && count > (this.heard[process] as number)) this.heard[process] = count
    }
    own.push({ node, number, runEvent: event, past, stamp: record.stamp, sending })
  }

  /**
   * A process has restarted with this many events.
   * @returns its last forgotten event that another process knows of, if any
   */
  returned(node: NodeId, known: number): ObservedEvent<Stamp> | undefined {
    const own = this.of(node)
    const heard = this.heard[node] as number
    const forgotten = heard > known ? own[heard - 1] : undefined
    // The others are undone: nobody has heard of them.
    own.length = Math.min(own.length, Math.max(known, heard))
    return forgotten
  }

  /** The events of a process that have happened and were not undone, in order. */
  of(node: NodeId): ObservedEvent<Stamp>[] {
    return this.events[node] as ObservedEvent<Stamp>[]
  }

  latestOf(node: NodeId): ObservedEvent<Stamp> | undefined {
    return this.of(node).at(-1)
  }

  /** The event before this one in its process. */
  previousOf({ node, number }: ObservedEvent<Stamp>): ObservedEvent<Stamp> | undefined {
    return this.of(node)[number - 2]
  }

  /** How many pairs of events are concurrent: neither happened before the other. */
  get concurrentPairs(): number {
    let events = 0
    let ordered = 0
    for (const own of this.events) {
      events += own.length
      for (const { past } of own) for (const count of past) ordered += count
    }
    // Every event was counted as its own past, and no pair twice.
    return (events * events - events) / 2 - (ordered - events)
  }
}

/** Whether a → b: a happened before b. */
export function happenedBefore<S>(a: ObservedEvent<S>, b: ObservedEvent<S>): boolean {
  return a !== b && (b.past[a.node] as number) >= a.number
}
