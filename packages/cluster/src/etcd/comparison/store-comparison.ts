import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId } from '@quorate/protocol-api'
import { isBuiltOn } from '@quorate/protocols/catalogue'
import {
  alarmActions,
  alarmRequest,
  alarmTypes,
  calls,
  type EtcdStore,
  encodeCall,
} from '@quorate/state-machines/etcd'
import type { CorruptionChecks } from '../../config/client-flags.ts'
import type { ProcessHost } from '../../host/process-host.ts'
import type { Membership } from '../../members/membership.ts'
import type { PeerCalls } from '../../network/peer-calls.ts'
import type { SnapshotGuard } from '../../storage/snapshot-files.ts'
import { CallError } from '../../wire/method.ts'
import type { Proposer } from '../proposer.ts'
import { CheckedStore } from './checked-store.ts'
import { HashExchange } from './hash-exchange.ts'
import type { StoreGuard } from './store-guard.ts'
import { hasMajority, type Verdict } from './verdict.ts'

/** What a comparison of the members' stores has shown. */
export interface ComparisonEvent {
  readonly level: 'info' | 'warning'
  readonly message: string
}

const remedy =
  "stop all members, run 'quorate backup FILE --from DIRECTORY' on the member whose data you want to keep, restore every member from that file, and run 'etcdctl alarm disarm'"

export const comparisonMessages = {
  agreed: "this node's store is the same as that of a majority",
  /** The beginning of the warning about a peer with another hash. */
  differs: "this node's store differs from the store of",
  withholdsSnapshot: `a member is too far behind for the log, but this node does not send it a snapshot, because the members' stores differ and a copy of a wrong store would form a majority. So that member cannot settle the dispute. Unless another member can, ${remedy}`,
} as const

export interface StoreComparisonOptions {
  readonly store: EtcdStore
  readonly host: ProcessHost
  readonly peers: PeerCalls
  readonly members: Membership
  readonly corruptionChecks?: CorruptionChecks | undefined
  connected(): NodeId[]
  reportComparison(event: ComparisonEvent): void
  /** Records on disk that the store differs from that of these nodes, and returns the error that stops the node. */
  markCorrupt(majority: readonly NodeId[]): Error
}

const minIntervalMs = 60_000
/** By default a larger store is compared less often, so that the average rate of hashing stays below this. */
const bytesPerMs = 4_000
/** A disputed store is compared this many times as often, since the missing peer may be back. */
const disputedSpeedup = 60
const tickMs = 250
/** Clients are waiting for the first comparison. */
const uncheckedTickMs = 10
/** The time for further peers to connect, before a comparison without a majority is repeated. */
const repeatMs = 500
/** A comparison allows this node to begin sending snapshots for this long. Sending extends the time. */
const sendingAllowedMs = 10_000
/** The peer that needs the snapshot may be needed for the quorum, and then no comparison can begin. */
const sendingWaitMs = 2_000
/** The member id of an alarm that cannot name the corrupt member, as in etcd. */
const wholeCluster = 0n

/**
 * Decides when the members' stores are compared, and what this member does about the verdict.
 *
 * The guard's standing alone decides whether this member serves during a dispute. `#compareAndDecide` derives that
 * standing from two kinds of evidence. `#differing` is what this process has seen. It holds back snapshots at once,
 * while a second comparison still waits for further peers. The alarm of the whole cluster outlives a restart, so that a
 * member does not forget a dispute while the other party is down. A verdict with a majority overrules both.
 */
export class StoreComparison {
  /** The comparisons in which a majority had this member's hash. */
  agreements = 0
  readonly #options: StoreComparisonOptions
  readonly #checks: CorruptionChecks
  readonly #proposer: Proposer
  readonly #guard: StoreGuard
  readonly #exchange: HashExchange
  readonly #stopping = new AbortController()
  #running: Promise<void> | undefined
  #last: { readonly atMs: number; readonly compacted: number }
  /** The voters with another hash, in the latest comparison that had no majority. */
  #differing: readonly NodeId[] = []
  #hasWarnedOfSnapshot = false
  #maySendUntilMs = 0
  #wantsToSendSinceMs: number | undefined

  constructor(options: StoreComparisonOptions, proposer: Proposer, guard: StoreGuard) {
    const { host, store, members, corruptionChecks = {} } = options
    this.#options = options
    this.#checks = corruptionChecks
    this.#proposer = proposer
    this.#guard = guard
    this.#last = { atMs: performance.now(), compacted: store.history.compacted }
    this.#exchange = new HashExchange({
      ...options,
      self: host.self,
      proposer,
      signal: this.#stopping.signal,
      voters: () => this.#voters(),
      concluded: (verdict) => this.#concluded(verdict),
      differs: (peer) => this.#warn(`${comparisonMessages.differs} node ${peer}`),
      failed: (error) => host.fail(error),
    })
    const isAlone = members.list().every(({ node }) => node === host.self)
    const skipsCheck = isAlone || corruptionChecks.atStart === false
    // Even a sole member must catch up before its replay counts as complete.
    if (skipsCheck && !(store instanceof CheckedStore)) guard.standing = 'trusted'
  }

  start(): void {
    this.#compareUntilStopped().catch((error: Error) => this.#options.host.fail(error))
  }

  stop(): void {
    this.#stopping.abort()
    this.#guard.stop()
  }

  /** Compares the stores now, if there is a quorum. The guard then has the result. */
  compare(): Promise<void> {
    this.#running ??= this.#compareAndDecide()
      .catch((error: Error) => {
        if (!(error instanceof CallError || this.#stopping.signal.aborted))
          this.#options.host.fail(error)
      })
      .finally(() => {
        this.#running = undefined
      })
    return this.#running
  }

  /** Undefined for a user's own protocol, which may rely on snapshots that are written and read without a delay. */
  get snapshotGuard(): SnapshotGuard | undefined {
    const { protocol } = this.#options.host
    if (!(isBuiltOn(protocol, 'raft') || isBuiltOn(protocol, 'multi-paxos'))) return undefined
    return {
      untilWritable: (signal) => this.#guard.untilTrusted(signal),
      maySend: () => this.#maySendSnapshot(),
    }
  }

  /**
   * Whether this node may send its snapshot to a peer now. It first compares its store with a third member's, because
   * a copy of a wrong store could form a majority with the original.
   */
  #maySendSnapshot(): boolean {
    if (this.#guard.standing === 'disputed' && !this.#hasWarnedOfSnapshot) {
      this.#hasWarnedOfSnapshot = true
      const message = comparisonMessages.withholdsSnapshot
      this.#options.reportComparison({ level: 'warning', message })
    }
    if (this.#guard.differs || this.#differing.length > 0) return false
    const nowMs = performance.now()
    if (nowMs > this.#maySendUntilMs && this.#options.connected().length > 1) {
      if (this.#wantsToSendSinceMs === undefined) {
        this.#wantsToSendSinceMs = nowMs
        // This method is called inside a step of the node, which cannot take a proposal.
        setImmediate(() => void this.compare())
      }
      if (this.#exchange.isBusy || nowMs - this.#wantsToSendSinceMs < sendingWaitMs) return false
    }
    this.#allowSending()
    return true
  }

  #allowSending(): void {
    this.#maySendUntilMs = performance.now() + sendingAllowedMs
    this.#wantsToSendSinceMs = undefined
  }

  async #compareUntilStopped(): Promise<void> {
    const { host } = this.#options
    while (host.isRunning && !this.#stopping.signal.aborted) {
      if (this.#isDue() && host.status.leader !== undefined && !this.#exchange.isBusy)
        await this.compare()
      const pauseMs = this.#guard.standing === 'unchecked' ? uncheckedTickMs : tickMs
      await sleep(pauseMs, undefined, { ref: false })
    }
  }

  #isDue(): boolean {
    const { store, host, connected } = this.#options
    const { standing } = this.#guard
    const defaultMs = Math.max(minIntervalMs, store.sizeBytes / bytesPerMs)
    const elapsedMs = performance.now() - this.#last.atMs
    if (standing === 'corrupt') return false
    if (standing === 'disputed') return elapsedMs > defaultMs / disputedSpeedup
    if (standing === 'unchecked' || this.#differing.length > 0) return true
    if (connected().length === 0) return false
    const { intervalMs = defaultMs, afterCompactionMs } = this.#checks
    // A follower begins a comparison only if the leader does not, for example because its flags turn comparisons off.
    const hasPassed = (timeMs: number) => elapsedMs > (host.status.isLeader ? timeMs : 2 * timeMs)
    const hasCompacted = store.history.compacted !== this.#last.compacted
    return (
      (intervalMs > 0 && hasPassed(intervalMs)) ||
      (afterCompactionMs !== undefined && hasCompacted && hasPassed(afterCompactionMs))
    )
  }

  /** Only a comparison that this member began after it had caught up may decide without a majority. */
  async #compareAndDecide(): Promise<void> {
    let verdict = await this.#exchange.compare()
    if (verdict?.kind === 'disputed' && !this.#guard.differs) {
      await sleep(repeatMs, undefined, { signal: this.#stopping.signal })
      verdict = await this.#exchange.compare()
    }
    if (verdict === undefined || this.#guard.standing === 'corrupt') return
    this.#noteComparison()
    const voters = this.#voters()
    // A dispute does not end merely because the other party is down.
    this.#differing = this.#differing.filter((node) => voters.includes(node))
    if (hasMajority(verdict) || !(this.#differing.length > 0 || this.#hasAlarm(wholeCluster)))
      this.#trust()
    else await this.#dispute(voters)
  }

  #concluded(verdict: Verdict): void {
    if (this.#stopping.signal.aborted || this.#guard.standing === 'corrupt') return
    this.#noteComparison()
    if (verdict.kind === 'agreed') {
      this.agreements += 1
      this.#options.reportComparison({ level: 'info', message: comparisonMessages.agreed })
      this.#trust()
    } else if (verdict.kind === 'disputed') this.#differing = verdict.differing
    else if (verdict.kind === 'corrupt') this.#stopAsCorrupt(verdict.majority)
  }

  #noteComparison(): void {
    this.#last = { atMs: performance.now(), compacted: this.#options.store.history.compacted }
  }

  #trust(): void {
    const { store, host } = this.#options
    // The members also agree if an edit of their protocol has made all of them lose the same writes.
    if (store instanceof CheckedStore) {
      store.confirm()
      host.recordFinalState()
    }
    this.#differing = []
    this.#hasWarnedOfSnapshot = false
    this.#guard.standing = 'trusted'
    this.#allowSending()
  }

  async #dispute(voters: readonly NodeId[]): Promise<void> {
    if (!this.#guard.differs) {
      this.#warn(
        `the members' stores differ, and no majority has the same store, so this node refuses to read and write keys. Start the members that are down. If the dispute goes on, ${remedy}`,
      )
    }
    this.#guard.standing = 'disputed'
    if (this.#differing.length > 0 && voters.includes(this.#options.host.self))
      await this.#raiseAlarm(wholeCluster)
  }

  #stopAsCorrupt(majority: readonly NodeId[]): void {
    const { host, members, markCorrupt } = this.#options
    this.#guard.standing = 'corrupt'
    const error = markCorrupt(majority)
    const fail = () => host.fail(error)
    this.#raiseAlarm(members.idOf(host.self)).then(fail, fail)
  }

  /** @throws CallError */
  async #raiseAlarm(memberID: bigint): Promise<void> {
    if (this.#checks.raisesAlarm === false) return
    // A corrupt store may be wrong about its alarms too.
    if (memberID === wholeCluster && this.#hasAlarm(memberID)) return
    const alarm = { action: alarmActions.activate, memberID, alarm: alarmTypes.corrupt }
    await this.#proposer.commit(
      encodeCall({ call: calls.alarm, request: alarmRequest.encode(alarm) }),
    )
  }

  #hasAlarm(id: bigint): boolean {
    return this.#options.store.alarms.raised.some(
      ({ memberID, alarm }) => alarm === alarmTypes.corrupt && memberID === id,
    )
  }

  /** A member that was added and has never started has no name, and no store. */
  #voters(): NodeId[] {
    return this.#options.members
      .list()
      .flatMap(({ node, name, isLearner }) => (isLearner || name === '' ? [] : [node]))
  }

  /** The comparisons during a dispute would repeat the same warnings. */
  #warn(message: string): void {
    if (!this.#guard.differs) this.#options.reportComparison({ level: 'warning', message })
  }
}
