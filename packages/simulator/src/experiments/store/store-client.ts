import type { Random } from '@quorate/primitives/random'
import type { Hearing } from '@quorate/properties/store/store-checker'
import type { StoreCheckers } from '@quorate/properties/store/store-checkers'
import type { Micros, NodeId } from '@quorate/protocol-api'
import type { Answer } from '@quorate/state-machines/etcd/answer'
import { calls, encodeCall } from '@quorate/state-machines/etcd/calls'
import {
  type Compare,
  compactionRequest,
  comparisonTargets,
  deleteRequest,
  eventTypes,
  type KeyValue,
  leaseGrantRequest,
  leaseRevokeRequest,
  type Operation,
  putRequest,
  type RangeRequest,
  rangeRequest,
  rangeResponse,
  transaction,
} from '@quorate/state-machines/etcd/messages'
import type { WatchCursor } from '@quorate/state-machines/etcd/watch'
import type { Simulator } from '../../simulation/simulator.ts'
import { DrawnCalls } from './drawn-calls.ts'
import type { Script, ScriptClient } from './script.ts'
import type { FireStoreTrigger } from './store.triggers.ts'
import type { StoreServer } from './store-server.ts'

export interface StoreClientParts {
  readonly simulator: Simulator
  readonly servers: readonly StoreServer[]
  readonly checkers: StoreCheckers
  readonly thinkMicros: Micros
  readonly readShare: number
  /** Clients use the whole API: ranges, any transaction, and leases on ordinary keys. */
  readonly isVaried: boolean
  readonly fire: FireStoreTrigger
  newRequester(client: number): ScriptClient
  ended(client: number, waitedMicros: Micros, isAnswered: boolean): void
}

const keys = ['k0', 'k1', 'k2', 'k3', 'k4']
const attempts = 6

/** A client that reads, writes, compacts and watches, while it contends for a lock. */
export class StoreClient {
  /** The time since which it has been waiting for a reply; undefined if it is not waiting. */
  askedMicros: Micros | undefined
  private readonly client: number
  private readonly parts: StoreClientParts
  private readonly random: Random
  private readonly requester: ScriptClient
  private watch: { node: NodeId; cursor: WatchCursor } | undefined
  /** The revision of the latest response. */
  private revision = 1
  private count = 0
  /** The latest lease that it was granted for ordinary keys. */
  private lease = 0n
  /** The leases that it has stopped renewing, each with the time of one renewal that comes too late. */
  private readonly lapsing: { readonly lease: bigint; readonly atMicros: Micros }[] = []
  /** The node that replied to its latest write. */
  private leader: NodeId = 0
  private readonly drawn: DrawnCalls

  constructor(client: number, parts: StoreClientParts) {
    this.client = client
    this.parts = parts
    this.random = parts.simulator.workloadRandom
    this.requester = parts.newRequester(client)
    this.drawn = new DrawnCalls(this.random, {
      keys,
      revision: () => this.recentRevision(),
      lease: () => this.lease,
      value: () => `v${this.unique()}`,
    })
  }

  *run(): Script {
    for (;;) yield* this.random.bernoulli(0.2) ? this.contend() : this.work()
  }

  private *work(): Script {
    const { random, parts } = this
    yield { micros: 1 + Math.round(random.exponential(parts.thinkMicros)) }
    if (random.bernoulli(0.5)) this.followWatch()
    if (random.bernoulli(0.1)) this.requester.node = random.below(parts.servers.length)
    if (parts.isVaried && random.bernoulli(0.7)) return yield* this.variedWork()
    const key = random.pick(keys)
    if (random.bernoulli(parts.readShare))
      yield* this.get(key, random.pick([0, this.recentRevision()]))
    else if (random.bernoulli(0.45))
      yield* this.write(calls.put, putRequest.encode({ key, value: `v${this.unique()}` }))
    else if (random.bernoulli(0.4)) yield* this.write(calls.delete, deleteRequest.encode({ key }))
    else if (random.bernoulli(0.7)) yield* this.putTwoIfUnchanged(key)
    else yield* this.compact(this.recentRevision())
  }

  private *variedWork(): Script {
    const { random, drawn, parts } = this
    // Some revisions are in the future, and must be rejected.
    const revision = this.recentRevision() + random.pick([0, 0, 0, 6])
    const [lapsed] = this.lapsing
    if (lapsed && lapsed.atMicros <= parts.simulator.nowMicros) {
      this.lapsing.shift()
      yield* this.renewAtLeader(lapsed.lease)
    } else if (random.bernoulli(parts.readShare)) {
      this.requester.node = random.below(parts.servers.length)
      yield* this.read({ ...drawn.range(), revision: random.pick([0, revision]) })
    } else if (random.bernoulli(0.35)) yield* this.write(calls.put, putRequest.encode(drawn.put()))
    else if (random.bernoulli(0.5))
      yield* this.write(calls.transaction, transaction.encode(drawn.transaction()))
    else if (random.bernoulli(0.25))
      yield* this.write(calls.delete, deleteRequest.encode(drawn.delete()))
    else if (random.bernoulli(0.2)) yield* this.compact(revision)
    else yield* random.bernoulli(0.35) ? this.letLeaseLapse() : this.useLease()
  }

  /** Grants a new lease for ordinary keys, or renews, revokes or re-grants the current one. */
  private *useLease(): Script {
    const { lease, random } = this
    const action =
      lease === 0n ? 'grant' : random.pick(['grant', 'renew', 'renew', 'revoke', 'regrant'])
    if (action === 'grant') {
      this.lease = BigInt(this.unique())
      yield* this.grant(this.lease, random.pick([1, 2]))
    } else if (action === 'regrant') {
      // This is rejected while the lease is alive. If it is granted, it outlasts every earlier promise.
      this.lease = 0n
      yield* this.write(calls.leaseGrant, leaseGrantRequest.encode({ ID: lease, TTL: 3 }))
    } else if (action === 'revoke')
      yield* this.write(calls.leaseRevoke, leaseRevokeRequest.encode({ ID: lease }))
    else yield* this.renewAtLeader(lease)
  }

  /** Takes a lease of one second, and plans to renew it at about the time when it expires. */
  private *letLeaseLapse(): Script {
    const lease = BigInt(this.unique())
    yield* this.grant(lease, 1)
    const atMicros = this.parts.simulator.nowMicros + 800_000 + this.random.below(300_000)
    this.lapsing.push({ lease, atMicros })
  }

  private *renewAtLeader(lease: bigint): Script {
    const askedMicros = this.parts.simulator.nowMicros
    this.requester.node = this.leader
    if (yield* this.read({ key: this.random.pick(keys) })) this.renew(lease, askedMicros)
  }

  private *grant(lease: bigint, seconds: number): Script {
    const { simulator, checkers, fire } = this.parts
    const untilMicros = simulator.nowMicros + seconds * 1_000_000
    const request = leaseGrantRequest.encode({ ID: lease, TTL: seconds })
    if ((yield* this.write(calls.leaseGrant, request))?.code !== 0) return
    checkers.leases?.promised(this.hearing(), lease, untilMicros)
    fire('lease-granted', this.requester.node)
  }

  /** @param askedMicros when it sent the read that its node has just answered */
  private renew(lease: bigint, askedMicros: Micros): boolean {
    const seconds = this.server(this.requester.node).renew(lease)
    if (!seconds) return false
    this.parts.checkers.leases?.promised(this.hearing(), lease, askedMicros + seconds * 1_000_000)
    this.parts.fire('lease-renewed', this.requester.node)
    return true
  }

  private *compact(revision: number): Script {
    const answer = yield* this.write(calls.compact, compactionRequest.encode({ revision }))
    if (answer?.code === 0) this.parts.fire('compacted', this.requester.node)
  }

  private *get(key: string, revision: number): Script<KeyValue | undefined> {
    const answer = yield* this.read({ key, revision })
    return answer?.code === 0 ? rangeResponse.decode(answer.body).kvs[0] : undefined
  }

  private *putTwoIfUnchanged(key: string): Script {
    const modRevision = (yield* this.get(key, 0))?.modRevision ?? 0
    const value = `v${this.unique()}`
    const compare = [{ key, target: comparisonTargets.mod, modRevision } as Compare]
    const success = [key, `${key}-copy`].map((key) => ({ requestPut: { key, value } }) as Operation)
    yield* this.write(calls.transaction, transaction.encode({ compare, success }))
  }

  /** Reads the watch's events. The watch moves to another node at random, and whenever its node is down. */
  private followWatch(): void {
    const { servers, checkers, fire } = this.parts
    this.watch ??= this.newWatch()
    const { watch } = this
    if (this.server(watch.node).store === undefined || this.random.bernoulli(0.1)) {
      watch.node = this.random.below(servers.length)
      watch.cursor = this.server(watch.node).resume(watch.cursor)
      fire('watch-resumed', watch.node)
    }
    const events = this.server(watch.node).events(watch.cursor)
    if (events === 'compacted') {
      checkers.watches.cancelled(this.hearing(watch.node))
      this.watch = undefined
    } else checkers.watches.received(this.hearing(watch.node), events, watch.cursor.next)
    if (this.parts.isVaried && this.random.bernoulli(0.05)) this.watch = undefined
  }

  private newWatch(): { node: NodeId; cursor: WatchCursor } {
    const { random, parts } = this
    const prefix = random.pick(['', 'k', 'k1'])
    const options = parts.isVaried && {
      prevKv: random.bernoulli(0.7),
      filters: random.pick([[], [], [eventTypes.put], [eventTypes.delete]]),
    }
    const range = { start: prefix, end: `${prefix}~` }
    const cursor = { range, next: this.recentRevision(), ...options }
    parts.checkers.watches.created(this.client, cursor)
    parts.fire('watch-created', this.requester.node)
    return { node: this.requester.node, cursor }
  }

  /**
   * The client library's lock recipe: the oldest key under the lock's name holds it, while its lease is
   * alive.
   */
  private *contend(): Script {
    const { simulator, checkers, fire } = this.parts
    const lease = BigInt(this.unique())
    const key = `lock/${lease}`
    const seconds = this.random.pick([1, 1, 2])
    let untilMicros = simulator.nowMicros + seconds * 1_000_000
    yield* this.grant(lease, seconds)
    yield* this.write(calls.put, putRequest.encode({ key, value: 'mine', lease }))
    for (let turns = this.random.pick([1, 5, 50]); turns > 0; ) {
      const askedMicros = simulator.nowMicros
      const answer = yield* this.read({ key: 'lock/', rangeEnd: 'lock0' }, this.parts.isVaried)
      if (answer === undefined || simulator.nowMicros >= untilMicros) break
      if (this.renew(lease, askedMicros)) untilMicros = askedMicros + seconds * 1_000_000
      const line = rangeResponse.decode(answer.body).kvs
      const own = line.find((pair) => pair.key === key)
      // It does not release the lock: a real holder would not know, and would still rely on its lease.
      if (own === undefined) return
      if (line.every(({ createRevision }) => createRevision >= own.createRevision)) {
        const { holders } = checkers.lock
        checkers.lock.holds(this.hearing(), own.createRevision, untilMicros)
        if (checkers.lock.holders > holders) fire('lock-taken', this.requester.node)
        turns -= 1
      }
      yield* this.work()
    }
    // Some holders die, and leave the lock to expire.
    if (this.random.bernoulli(0.2)) return
    checkers.lock.released(this.client)
    yield* this.write(calls.leaseRevoke, leaseRevokeRequest.encode({ ID: lease }))
  }

  /** @param isChecked false saves the model a scan of every key that ever existed */
  private *read(range: Partial<RangeRequest>, isChecked = true): Script<Answer | undefined> {
    const request = rangeRequest.encode(range)
    const question = encodeCall({ call: calls.range, request })
    const server = this.server(this.requester.node)
    const answer = yield* this.observed(server.read(this.requester, question, attempts))
    if (answer && isChecked)
      this.parts.checkers.reads.readRange(this.hearing(), rangeRequest.decode(request), answer)
    return answer
  }

  private *write(call: number, request: Uint8Array): Script<Answer | undefined> {
    const { requester } = this
    const answer = yield* this.observed(requester.write(encodeCall({ call, request }), attempts))
    if (answer) this.leader = requester.node
    if (answer)
      this.parts.checkers.writes?.answered(this.hearing(), requester.lastWrite, call, answer)
    return answer
  }

  private *observed(request: Script<Answer | undefined>): Script<Answer | undefined> {
    const { simulator, checkers, ended } = this.parts
    this.askedMicros = simulator.nowMicros
    checkers.revisions.asked(this.client)
    const answer = yield* request
    ended(this.client, simulator.nowMicros - this.askedMicros, answer !== undefined)
    this.askedMicros = undefined
    if (answer === undefined) return undefined
    checkers.revisions.answered(this.hearing(), answer.revision)
    this.revision = answer.revision
    return answer
  }

  private recentRevision(): number {
    return Math.max(1, this.revision - this.random.below(12))
  }

  /** A positive number that no client has used. */
  private unique(): number {
    this.count += 1
    return this.count * this.parts.simulator.options.clients + this.client
  }

  private server(node: NodeId): StoreServer {
    return this.parts.servers[node] as StoreServer
  }

  private hearing(node = this.requester.node): Hearing {
    return { ...this.parts.simulator.moment(), client: this.client, node }
  }
}
