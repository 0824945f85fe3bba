import { decode, encode, type NodeId, natural } from '@quorate/core/model'
import type { MachineParts } from './machine-parts.ts'

const method = 'machine.clock'
const intervalMs = 10_000
/** A slower answer says too little about a peer's clock. */
const timeoutMs = 500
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
  /** This replica's own offset at the last sample. */
  #sampledOffsetMs: number | undefined
  #nextSampleMs = 0
  #sampling: Promise<void> | undefined
  #correctionMs = 0

  constructor(parts: Pick<MachineParts, 'node' | 'report'>) {
    this.#parts = parts
    parts.node.transport.calls.serve(method, () => encode(natural, Math.max(0, Date.now())))
  }

  /** Whether `nowMs` needs a `sample` first, since there has been none since this replica's clock was set. */
  get needsSample(): boolean {
    const sampled = this.#sampledOffsetMs
    return sampled === undefined || Math.abs(ownOffsetMs() - sampled) > toleranceMs
  }

  nowMs(): number {
    return Date.now() + this.#correctionMs
  }

  /** A peer that connects may change the median. */
  connectionChanged(): void {
    this.#nextSampleMs = 0
  }

  sampleIfDue(): void {
    if (performance.now() >= this.#nextSampleMs) void this.sample()
  }

  /** Asks the peers for their clocks. */
  sample(): Promise<void> {
    this.#sampling ??= this.#askPeers().finally(() => {
      this.#sampling = undefined
    })
    return this.#sampling
  }

  async #askPeers(): Promise<void> {
    const { transport, members } = this.#parts.node
    this.#nextSampleMs = performance.now() + intervalMs
    const ask = async (peer: NodeId) => {
      const answer = await transport.calls.call(peer, method, new Uint8Array(), timeoutMs)
      this.#offsetsMs.set(peer, decode(natural, answer) - performance.now())
    }
    // A peer that is down keeps its last sample. Release 0.5 has none, and does not count.
    await Promise.allSettled(transport.connected().map(ask))
    const own = ownOffsetMs()
    const offsets = members.list().flatMap(({ node }) => this.#offsetsMs.get(node) ?? [])
    // Of two in the middle it takes the earlier, since a time that is too late cannot be undone.
    const median = [own, ...offsets].sort((a, b) => a - b)[offsets.length >> 1] as number
    this.#sampledOffsetMs = own
    this.#correctionMs = Math.abs(median - own) > toleranceMs ? Math.round(median - own) : 0
    if (this.#correctionMs === 0) return
    const direction = this.#correctionMs < 0 ? 'ahead of' : 'behind'
    const message = `this replica's clock is more than a second ${direction} those of its peers, so its commands get their time. Synchronize the clocks`
    this.#parts.report({ kind: 'settings', level: 'warning', message })
  }
}
