import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { inSlices } from '@quorate/operating-system/time-slices'
import {
  DecodeError,
  decode,
  encode,
  type NodeId,
  natural,
  struct,
  text,
  union,
} from '@quorate/protocol-api'
import type { EtcdStore } from '@quorate/state-machines/etcd'
import { comparedState, comparisonMarker } from '@quorate/state-machines/etcd/compared-state'
import { PeerCallError, type PeerCalls } from '../../network/peer-calls.ts'
import type { Proposer } from '../proposer.ts'
import { hashing } from './store-hash.ts'
import { hasMajority, type Verdict, verdictOf } from './verdict.ts'

// A release that hashes other bytes must use other names for these calls.
const announceMethod = 'store.announce'
const hashMethod = 'store.hash'
const HashRequest = struct({ id: natural, hash: text })
const HashReply = union({ ready: { hash: text }, pending: {}, absent: {} })

/** A peer that is paused delays a comparison by this time. */
const announceTimeoutMs = 500
const hashTimeoutMs = 3_000
/** A peer that has no hash yet replies after this time, and is asked again. */
const pendingReplyMs = 500
/** Peers wait this long for a member to reach the marker. A member that installs a snapshot may skip it. */
const markerWaitMs = 5_000
/** How long a comparison is remembered, for peers that hash more slowly. */
const keptMs = 120_000
const noBytes = new Uint8Array()

export interface HashExchangeOptions {
  readonly self: NodeId
  readonly store: EtcdStore
  readonly proposer: Proposer
  readonly peers: PeerCalls
  readonly signal: AbortSignal
  connected(): NodeId[]
  voters(): NodeId[]
  /** Called for every comparison that this member has taken part in, whoever began it. */
  concluded(verdict: Verdict): void
  /** Called once per comparison for each peer that has another hash. */
  differs(peer: NodeId): void
  failed(error: Error): void
}

class Comparison {
  readonly hashes = new Map<NodeId, string>()
  /** When it was announced, and later when it was concluded. */
  sinceMs = performance.now()
  phase: 'announced' | 'captured' | 'concluded' = 'announced'
  ownHash: Promise<string> | undefined
  verdict: Promise<Verdict> | undefined
  onCapture = () => {}
  readonly captured = new Promise<void>((resolve) => {
    this.onCapture = resolve
  })
}

/**
 * Compares the members' stores at one point in the log. A member announces a comparison to its peers, and then
 * proposes its marker. Each member hashes the state that it had at the marker, asks its peers for their hashes, and
 * reaches its own verdict. A marker that was not announced is ignored, so replaying the log hashes nothing.
 */
export class HashExchange {
  readonly #options: HashExchangeOptions
  readonly #comparisons = new Map<number, Comparison>()

  constructor(options: HashExchangeOptions) {
    this.#options = options
    options.store.onComparisonMarker = (id) => this.#capture(Number(id))
    options.peers.serve(announceMethod, (body) => {
      this.#expect(decode(natural, body))
      return noBytes
    })
    options.peers.serve(hashMethod, (body, from) => this.#reply(body, from))
  }

  /** Whether this member is hashing its store, or is waiting for its peers' hashes. */
  get isBusy(): boolean {
    return [...this.#comparisons.values()].some(({ phase }) => phase === 'captured')
  }

  /**
   * Begins a comparison, and returns its verdict, or undefined if this member has skipped the marker.
   * @throws CallError if there is no quorum
   */
  async compare(): Promise<Verdict | undefined> {
    const { self, proposer, connected, voters } = this.#options
    // A member that is far behind would make its peers hash for nothing.
    await proposer.catchUp()
    const id = randomInt(1, 2 ** 48)
    const peers = connected()
    if (peers.length === 0) return verdictOf(self, voters(), new Map([[self, '']]))
    await Promise.all(peers.map((peer) => this.#announce(peer, id)))
    const comparison = this.#expect(id)
    await Promise.race([comparison.captured, proposer.commit(comparisonMarker(BigInt(id)))])
    return await comparison.verdict
  }

  /** A peer that does not answer in time may still take part. */
  async #announce(peer: NodeId, id: number): Promise<void> {
    const { peers } = this.#options
    await peers.call(peer, announceMethod, encode(natural, id), announceTimeoutMs).catch(() => {})
  }

  #expect(id: number): Comparison {
    for (const [oldId, { phase, sinceMs }] of this.#comparisons)
      if (phase !== 'captured' && performance.now() - sinceMs > keptMs)
        this.#comparisons.delete(oldId)
    const comparison = new Comparison()
    this.#comparisons.set(id, comparison)
    return comparison
  }

  /** This runs inside a step of the node, so it only takes a view of the store. */
  #capture(id: number): void {
    const { store, signal, failed } = this.#options
    const comparison = this.#comparisons.get(id)
    if (comparison?.phase !== 'announced') return
    comparison.phase = 'captured'
    comparison.ownHash = inSlices(hashing(comparedState(store)), signal)
    comparison.verdict = comparison.ownHash.then((hash) => this.#conclude(id, comparison, hash))
    comparison.verdict.catch((error: Error) => signal.aborted || failed(error))
    comparison.onCapture()
  }

  async #conclude(id: number, comparison: Comparison, hash: string): Promise<Verdict> {
    const { self, connected, voters, concluded, differs } = this.#options
    const { hashes } = comparison
    for (const [peer, theirs] of hashes) if (theirs !== hash) differs(peer)
    hashes.set(self, hash)
    const request = encode(HashRequest, { id, hash })
    const verdictSoFar = () => verdictOf(self, voters(), hashes)
    // A majority need not wait for a slow peer.
    await new Promise((resolve, reject) => {
      const asked = connected().map(async (peer) => {
        await this.#ask(peer, request, comparison)
        if (hasMajority(verdictSoFar())) resolve(undefined)
      })
      Promise.all(asked).then(resolve, reject)
    })
    comparison.phase = 'concluded'
    comparison.sinceMs = performance.now()
    const verdict = verdictSoFar()
    concluded(verdict)
    return verdict
  }

  async #ask(peer: NodeId, request: Uint8Array, comparison: Comparison): Promise<void> {
    const { peers, signal } = this.#options
    try {
      while (!signal.aborted) {
        const reply = decode(HashReply, await peers.call(peer, hashMethod, request, hashTimeoutMs))
        if (reply.kind === 'ready') this.#record(comparison, peer, reply.hash)
        if (reply.kind !== 'pending') return
      }
    } catch (error) {
      // A malformed reply is no hash either.
      if (!(error instanceof PeerCallError || error instanceof DecodeError)) throw error
    }
  }

  async #reply(body: Uint8Array, from: NodeId): Promise<Uint8Array> {
    const { id, hash: theirs } = decode(HashRequest, body)
    const comparison = this.#comparisons.get(id)
    if (comparison === undefined) return encode(HashReply, { kind: 'absent' })
    // A member that finds itself corrupt may stop before it is asked for its hash.
    this.#record(comparison, from, theirs)
    const hash = await Promise.race([
      comparison.captured.then(() => comparison.ownHash),
      sleep(pendingReplyMs, undefined, { ref: false }),
    ])
    if (hash !== undefined) return encode(HashReply, { kind: 'ready', hash })
    const isLate =
      comparison.phase === 'announced' && performance.now() - comparison.sinceMs > markerWaitMs
    return encode(HashReply, { kind: isLate ? 'absent' : 'pending' })
  }

  #record({ hashes }: Comparison, peer: NodeId, hash: string): void {
    if (hashes.has(peer)) return
    hashes.set(peer, hash)
    if (hash !== (hashes.get(this.#options.self) ?? hash)) this.#options.differs(peer)
  }
}
