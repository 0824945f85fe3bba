import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeStatus, Protocol } from '@quorate/protocol-api'
import {
  type Answer,
  alarmTypes,
  calls,
  type Encoded,
  type EtcdStore,
  encodeCall,
  keptAside,
  type ResponseHeader,
} from '@quorate/state-machines/etcd'
import type { ClientLimits } from '../config/client-flags.ts'
import { headerOnly } from '../wire/etcd-api.ts'
import { failures } from '../wire/method.ts'
import { ChangeNotifier } from './change-notifier.ts'
import { StoreComparison, type StoreComparisonOptions } from './comparison/store-comparison.ts'
import { corruptFailure, StoreGuard } from './comparison/store-guard.ts'
import { FairScheduler } from './fair-scheduler.ts'
import type { Call } from './handler.ts'
import { requestTimeoutMs } from './leader-requests.ts'
import { type Limits, limitsOf } from './limits.ts'
import { LongJobs } from './long-jobs.ts'
import { Proposer } from './proposer.ts'
import { Quota, type QuotaOptions } from './quota.ts'

export interface BackendOptions extends QuotaOptions, StoreComparisonOptions {
  readonly protocol: Protocol
  /** The cluster's name, which backups record. */
  readonly cluster: string
  readonly limits?: ClientLimits
  /** The metrics of the disk, the network and the process, in the Prometheus text format. */
  nodeMetrics(): string
}

/** The cost of touching one key, expressed in log bytes. */
const keyBytes = 128
const replayPollMs = 5
const growingCalls: ReadonlySet<number> = new Set([calls.put, calls.transaction, calls.leaseGrant])
/** What the alarm CORRUPT refuses in etcd. So leases do not expire, and no history is lost, until it is disarmed. */
const keyChangingCalls: ReadonlySet<number> = new Set([
  ...growingCalls,
  calls.delete,
  calls.compact,
  calls.leaseRevoke,
  calls.leaseExpiry,
])

/** The state shared by the RPC handlers: the local store, and the read and write paths to it. */
export class Backend {
  readonly options: BackendOptions
  readonly store: EtcdStore
  readonly proposer: Proposer
  readonly notifier: ChangeNotifier
  readonly scheduler = new FairScheduler()
  readonly longJobs = new LongJobs(this.scheduler)
  readonly limits: Limits
  readonly memberId: bigint
  readonly quota: Quota
  readonly guard = new StoreGuard()
  readonly comparison: StoreComparison

  constructor(options: BackendOptions) {
    const { protocol, host, store, peers, members } = options
    this.options = options
    this.store = store
    this.limits = limitsOf(options.limits)
    this.proposer = new Proposer(protocol, host, peers, this.guard)
    this.comparison = new StoreComparison(options, this.proposer, this.guard)
    this.notifier = new ChangeNotifier(store)
    this.memberId = members.idOf(host.self)
    this.quota = new Quota(options, this.proposer, this.memberId)
  }

  get nodeStatus(): NodeStatus {
    return this.options.host.status
  }

  header(revision = this.store.revision): ResponseHeader {
    const { clusterId } = this.options.members
    return { clusterId, memberId: this.memberId, revision, raftTerm: this.nodeStatus.term }
  }

  withHeader({ revision, body }: Answer): Uint8Array {
    const header = headerOnly.encode({ header: this.header(revision) })
    return body.length === 0 ? header : Buffer.concat([header, body])
  }

  /**
   * Waits until the store is back where it was before this start. That needs no quorum.
   * @throws CallError
   */
  async replayed(): Promise<void> {
    const deadlineMs = performance.now() + requestTimeoutMs
    while (this.options.host.isReplaying) {
      if (!this.options.host.isRunning) throw failures.stopped()
      if (performance.now() > deadlineMs) throw failures.timedOut()
      await sleep(replayPollMs)
    }
  }

  /** A linearizable read: runs `query` once the local store has every write acknowledged so far. */
  async read<T>({ caller }: Call, query: () => T | Promise<T>): Promise<T> {
    await this.proposer.barrier()
    return await this.scheduler.run(caller.connection, 'reads', query)
  }

  /**
   * Proposes a command on behalf of a client.
   * @returns the response, with its header
   */
  async write({ caller, user }: Call, call: number, request: Uint8Array): Promise<Uint8Array> {
    const { store, scheduler, quota } = this
    const { connection, name: requestId } = caller
    if (this.#isRefusedAsCorrupt(call)) throw corruptFailure()
    if (growingCalls.has(call) && quota.needsEnforcing(request.length))
      await quota.enforce(request.length)
    const command = { call, request, user: user() }
    const deadlineMs = performance.now() + requestTimeoutMs
    let weight = 0
    let answer: Answer
    try {
      answer = await scheduler.run(connection, 'writes', () => {
        if (performance.now() > deadlineMs) throw failures.tooMany()
        weight =
          request.length + keyBytes * Math.ceil(store.keysTouchedBy(command, this.limits.write))
        scheduler.countWrite(connection, weight)
        return this.proposer.write(encodeCall(command), requestId)
      })
    } finally {
      scheduler.countWrite(connection, -weight)
    }
    // The write was applied, but its result may come from a wrong store.
    if (this.guard.differs && keyChangingCalls.has(call)) throw failures.timedOut()
    if (answer.code !== keptAside) return this.withHeader(answer)
    const encoding = store.largeAnswers.encodingOf(Number(Buffer.from(answer.body).toString()))
    if (encoding === undefined) throw failures.timedOut()
    const header = headerOnly.encode({ header: this.header(answer.revision) })
    return await scheduler.run(connection, 'reads', () =>
      this.longJobs.respond(connection, afterHeader(header, encoding())),
    )
  }

  /** Proposes a command on behalf of this node, without permission checks. */
  command(call: number, request: Uint8Array): Promise<Answer> {
    if (this.#isRefusedAsCorrupt(call)) return Promise.reject(corruptFailure())
    return this.proposer.write(encodeCall({ call, request }))
  }

  /** The store itself refuses only some of these calls, and must apply a log as earlier releases do. */
  #isRefusedAsCorrupt(call: number): boolean {
    const isAlarmed = this.guard.differs || this.store.alarms.has(alarmTypes.corrupt)
    return isAlarmed && keyChangingCalls.has(call)
  }
}

function* afterHeader(header: Uint8Array, body: Generator<void, Encoded>) {
  const encoded = yield* body
  encoded.pieces.unshift(header)
  encoded.length += header.length
  return encoded
}
