import { EventEmitter, once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId } from '@quorate/protocol-api'
import type { Raft } from '@quorate/protocols/raft/raft'
import type { Channel } from '../../client/channel.ts'
import { RefusedError } from '../../client/client-errors.ts'
import { isOutage } from '../../client/failures.ts'
import { PendingResult } from '../../etcd/pending-result.ts'
import type { ClusterNode } from '../../node/cluster-node.ts'
import { scrubUntil } from '../../node/scrubber.ts'
import type { Report } from '../events.ts'
import { replicaClosed, runMethod } from '../local-route.ts'
import type { MachineStore, StoreCoordinator } from '../machine-store.ts'
import { ClusterClock } from './cluster-clock.ts'
import type { DeferredEntries } from './deferred-entries.ts'
import type { DivergenceDetector } from './divergence-detector.ts'
import { EndHashes } from './end-hashes.ts'
import { comparisonEntry, type Entry, encodeEntry, type Outcome, unpack } from './formats.ts'
import { HashRounds } from './hash-rounds.ts'
import { initialFieldsOf } from './initial-fields.ts'
import { MachineFile } from './machine-file.ts'
import { DivergedError } from './on-divergence.ts'
import { largeResultBytes } from './outcomes.ts'
import { Rollout } from './rollout.ts'
import type { MachineObserver, RunningMachine } from './running-machine.ts'
import { StateSender } from './state-sender.ts'
import { VersionSwitch } from './version-switch.ts'

export interface CoordinatorOptions {
  readonly node: ClusterNode
  readonly channel: Channel
  readonly store: MachineStore<object>
  readonly directory: string
  readonly report: Report
  readonly onlyWarns: boolean
  readonly timeoutMs: number
  /** Adds the cause to an error, if the replica has failed. */
  withFailure(error: Error): Promise<Error>
}

const tickMs = 100
const briefWaitMs = 50
/** While calls wait for the first comparison. */
const startTickMs = 10
/** A warning that still holds is repeated this often. */
const repeatWarningMs = 600_000
/** A snapshot waits this long for the next regular comparison, since an extra one costs every replica a hash. */
const regularConfirmationMs = 10_000
/** If nobody has agreed or disagreed by then, the snapshot is taken anyway, so that the log does not grow for good. */
const maxConfirmationMs = 30_000

/** Runs the background work for a replica's machine: comparisons and migrations. Calls wait here until they may go on. */
export class MachineCoordinator implements StoreCoordinator {
  readonly machine: RunningMachine
  readonly deferred: DeferredEntries
  readonly clock: ClusterClock
  readonly rollout: Rollout
  readonly rounds: HashRounds
  readonly detector: DivergenceDetector
  readonly sender: StateSender
  readonly endHashes: EndHashes
  /**
   * Emits `change` whenever the node has committed something, or deferred entries have run. It emits `change` and `tick`
   * at each tick, and `hash` at each hash request.
   */
  readonly changes = new EventEmitter().setMaxListeners(0)
  readonly #options: CoordinatorOptions
  readonly #versionSwitch: VersionSwitch
  #isSwitching = false
  readonly #stopped = new AbortController()
  readonly #warnedMs = new Map<string, number>()

  constructor(options: CoordinatorOptions) {
    this.#options = options
    const { node, store, directory, onlyWarns } = options
    this.machine = store.machine
    this.deferred = store.deferred
    const parts = {
      node,
      machine: this.machine,
      file: new MachineFile(directory),
      report: this.report,
      commit: (entry: Entry, what: string) => this.#commit(entry, what),
      requestHash: (what: string) => this.#requestHash(what),
      briefWaitFor: (commandNumber: number) => this.#briefWaitFor(commandNumber),
    }
    parts.file.initialFields ??= initialFieldsOf(this.machine.versions)
    this.clock = new ClusterClock(parts)
    this.rollout = new Rollout(parts)
    this.#versionSwitch = new VersionSwitch(parts, this.rollout, this.clock)
    this.rounds = new HashRounds(parts, this.rollout, onlyWarns)
    this.endHashes = new EndHashes(parts, this.rounds)
    this.detector = this.rounds.detector
    this.sender = new StateSender(parts)
    store.coordinator = this
    this.machine.observer = this.#observer()
    this.#run().catch((error: Error) => this.fail(error))
    void this.#keepIntact(parts.file)
  }

  async #keepIntact(file: MachineFile): Promise<void> {
    const warn = (message: string) => this.report({ kind: 'storage', level: 'warning', message })
    if (file.damage !== undefined) {
      warn(
        `${file.damage}, and is being rewritten. It holds only hashes, so no data is lost, but this start cannot check its replay against them`,
      )
      file.save()
    }
    await scrubUntil(this.#stopped.signal, async () => {
      const damage = await file.scrub()
      if (damage !== undefined) warn(`${damage}, and is being rewritten: check the disk`)
      return 0
    })
  }

  #observer(): MachineObserver {
    const report = (level: 'info' | 'warning', message: string) =>
      this.report({ kind: 'machine', level, message })
    return {
      leaving: () => this.rounds.leaving(),
      transferBegan: (id) => this.sender.transferBegan(id),
      replaced: (commandsRun) => this.rounds.replaced(commandsRun),
      adopted: () => this.rounds.adopted(),
      foundReducer: (warning) => report('warning', warning),
      migrated: (to) => report('info', `the machine has changed to version ${to}`),
      returnedMuch: (name) =>
        report(
          'warning',
          `the command '${name}' has returned more than ${largeResultBytes / 1_000} kB, which every replica must encode. Return only what its caller needs. Note that map.set() returns the whole Map`,
        ),
    }
  }

  hashRequested(): void {
    this.rounds.hashRequested()
    this.changes.emit('hash')
  }

  resultsSettled(): void {
    for (const session of (this.#options.node.host.node as Raft).sessions.values())
      if (session.result instanceof PendingResult)
        session.result = session.result.result as Uint8Array
  }

  deferredEntriesRan(): void {
    this.changes.emit('change')
    this.#options.node.host.saveIfDue()
  }

  fail(error: Error): void {
    this.#options.node.host.fail(error)
  }

  connectionChanged(peer: NodeId): void {
    this.rollout.connectionChanged(peer)
    this.clock.connectionChanged()
  }

  get maySnapshot(): boolean {
    return this.detector.objection === undefined
  }

  get isStateWrong(): boolean {
    return this.detector.agreement === 'differs' || this.detector.contradictedAt > 0
  }

  get isStopped(): boolean {
    return this.#stopped.signal.aborted
  }

  /** Whether a peer could still answer. A replica that is closing does not wait for a peer to connect. */
  get mayHearFromPeers(): boolean {
    const { host, transport } = this.#options.node
    return host.isRunning && !(this.isStopped && transport.connected().length === 0)
  }

  get onlyWarns(): boolean {
    return this.#options.onlyWarns
  }

  get timeoutMs(): number {
    return this.#options.timeoutMs
  }

  readonly report: Report = (event) => {
    const nowMs = performance.now()
    if (nowMs < (this.#warnedMs.get(event.message) ?? Number.NEGATIVE_INFINITY) + repeatWarningMs)
      return
    if (this.#warnedMs.size > 100) this.#warnedMs.clear()
    if (event.level === 'warning') this.#warnedMs.set(event.message, nowMs)
    this.#options.report(event)
  }

  /** Resolves once the replica may answer; undefined if it may now. @throws RefusedError */
  permission(what: string): Promise<void> | undefined {
    return this.detector.objection === undefined ? undefined : this.#awaitPermission(what)
  }

  async #awaitPermission(what: string): Promise<void> {
    const { detector } = this
    const deadlineMs = performance.now() + this.timeoutMs
    const isDisputed = () => detector.agreement === 'no majority'
    await this.until(() => detector.objection === undefined || isDisputed(), deadlineMs)
    if (detector.objection === undefined) return
    const hasLeader = this.#options.node.host.status.leader !== undefined
    throw await this.refusal(what, hasLeader || isDisputed() ? detector.objection : 'no leader')
  }

  /**
   * Like `permission`, but it first waits for the entries that are deferred now, since the caller may have seen a key or
   * a lock that has overtaken them. A replica that closes still runs them.
   */
  catchUpLocally(what: string): Promise<void> | undefined {
    const { latest } = this.deferred
    return latest ? this.#awaitDeferred(latest, what) : this.permission(what)
  }

  async #awaitDeferred(latest: PendingResult, what: string): Promise<void> {
    // `until` could miss the deadline, because a tick may wait for the same walk.
    const settled = latest.settled(performance.now() + this.timeoutMs).catch(() => {})
    // An entry that fails is never settled.
    await Promise.race([settled, this.deferred.finished()])
    if (latest.result === undefined)
      throw await this.refusal(
        what,
        'earlier commands still wait while the state is saved, hashed or migrated. Raise timeoutMs, or keep the state smaller',
      )
    await this.permission(what)
  }

  /** @returns false if the deadline passes first, or the replica closes */
  async until(holds: () => boolean, deadlineMs: number, event = 'change'): Promise<boolean> {
    while (!holds()) {
      if (this.isStopped || performance.now() > deadlineMs) return false
      await once(this.changes, event)
    }
    return true
  }

  async #briefWaitFor(commandNumber: number): Promise<void> {
    const hasRun = () => this.machine.commandsRun >= commandNumber
    // `until` could miss the deadline, because a tick may wait for a leader.
    if (!hasRun())
      await Promise.race([this.until(hasRun, performance.now() + briefWaitMs), sleep(briefWaitMs)])
  }

  refusal(what: string, reason: string): Promise<Error> {
    const cause = this.isStopped ? replicaClosed : reason
    return this.withFailure(new RefusedError(`'${what}' was not done: ${cause}`))
  }

  withFailure(error: Error): Promise<Error> {
    return this.#options.withFailure(error)
  }

  /**
   * A replica that has just diverged does not know it yet. If it saved its state, a rollback could not repair it. If it
   * sent that snapshot to a peer, the two would outvote a healthy replica.
   */
  async confirmState(urgency: 'now' | 'soon', signal?: AbortSignal): Promise<boolean> {
    const { detector, rounds } = this
    if (this.onlyWarns) return true
    signal?.addEventListener('abort', () => this.#wakeAll())
    const { commandsRun } = this.machine
    const startMs = performance.now()
    const isAgreed = () => detector.agreedAt >= commandsRun
    const isKnown = () =>
      isAgreed() || detector.agreement === 'no majority' || signal?.aborted === true
    const regularEndMs = startMs + (urgency === 'now' ? 0 : regularConfirmationMs)
    if (await this.until(isKnown, regularEndMs, 'tick')) return isAgreed()
    rounds.urgentWaiters += 1
    const isDecided = await this.until(isKnown, startMs + maxConfirmationMs, 'tick')
    rounds.urgentWaiters -= 1
    if (isDecided) return isAgreed()
    return !this.isStopped && detector.objection === undefined && !rounds.hasUnvouchedChanges
  }

  /** Goes on with the comparisons, without waiting for the next tick. */
  async compare(): Promise<void> {
    await this.rounds.advance().catch((error: Error) => {
      if (this.#isFatal(error)) this.fail(error)
    })
  }

  #isFatal(error: unknown): boolean {
    return error instanceof DivergedError || !(isOutage(error) || this.isStopped)
  }

  /** Resolves once the backup from before a switch is on disk, if one is being written. */
  async backupsFinished(): Promise<void> {
    await this.#options.store.switchBackups?.finished()
  }

  stop(): void {
    this.#stopped.abort()
    this.#wakeAll()
  }

  #wakeAll(): void {
    this.changes.emit('change')
    this.changes.emit('tick')
  }

  async #commit(entry: Entry, what: string): Promise<unknown> {
    const request = encodeEntry(entry)
    const call = { method: runMethod, request, effect: 'write', what } as const
    const outcome = unpack(await this.#options.channel.call(call)) as Outcome
    return this.machine.outcomes.resultOf(outcome)
  }

  async #requestHash(what: string): Promise<void> {
    const request = Uint8Array.of(comparisonEntry)
    // The entry changes nothing, so it needs no session.
    await this.#options.channel.call({ method: runMethod, request, effect: 'read', what })
  }

  async #run(): Promise<void> {
    const { detector } = this
    while (!this.isStopped) {
      try {
        await this.#tick()
      } catch (error) {
        if (this.#isFatal(error)) throw error
      }
      this.#wakeAll()
      const isStarting = detector.objection !== undefined && detector.agreement === 'unchecked'
      await sleep(isStarting ? startTickMs : tickMs, undefined, {
        signal: this.#stopped.signal,
      }).catch(() => {})
    }
  }

  async #tick(): Promise<void> {
    const { machine, rollout } = this
    void rollout.refresh()
    void this.clock.sampleIfDue()
    if (machine.commandsRun === 0) await rollout.answers
    machine.assumeFirst(rollout.runningVersion)
    await this.rounds.advance()
    await this.sender.cancelIfAbandoned()
    // Comparisons go on meanwhile, since a peer may be slow to answer.
    if (this.detector.objection === undefined && !this.#isSwitching) void this.#switch()
  }

  async #switch(): Promise<void> {
    this.#isSwitching = true
    try {
      await this.#versionSwitch.switchIfPossible()
    } catch (error) {
      if (this.#isFatal(error)) this.fail(error as Error)
    }
    this.#isSwitching = false
  }
}
