import { formatInteger } from '@quorate/primitives/quantity'
import type { NodeId } from '@quorate/protocol-api'
import { mix } from '@quorate/protocol-api'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { TimingWheel } from '../event-queue/timing-wheel.ts'
import type { Packet } from './packets.ts'

/** The messages that have reached a node, and wait until it is no longer busy or paused. */
interface Inbox {
  readonly waiting: number
  waitingMessages(): Iterable<{ readonly from: NodeId; readonly packet: Packet }>
}

/** The messages that were sent and not handled yet. */
export interface BacklogSummary {
  readonly messages: number
  /** How many of them repeat another one on the same link. */
  readonly duplicates: number
  /** The most frequent kind of message, and how many are of that kind. */
  readonly kind: string
  readonly ofKind: number
}

/** These fill a few hundred megabytes. */
const baseMaxMessages = 1_000_000
/** Duplicates have a lower limit, since a node that keeps them gets slow long before memory runs out. */
const baseMaxDuplicates = 10_000
/** A correct protocol may have this many messages in flight on each link, and for each timeout or request. */
const allowance = 16
const minMessagesPerInspection = 4096

/**
 * Detects a message storm: messages that cause each other faster than the nodes handle them. The limits grow with
 * the links, the timeouts and the requests, since a large cluster, a heavy load or a long pause also builds a backlog.
 * They count messages and not memory, so a storm ends its run at the same event on every machine.
 */
export class Backlog {
  /** The timeouts and client requests so far. */
  inputs = 0
  /** `inspect` is due once this many messages have been sent. */
  dueAtMessages = minMessagesPerInspection
  /** The backlog at the moment when it exceeded a limit. */
  storm: BacklogSummary | undefined = undefined
  readonly #wheel: TimingWheel
  readonly #inboxes: readonly Inbox[]
  readonly #kinds: readonly string[]

  /** @param inboxes by host index */
  constructor(wheel: TimingWheel, inboxes: readonly Inbox[], kinds: readonly string[]) {
    this.#wheel = wheel
    this.#inboxes = inboxes
    this.#kinds = kinds
  }

  /**
   * Returns whether there is a storm.
   * @param sentMessages all messages of the run so far
   */
  inspect(sentMessages: number): boolean {
    const hosts = this.#inboxes.length
    const links = hosts * hosts
    const queued = this.#inboxes.reduce((sum, { waiting }) => sum + waiting, this.#wheel.pending)
    // An inspection takes time in proportion to the hosts and the backlog, so the interval grows with both.
    this.dueAtMessages = sentMessages + Math.max(minMessagesPerInspection, 64 * hosts, queued / 2)
    const maxMessages = baseMaxMessages + allowance * (links + this.inputs)
    const maxDuplicates = baseMaxDuplicates + links * (allowance + this.inputs)
    if (queued <= Math.min(maxMessages, maxDuplicates)) return false
    const summary = this.summary()
    if (summary.messages > maxMessages || summary.duplicates > maxDuplicates) this.storm ??= summary
    return this.storm !== undefined
  }

  /** Scans all messages in the network and in the inboxes. */
  summary(): BacklogSummary {
    const byKind = this.#kinds.map(() => 0)
    const fingerprints: number[] = []
    const add = (from: NodeId, to: number, { kind, hash }: Packet) => {
      byKind[kind] = (byKind[kind] ?? 0) + 1
      fingerprints.push(mix(mix(mix(hash, kind), from), to))
    }
    for (const { a, node, payload } of this.#wheel.scheduledOf(queuedKind.deliver))
      add(a, node, payload as Packet)
    for (const [to, inbox] of this.#inboxes.entries())
      for (const { from, packet } of inbox.waitingMessages()) add(from, to, packet)
    const sorted = Int32Array.from(fingerprints).sort()
    const ofKind = byKind.reduce((most, count) => Math.max(most, count), 0)
    return {
      messages: sorted.length,
      duplicates: sorted.filter((one, i) => one === sorted[i - 1]).length,
      kind: this.#kinds[byKind.indexOf(ofKind)] ?? '',
      ofKind,
    }
  }
}

/** Names the messages that multiply, and says what to do. */
export function stormDescription({ messages, duplicates, kind, ofKind }: BacklogSummary): string {
  const counts = `${formatInteger(ofKind)} of them were in flight`
  return duplicates > messages / 2
    ? `'${kind}' messages multiply: ${counts}, mostly duplicates. Look for a handler that stores, relays or answers a message that it has already seen`
    : `'${kind}' messages multiply: ${counts}. Look for a handler that sends several of them for each message that it receives`
}
