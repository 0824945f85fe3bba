import { decode, encode, type NodeId, natural } from '@quorate/protocol-api'
import type { MachineParts } from './machine-parts.ts'

const method = 'machine.clock'
const intervalMs = 10_000
const timeoutMs = 5_000
/** A clock that is within this of the median is taken as it is. */
const toleranceMs = 1_000

/** How far the wall clock is ahead of the monotonic clock. It changes when somebody sets the wall clock. */
const ownOffsetMs = () => Date.now() - performance.now()

/**
 * The time that this replica writes into its entries. The machine's time never goes back, so one clock that is a year
 * ahead would make it stand still for a year. A replica therefore uses its own clock only while that is near the
 * median of all clocks.
 */
export class ClusterClock {
  readonly #parts: Pick<MachineParts, 'node' | 'report'>
  /** By peer: how far its wall clock is ahead of this replica's monotonic clock. */
  readonly #offsetsMs = new Map<NodeId, number>()
  readonly #asked = new Set<NodeId>()
  /** This replica's own offset, for which the correction holds. */
  #ownOffsetMs: number | undefined
  #correctionMs = 0
  #nextSampleMs = 0

  constructor(parts: Pick<MachineParts, 'node' | 'report'>) {
    this.#parts = parts
    parts.node.transport.calls.serve(method, () => encode(natural, Math.max(0, Date.now())))
  }

  /** False until a peer has answered, at the start and after this replica's clock was set. */
  get isKnown(): boolean {
    const known = this.#ownOffsetMs
    return known !== undefined && Math.abs(ownOffsetMs() - known) <= toleranceMs
  }

  nowMs(): number {
    return Date.now() + this.#correctionMs
  }

  /** A peer that connects may change the median. */
  connectionChanged(): void {
    this.#nextSampleMs = 0
  }

  /** Asks the peers for their clocks. A peer that is down keeps its last answer. */
  async sampleIfDue(): Promise<void> {
    const { transport, members, host } = this.#parts.node
    if (this.isKnown && performance.now() < this.#nextSampleMs) return
    this.#nextSampleMs = performance.now() + intervalMs
    // The others may have been set too.
    if (!this.isKnown) this.#offsetsMs.clear()
    if (members.list().every(({ node, isLearner }) => node === host.self || isLearner))
      this.#correct()
    const peers = transport.connected().filter((peer) => !this.#asked.has(peer))
    await Promise.all(peers.map((peer) => this.#ask(peer)))
    if (this.#correctionMs === 0 || this.#asked.size > 0) return
    const direction = this.#correctionMs < 0 ? 'ahead of' : 'behind'
    const message = `this replica's clock is more than a second ${direction} those of its peers, so its commands use the peers' time. Synchronize the clocks`
    this.#parts.report({ kind: 'settings', level: 'warning', message })
  }

  async #ask(peer: NodeId): Promise<void> {
    const { calls } = this.#parts.node.transport
    const sentMs = performance.now()
    this.#asked.add(peer)
    try {
      const timeMs = decode(natural, await calls.call(peer, method, new Uint8Array(), timeoutMs))
      // The peer has read its clock at some point of the round trip. A slow answer alone must not look like a difference.
      const [min, max] = [timeMs - performance.now(), timeMs - sentMs]
      this.#offsetsMs.set(peer, Math.min(max, Math.max(min, ownOffsetMs())))
    } catch {
      return
    } finally {
      this.#asked.delete(peer)
    }
    this.#correct()
  }

  #correct(): void {
    const own = ownOffsetMs()
    const members = this.#parts.node.members.list()
    const offsets = members.flatMap(({ node }) => this.#offsetsMs.get(node) ?? [])
    // Of two in the middle it takes the earlier, since a time that is too late cannot be undone.
    const median = [own, ...offsets].sort((a, b) => a - b)[offsets.length >> 1] as number
    this.#ownOffsetMs = own
    this.#correctionMs = Math.abs(median - own) > toleranceMs ? Math.round(median - own) : 0
  }
}
