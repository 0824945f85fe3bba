import { setTimeout as sleep } from 'node:timers/promises'
import { alarmNames, type EtcdStore } from '@quorate/state-machines/etcd'
import type { Retention } from '../config/client-flags.ts'
import { empty, headerOnly, methods, watchRequest, watchResponse } from '../wire/etcd-api.ts'
import { CallError, failures, type Methods } from '../wire/method.ts'
import { AdmissionControl } from './admission-control.ts'
import { Authenticator } from './authenticator.ts'
import { Backend, type BackendOptions } from './backend.ts'
import { advanceClusterVersion } from './cluster-version.ts'
import { Compactor } from './compactor.ts'
import type { StoreComparison } from './comparison/store-comparison.ts'
import type { StoreGuard } from './comparison/store-guard.ts'
import { type Handlers, streaming, unary } from './handler.ts'
import { Lessor } from './lessor.ts'
import type { Limits } from './limits.ts'
import { authHandlers } from './methods/auth.ts'
import { clusterHandlers } from './methods/cluster.ts'
import { healthHandlers } from './methods/health.ts'
import { keyValueHandlers } from './methods/key-value.ts'
import { leaseHandlers } from './methods/lease.ts'
import { electionHandlers, lockHandlers } from './methods/lock-and-election.ts'
import { LockQueues } from './methods/lock-queues.ts'
import { maintenanceHandlers } from './methods/maintenance.ts'
import { snapshotHandlers } from './methods/snapshot.ts'
import { CallCounts, metricsPage } from './metrics.ts'
import { type PeerPort, PeerProtection } from './peer-protection.ts'
import type { Proposer } from './proposer.ts'
import { clearCompacted } from './quota.ts'
import { progressOf, WatchStream } from './watches.ts'

export interface EtcdServiceOptions extends BackendOptions {
  /** If set, every call requires authentication. */
  readonly rootPassword: string | undefined
  readonly retention: Retention | undefined
  readonly peerPort: PeerPort
  readonly http?: HttpSettings
}

export interface HttpSettings {
  readonly allowedHosts: readonly string[]
  readonly allowedHostsFlag?: string
  /** Whether the probes always respond in etcd's format, and not in our JSON. */
  readonly hasEtcdProbes: boolean
}

const tickMs = 250
/** The minimum time for which a large response is kept. */
const largeAnswerMs = 15_000
/** Streams that require a leader are closed after this long without one. */
const leaderlessMs = 3_000
const healthMs = 2_000
/** How long a graceful shutdown waits for calls in flight. */
export const drainMs = 3_000

/** Implements etcd's v3 API on top of the node's replicated store. */
export class EtcdService {
  readonly methods: Methods
  readonly store: EtcdStore
  readonly proposer: Proposer
  readonly guard: StoreGuard
  readonly comparison: StoreComparison
  readonly peerProtection: PeerProtection
  readonly limits: Limits
  readonly http: HttpSettings
  readonly #backend: Backend
  readonly #authenticator: Authenticator
  readonly #admission: AdmissionControl
  readonly #leases: Lessor
  readonly #queues: LockQueues
  readonly #compactor: Compactor | undefined
  readonly #timers: NodeJS.Timeout[] = []
  readonly #counters = { calls: [] as CallCounts[], watches: 0, leaderChanges: 0 }
  #lastLeader = { term: -1, seenMs: performance.now() }
  #isNotifyPending = false

  constructor(options: EtcdServiceOptions) {
    const backend = new Backend(options)
    this.#backend = backend
    this.store = backend.store
    this.limits = backend.limits
    this.http = options.http ?? { allowedHosts: [], hasEtcdProbes: false }
    this.proposer = backend.proposer
    this.guard = backend.guard
    this.comparison = backend.comparison
    this.#authenticator = new Authenticator(backend, options.rootPassword, options.peerPort.options)
    this.peerProtection = new PeerProtection(backend, this.#authenticator, options.peerPort)
    this.#admission = new AdmissionControl(backend, this.#authenticator)
    this.#leases = new Lessor(backend)
    this.#queues = new LockQueues(backend)
    this.#compactor = options.retention && new Compactor(backend, options.retention)
    this.methods = new Map(
      Object.entries(this.#handlers()).map(([path, handler]) => {
        const counts = new CallCounts(path, handler.kind)
        this.#counters.calls.push(counts)
        return [path, this.#admission.methodOf(handler, counts)]
      }),
    )
  }

  #handlers(): Handlers {
    const backend = this.#backend
    const countWatches = (change: number) => {
      this.#counters.watches += change
    }
    return {
      ...keyValueHandlers(backend),
      '/etcdserverpb.Watch/Watch': streaming(
        'users',
        watchRequest,
        watchResponse,
        (stream, call) => {
          backend.guard.demandNoDifference()
          return new WatchStream(backend, stream, call, countWatches)
        },
      ),
      [methods.watchProgress]: unary('users', empty, headerOnly, (_, { caller }) => ({
        header: backend.header(progressOf(backend, caller.connection)),
      })),
      ...healthHandlers(() => this.#admission.state !== 'open'),
      ...leaseHandlers(backend, this.#leases),
      ...clusterHandlers(backend, this.#authenticator),
      ...maintenanceHandlers(backend, this.#authenticator),
      ...snapshotHandlers(backend, this.#authenticator, this.peerProtection),
      ...authHandlers(backend, this.#authenticator, this.peerProtection),
      ...lockHandlers(backend, this.#queues),
      ...electionHandlers(backend, this.#queues),
    }
  }

  get isLeader(): boolean {
    return this.#backend.nodeStatus.isLeader
  }

  get isLearner(): boolean {
    const { members, host } = this.#backend.options
    return members.list().some(({ node, isLearner }) => node === host.self && isLearner)
  }

  get quotaBytes(): number {
    return this.#backend.options.quotaBytes
  }

  /** The names of the alarms that are raised. */
  get alarms(): string[] {
    return this.store.alarms.raised.map(({ alarm }) => String(alarmNames[alarm]))
  }

  get demandsAuthentication(): boolean {
    return this.#authenticator.state === 'enabled'
  }

  start(): void {
    const backend = this.#backend
    const { largeAnswers } = this.store
    let lastOld = 0
    this.comparison.start()
    this.#repeat(tickMs, () => this.#authenticator.prepare())
    this.#repeat(tickMs, () => this.peerProtection.stopIfUnprotected())
    // A snapshot changes the store without a commit.
    this.#repeat(tickMs, () => this.peerProtection.closePlaintextIfEnabled())
    this.#repeat(tickMs, () => advanceClusterVersion(backend))
    this.#repeat(tickMs, () => this.#leases.endExpired())
    this.#repeat(tickMs, () => this.#leases.checkpointIfDue())
    this.#repeat(tickMs, () => this.#checkLeader())
    this.#repeat(tickMs, async () => {
      await this.#compactor?.compactIfDue()
      await clearCompacted(this.store)
      // Without this, the alarm would be raised or disarmed only by the next write.
      if (this.isLeader && backend.quota.needsEnforcing(0)) await backend.quota.enforce(0)
    })
    this.#repeat(largeAnswerMs, () => {
      largeAnswers.dropWhile((ticket) => ticket <= lastOld)
      lastOld = largeAnswers.count
    })
  }

  /** Ends long-running calls, so that their clients move to other nodes. Other calls are still accepted. */
  drain(): void {
    this.#admission.state = 'draining'
    this.#queues.stop()
    for (const stream of this.#admission.streams) stream.end(failures.stopped())
  }

  /** Refuses new calls, and waits briefly for those in flight. */
  async stop(): Promise<void> {
    this.drain()
    this.#admission.state = 'closed'
    for (const timer of this.#timers) clearTimeout(timer)
    const endMs = performance.now() + drainMs
    while (this.#admission.running > 0 && performance.now() < endMs) await sleep(5)
    this.comparison.stop()
    this.proposer.stop()
    this.#backend.scheduler.stop()
  }

  /** To be called whenever the node has committed something. */
  changed(): void {
    if (this.#isNotifyPending) return
    this.#isNotifyPending = true
    // Runs after the node's current step, once for everything that it has committed.
    void Promise.resolve().then(() => {
      this.#isNotifyPending = false
      this.peerProtection.closePlaintextIfEnabled()
      this.#backend.notifier.notify()
      this.proposer.applied()
    })
  }

  /** The health check. Returns why the node cannot serve, or undefined if it is healthy. */
  async checkHealth(alarms: 'with alarms' | 'without alarms'): Promise<string | undefined> {
    if (this.#admission.state !== 'open') return 'the node is stopping'
    if (this.#backend.nodeStatus.leader === undefined) return 'no leader'
    const read = this.#authenticator.prepare().then(() => this.proposer.barrier())
    const hasRead = await Promise.race([
      read.then(
        () => true,
        () => false,
      ),
      sleep(healthMs, false, { ref: false }),
    ])
    if (this.guard.differs) return "the store differs from another member's store"
    if (!hasRead && this.guard.standing === 'unchecked')
      return "the store has not been compared with the other members' stores yet"
    if (!hasRead) return 'no majority answers'
    const [first] = alarms === 'with alarms' ? this.alarms : []
    return first && `ALARM ${first}`
  }

  metrics(): string {
    return metricsPage(this.#backend, { ...this.#counters, running: this.#admission.running })
  }

  #checkLeader(): void {
    const { leader, term } = this.#backend.nodeStatus
    if (leader !== undefined) {
      if (term !== this.#lastLeader.term) this.#counters.leaderChanges += 1
      this.#lastLeader = { term, seenMs: performance.now() }
    } else if (performance.now() - this.#lastLeader.seenMs > leaderlessMs) {
      for (const stream of this.#admission.streams)
        if (stream.caller.needsLeader) stream.end(failures.noLeader())
    }
  }

  #repeat(pauseMs: number, task: () => unknown): void {
    const run = async () => {
      try {
        await task()
      } catch (error) {
        // If the cluster is unavailable, the task is retried at the next tick.
        if (!(error instanceof CallError)) throw error
      }
      if (this.#admission.state !== 'closed') timer.refresh()
    }
    const timer = setTimeout(() => void run(), pauseMs).unref()
    this.#timers.push(timer)
  }
}
