import type { StateSummary } from '../values/hash.ts'
import { AnswerRecord } from './answer-record.ts'
import { DivergenceDetector, type RoundVerdict } from './divergence-detector.ts'
import { HashExchange } from './hash-exchange.ts'
import {
  comparisonIntervalMs,
  idleIntervalMs,
  isOutcomeCheckDue,
  maxPeerWaitMs,
  minIntervalMs,
  vouchingIntervalMs,
} from './hash-pacing.ts'
import type { MachineParts } from './machine-parts.ts'
import { DivergedError } from './on-divergence.ts'
import { OutcomeExchange } from './outcome-exchange.ts'
import type { Rollout } from './rollout.ts'
import { type StateHash, StateHashes } from './state-hashes.ts'
import { shapeWarnings } from './state-shape.ts'
import { notANumberWarnings, warnAboutState } from './state-warnings.ts'
import type { Version } from './versions.ts'

interface FinishedRound {
  readonly hash: StateHash
  readonly verdict: RoundVerdict
  readonly endedMs: number
}

const maxNotANumberWarnings = 5

/**
 * Compares this replica's state with the states of its peers. A comparison has three steps:
 *
 * 1. A replica, usually the leader, appends a hash request to the log. `hash-pacing.ts` says how often.
 * 2. Each replica hashes its state when it applies that entry, so all hashes describe the same point of the log.
 * 3. Each replica runs a round: `HashExchange` collects the peers' hashes, and `DivergenceDetector` judges them. The
 *    round is repeated until it is settled, or there is a newer hash.
 *
 * While a restarted replica replays its log, it also hashes the states whose hashes it saved before the restart. The
 * detector then sees whether the replay has rewritten history.
 */
export class HashRounds {
  readonly detector: DivergenceDetector
  readonly hashes: StateHashes
  readonly outcomes: OutcomeExchange
  readonly answerRecord: AnswerRecord
  /** The number of snapshots and backups that cannot wait for the next regular comparison. */
  urgentWaiters = 0
  /** The number of reads and results that wait for a peer to vouch for the state. */
  waitingAnswers = 0
  readonly #parts: MachineParts
  readonly #exchange: HashExchange
  #phase: 'catching up' | 'first comparison' | 'running' = 'catching up'
  #advancing: Promise<void> | undefined
  #lastRound: FinishedRound | undefined
  #lastOutcomeCheckMs = 0
  /** The version with which the state's fields were compared; undefined if the state has been replaced since. */
  #shapeCheckedFor: Version | undefined
  readonly #fieldsWithNotANumber = new Set<string>()
  /** The hashes of replayed states that the detector has not seen yet. The key is the number of commands run. */
  readonly #replayHashes = new Map<number, StateHash>()

  constructor(parts: MachineParts, rollout: Rollout, onlyWarns: boolean) {
    this.#parts = parts
    const { machine, file, report } = parts
    this.hashes = new StateHashes(machine)
    this.answerRecord = new AnswerRecord(parts)
    this.detector = new DivergenceDetector({
      saved: file.savedHashes,
      mayHaveAnswered: (fingerprints) => this.answerRecord.mayHaveAnswered(fingerprints),
      onlyWarns,
      report,
      save: (hashes) => file.saveHashes(hashes),
      describe: (from, to) => machine.history.describe(from, to),
    })
    const { hashes, detector } = this
    // The replay begins with this replica's snapshot, so it cannot reach any earlier state.
    detector.forgetBefore(machine.commandsRun)
    this.outcomes = new OutcomeExchange(parts, detector)
    const checkReplay = () => this.#checkReplay()
    this.#exchange = new HashExchange({ ...parts, hashes, detector, rollout, checkReplay })
  }

  /** Whether changed code has gone into the current state, and nothing has vouched for the result. */
  get hasUnvouchedChanges(): boolean {
    return this.#parts.machine.changes.lastRunAt > this.detector.vouchedAt
  }

  /** Called before the machine leaves its current state. Hashes that state if there is a saved hash to check it against. */
  leaving(): void {
    const { commandsRun } = this.#parts.machine
    if (this.detector.expects(commandsRun) && !this.#replayHashes.has(commandsRun))
      this.#replayHashes.set(commandsRun, this.hashes.current ?? this.hashes.take())
  }

  /** Called when the replica applies a hash request. */
  hashRequested(): void {
    // Calls wait for the first comparison, so its request must not be skipped.
    if (this.#phase === 'first comparison') this.hashes.take()
    else this.hashes.takeUnlessBusy()
  }

  /** Called when a snapshot has replaced the state. */
  adopted(): void {
    this.detector.forgetBefore(this.#parts.machine.commandsRun)
    this.#shapeCheckedFor = undefined
  }

  /** Called when `keepThisState()` has replaced the state of all replicas, as the command with this number. */
  replaced(commandsRun: number): void {
    this.detector.replaced(commandsRun)
    this.#shapeCheckedFor = undefined
    // A replica that is starting may only be replaying that command, and still needs its first comparison.
    if (this.#phase === 'running' && this.#lastRound) this.detector.endDispute()
  }

  /**
   * Requests a hash and runs a round, if either is due. The coordinator calls this at each tick, and more often while
   * answers wait.
   * @throws DivergedError, or the error of a hash request that could not be committed
   */
  advance(): Promise<void> {
    this.#advancing ??= this.#advance().finally(() => {
      this.#advancing = undefined
    })
    return this.#advancing
  }

  async #advance(): Promise<void> {
    const { node, requestHash } = this.#parts
    const { hashes } = this
    if (node.host.status.leader === undefined) return
    if (this.#phase !== 'running') await this.#takeFirstHash()
    else if (await this.#isComparisonDue()) await requestHash('compare')
    else if (hashes.pace.sinceMs > idleIntervalMs(hashes.pace.costMs))
      await this.hasChangedByItself()
    const hash = hashes.latest as StateHash
    if (this.#needsRound(hash)) await this.#runRound(hash)
  }

  /**
   * Checks whether the program has changed the state outside a command, through a reference that it kept, and warns if
   * so. Such a change can be detected only if no command has run since the latest hash.
   */
  async hasChangedByItself(): Promise<boolean> {
    const before = this.hashes.current ?? (this.hashes.hasOffer ? this.hashes.take() : undefined)
    if (before === undefined) return false
    const after = this.hashes.take()
    if ((await before.reader.result()).hash === (await after.reader.result()).hash) {
      // The last verdict also holds for the new hash, which therefore needs no round of its own.
      if (this.#lastRound?.hash === before) this.#lastRound = { ...this.#lastRound, hash: after }
      return false
    }
    this.#parts.report({
      kind: 'divergence',
      level: 'warning',
      message:
        'the state has changed outside a command. Do not keep a reference to a part of it, and do not use timers or promises in a command',
    })
    return true
  }

  async #takeFirstHash(): Promise<void> {
    const { requestHash } = this.#parts
    await this.answerRecord.starting()
    // The first request only waits until this replica has caught up. The hashes that it takes meanwhile are too old to
    // compare, so a second request follows.
    await requestHash('compare')
    this.#phase = 'first comparison'
    const outdated = this.hashes.latest
    await requestHash('compare')
    this.#phase = 'running'
    // If a snapshot from the leader covered the second request, this replica has never applied it.
    if (this.hashes.latest === outdated && !this.hashes.current) this.hashes.take()
  }

  async #isComparisonDue(): Promise<boolean> {
    const { machine, node } = this.#parts
    const { latest, current, pace } = this.hashes
    const isServing = this.detector.objection === undefined
    const hasNewState = current === undefined
    // After a migration, a snapshot must replace the old version's log entries. A replica starts a snapshot only when it
    // applies an entry while it is serving. If it migrated before it began to serve, a hash request provides that entry.
    const needsEntryForSnapshot = machine.isLogOutdated && isServing
    if (!(hasNewState || needsEntryForSnapshot)) return false

    if (this.waitingAnswers > 0) return pace.sinceMs > vouchingIntervalMs(pace.costMs)
    const urgency = isServing && this.urgentWaiters === 0 ? 'regular' : 'urgent'
    const intervalMs = comparisonIntervalMs(pace.costMs, urgency, node.host.status.isLeader)
    if (pace.sinceMs > intervalMs) return true

    // A large state is seldom hashed. In between, replicas compare the outcomes of their commands, which is cheap. If
    // those differ, the states are compared at once.
    const nowMs = performance.now()
    if (!isOutcomeCheckDue(nowMs - this.#lastOutcomeCheckMs, intervalMs)) return false
    this.#lastOutcomeCheckMs = nowMs
    const from = Math.max(latest?.commandsRun ?? 0, machine.history.start)
    return await this.outcomes.differ({ from, to: machine.commandsRun })
  }

  #needsRound(hash: StateHash): boolean {
    if (hash !== this.#lastRound?.hash) return true
    const { verdict, endedMs } = this.#lastRound
    if (verdict === 'waiting') return true
    // An outage can leave a round without a majority. The round is repeated, since an idle cluster brings no new hash.
    return verdict === 'open' && performance.now() > endedMs + minIntervalMs
  }

  async #runRound(hash: StateHash): Promise<void> {
    const { detector } = this
    const summary = await hash.reader.result()
    await this.#checkReplay()
    const round = await this.#exchange.collect(hash, summary)
    const endedMs = performance.now()
    const verdict = detector.judge(round, endedMs, maxPeerWaitMs(hash.reader.costMs))
    this.#lastRound = { hash, verdict, endedMs }
    if (verdict === 'stop') throw new DivergedError(detector.objection)
    if (verdict === 'settled' && detector.agreedAt >= hash.commandsRun)
      this.answerRecord.compared(this.hasUnvouchedChanges)
    warnAboutState(summary, this.#parts.report)
    this.#warnOfMistakes(summary, hash.version)
  }

  /** A machine that works may cause these warnings too, so they are not repeated at each round. */
  #warnOfMistakes(summary: StateSummary, hashed: Version): void {
    const { machine, report } = this.#parts
    const { state, version } = machine
    const messages = this.#shapeCheckedFor === version ? [] : shapeWarnings(state, version)
    this.#shapeCheckedFor = version
    const known = this.#fieldsWithNotANumber
    for (const [field, message] of notANumberWarnings(summary, hashed)) {
      if (known.has(field) || known.size >= maxNotANumberWarnings) continue
      known.add(field)
      messages.push(message)
    }
    for (const message of messages) report({ kind: 'machine', level: 'warning', message })
  }

  /** Gives the detector the hashes of the replay so far. */
  async #checkReplay(): Promise<void> {
    // The replay may have ended in a state that has a saved hash.
    this.leaving()
    for (const [commandsRun, { reader }] of this.#replayHashes) {
      this.detector.replayed(commandsRun, await reader.result())
      this.#replayHashes.delete(commandsRun)
    }
  }
}
