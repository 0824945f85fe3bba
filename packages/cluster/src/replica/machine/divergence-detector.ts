import { maxOf } from '@quorate/primitives/long-lists'
import type { Report } from '../events.ts'
import type { StateSummary } from '../values/hash.ts'
import { type ChangedCode, type CodeReport, describeChanges } from './fingerprints.ts'
import {
  type HashRound,
  type HashVote,
  isComparable,
  isSameState,
  type SavedHash,
  type Tally,
  tallyOf,
} from './votes.ts'

// Decides whether a replica may answer. Like a protocol, it has no I/O and no clock: `HashRounds` feeds it.
//
// Model: replicas crash and restart, possibly with another release, and do not lie. All hash their state after the
// same entries of the log. A replica goes on if a majority of the voters has its state, and stops if a majority has
// another one. If some differ and no majority agrees, it refuses calls until an operator picks a state.
//
// A majority alone is not enough, since all replicas may restart with a changed command and agree on a history that
// never happened. So each one saves its latest hashes, and its replay must pass through them. After the last of those
// hashes, a state that changed code has made counts only if a peer vouches for it: see `fingerprints.ts`.

export type AgreementStatus = 'agreed' | 'unchecked' | 'no majority' | 'differs'

export type RoundVerdict =
  /** A majority has answered. */
  | 'settled'
  /** A peer is about to have the hash. */
  | 'waiting'
  /** No majority has answered alike, so the same hash needs another round later. */
  | 'open'
  /** A majority has another state. */
  | 'stop'

export interface DetectorOptions {
  /** What this replica saved before it started. */
  readonly saved: readonly SavedHash[]
  readonly onlyWarns: boolean
  readonly report: Report
  save(hashes: readonly SavedHash[]): void
  /** See `CodeReport`. */
  mayHaveAnswered(fingerprints: readonly number[]): boolean
  /** The commands after `from` and up to `to`, in words. */
  describe(from: number, to: number): string
}

/** Votes and agreements are kept this long, since they arrive in any order. */
const keptRounds = 64
/** The release that ran the commands may be an earlier one or, after a rollback, a later one. */
const startOriginal =
  'start the release that ran these commands first, and make any change in a new version of the machine'
const goBack = `If a command, a function that it calls, or the initial state has changed, ${startOriginal}`

/** Compares this replica's state with those of its peers, and with its own past. */
export class DivergenceDetector {
  agreement: AgreementStatus = 'unchecked'
  /** Why the replica must not answer now; undefined if it may. */
  objection: string | undefined = 'this replica has not caught up since it started'
  /** The latest agreement of a majority that this state has passed through. */
  agreedAt = 0
  /** Up to here, this state is more than a replay: the replica had it before its restart, or saw it come about. */
  witnessedAt = 0
  /** Up to here, this state is the one that the logged code gives, even if this replica has another text of that code. */
  vouchedAt = 0
  /** Whether every member has been asked, and none vouches for the replay. Waiting would not help. */
  isReplayRefused = false
  #hasServed = false
  #firstRoundAt: number | undefined
  /** Rounds before this point are void, since the state was replaced there. */
  #replacedAt = 0
  #saved: readonly SavedHash[]
  /** The saved hashes that the replay has not reached yet. */
  #expected: readonly SavedHash[]
  /** The saved hashes at which the replay had another state. */
  #contradicted: readonly SavedHash[] = []
  #incompleteSinceMs: number | undefined
  readonly #agreements = new Map<number, Pick<HashRound, 'own' | 'version'>>()
  #unreviewedVotes: readonly HashVote[] = []
  /** The peers that were reported to differ, and have not agreed since. */
  readonly #differing = new Set<string>()
  readonly #options: DetectorOptions

  constructor(options: DetectorOptions) {
    this.#options = options
    this.#saved = options.saved
    this.#expected = options.saved
  }

  /** Where the replay has contradicted this replica's past, or 0. */
  get contradictedAt(): number {
    return this.#contradicted.at(-1)?.commandsRun ?? 0
  }

  /** The commands up to here need no further comparison. */
  get comparedAt(): number {
    return Math.max(this.agreedAt, this.#replacedAt)
  }

  /** Whether `replayed` needs the hash of the state after this many commands. */
  expects(commandsRun: number): boolean {
    return this.#expected.length > 0 && this.#expected.some(isAt(commandsRun))
  }

  replayed(commandsRun: number, { hash }: StateSummary): void {
    for (const saved of this.#expected.filter(isAt(commandsRun))) {
      this.#expected = this.#expected.filter((other) => other !== saved)
      if (saved.hash !== hash) this.#contradicted = [...this.#contradicted, saved]
      else {
        this.#witness(commandsRun, saved.kind === 'agreed')
        this.vouchedAt = Math.max(this.vouchedAt, commandsRun)
      }
    }
  }

  /** What this replica tells its peers about a state with these changes. */
  reportOn(changes: readonly ChangedCode[]): CodeReport {
    const unvouched = this.#unvouched(changes).map(({ fingerprint }) => fingerprint)
    return { unvouched, mayHaveAnswered: this.#options.mayHaveAnswered(unvouched) }
  }

  describeUnvouched(changes: readonly ChangedCode[]): string {
    const unvouched = this.#unvouched(changes)
    const lastRunAt = maxOf(
      unvouched.map((one) => one.lastRunAt),
      0,
    )
    return `${describeChanges(unvouched)}, and no saved hash or peer vouches for this replica's state after ${this.#options.describe(this.vouchedAt, lastRunAt)}`
  }

  /** The state after this many commands has come from a snapshot or from a peer, so earlier hashes say nothing about it. */
  forgetBefore(commandsRun: number): void {
    // A later hash describes what followed, and a replay must still pass through it.
    const isLater = (saved: SavedHash) => saved.commandsRun >= commandsRun
    this.#saved = this.#saved.filter(isLater)
    this.#expected = this.#expected.filter(isLater)
    this.#contradicted = this.#contradicted.filter(isLater)
  }

  /** The command with this number has given all replicas one state. */
  replaced(commandsRun: number): void {
    this.forgetBefore(commandsRun)
    this.#replacedAt = commandsRun
    this.#witness(commandsRun, false)
  }

  endDispute(): void {
    this.#conclude('unchecked')
  }

  /** Whether further votes could not change the verdict. */
  isDecided(round: HashRound): boolean {
    const tally = this.#tally(round)
    return tally.hasMajority || tally.isOutvoted
  }

  /** Makes calls wait from the first vote that differs, since the peer that would decide may be cut off for long. */
  undecided(round: HashRound): void {
    if (this.#options.onlyWarns || round.commandsRun < this.#replacedAt) return
    const { dissenting, doubting } = this.#tally(round)
    if (dissenting.length + doubting.length > 0)
      this.objection ??= 'the replicas are comparing their states'
  }

  /**
   * @param maxWaitMs how long a peer that is behind gets to catch up
   */
  judge(round: HashRound, nowMs: number, maxWaitMs: number): RoundVerdict {
    if (round.commandsRun < this.#replacedAt) return 'settled'
    this.#firstRoundAt ??= round.commandsRun
    const tally = this.#tally(round)
    const { hasMajority, isOutvoted, isVouched, dissenting, different, doubting } = tally
    if (isOutvoted) return this.#differ(round, different)
    if (hasMajority || (isVouched && dissenting.length === 0))
      this.vouchedAt = Math.max(this.vouchedAt, round.commandsRun)
    if (hasMajority) return this.#agree(round)
    this.#incompleteSinceMs ??= nowMs
    if (round.isIncomplete && nowMs < this.#incompleteSinceMs + maxWaitMs) {
      this.undecided(round)
      return 'waiting'
    }
    const isReplaySound = isVouched && this.contradictedAt === 0 && doubting.length === 0
    if (isReplaySound && round.commandsRun > this.#firstRoundAt)
      this.#witness(round.commandsRun, false)
    // Without this, replicas that restart with a corrected command would agree on a state that none of them ever had.
    if (isReplaySound) this.#save(round.commandsRun, round.own, 'own')
    if (!isReplaySound || dissenting.length > 0) this.#dispute(this.#causeOfDispute(round, tally))
    // A dispute does not end because the other side is down.
    else if (this.agreement !== 'no majority') this.#conclude('unchecked')
    this.isReplayRefused = !(isVouched || this.#hasServed) && round.votes.length === round.peers
    return 'open'
  }

  /** Takes any vote, also a late one or a learner's, to report the peers that differ from a majority. */
  hear(vote: HashVote): void {
    this.#unreviewedVotes = [...this.#unreviewedVotes.slice(1 - keptRounds), vote]
    this.#reviewVotes()
  }

  /** Whether the latest state is worth saving, so that the next start also checks its replay of the last commands. */
  get isUndisputed(): boolean {
    return this.objection === undefined && ['agreed', 'unchecked'].includes(this.agreement)
  }

  hasSaved(commandsRun: number): boolean {
    return this.#saved.some(isAt(commandsRun))
  }

  saveOwn(commandsRun: number, own: StateSummary): void {
    this.#save(commandsRun, own, 'own')
  }

  #unvouched(changes: readonly ChangedCode[]): ChangedCode[] {
    return changes.filter(({ lastRunAt }) => lastRunAt > this.vouchedAt)
  }

  #tally(round: HashRound): Tally {
    return tallyOf(round, {
      contradicted: this.#contradicted,
      witnessedAt: this.witnessedAt,
      report: this.reportOn(round.changes),
    })
  }

  #agree({ commandsRun, version, own }: HashRound): 'settled' {
    if (this.agreement === 'no majority' || this.agreement === 'differs')
      this.#options.report({
        kind: 'divergence',
        level: 'info',
        message: 'this replica agrees with a majority again',
      })
    this.#agreements.set(commandsRun, { own, version })
    for (const old of [...this.#agreements.keys()].slice(0, -keptRounds))
      this.#agreements.delete(old)
    this.#reviewVotes()
    this.#witness(commandsRun, true)
    this.#contradicted = []
    this.#save(commandsRun, own, 'agreed')
    // What is not plain data was left out of the hash.
    this.#conclude(own.notPlain === undefined ? 'agreed' : 'unchecked')
    return 'settled'
  }

  #differ(round: HashRound, different: readonly HashVote[]): 'settled' | 'stop' {
    const remedy =
      round.commandsRun === 0
        ? 'Give all replicas the same initial state, and set what differs between hosts with a command'
        : `${goBack}. Otherwise call keepThisState() on ${different[0]?.member}, and start this replica again`
    const message = `${this.#difference(round, different)}${this.#changesIn(round)}. ${remedy}`
    if (!this.#options.onlyWarns) {
      this.#conclude('differs', message)
      return 'stop'
    }
    if (this.agreement !== 'differs') this.#warn(message)
    this.#conclude('differs')
    return 'settled'
  }

  #dispute(cause: string): void {
    const message = `${cause}. Otherwise call keepThisState() on the replica whose state is right, before you restart it. That call discards every other state for good`
    if (this.agreement !== 'no majority') this.#warn(message)
    this.#conclude('no majority', this.#options.onlyWarns ? undefined : message)
  }

  #causeOfDispute(
    round: HashRound,
    { isVouched, dissenting, doubting: [doubting] }: Tally,
  ): string {
    if (this.contradictedAt > 0)
      return `this replica's replay of ${this.#options.describe(0, this.contradictedAt)} gives another state than before it started${this.#changesIn(round)}. ${goBack}`
    if (doubting)
      return `this replica's replay gives the same state as that of ${doubting.member}, which had another state before it started${this.#changesIn(round)}. ${goBack}`
    const startOthers = 'Start any replica that is down, with its old release'
    if (!isVouched) {
      const others = round.votes.length < round.peers ? `${startOthers}. ` : ''
      return `${this.describeUnvouched(round.changes)}. ${others}To keep the acknowledged data, start the release that ran these commands first. You can deploy a harmless edit once it has run and stopped cleanly, and any other edit as a new version of the machine`
    }
    const changed = dissenting.find(({ unvouched }) => unvouched.length > 0)
    if (changed)
      return `${this.#difference(round, dissenting)}, and ${changed.member} has another text of a command. Give it this replica's release`
    return `${this.#difference(round, dissenting)}, and no majority agrees. ${startOthers}`
  }

  #changesIn({ changes }: HashRound): string {
    const unvouched = this.#unvouched(changes)
    return unvouched.length === 0 ? '' : `, and ${describeChanges(unvouched)}`
  }

  #difference({ commandsRun, own }: HashRound, different: readonly HashVote[]): string {
    const members = different.map(({ member }) => member).join(' and ')
    const detail = own.notPlain === undefined ? '' : ` (here, ${own.notPlain})`
    return `this replica's state differs from that of ${members} ${this.#when(commandsRun)}${detail}`
  }

  #when(commandsRun: number): string {
    if (commandsRun === 0) return 'before the first command'
    const earlier = [...this.#agreements.keys(), this.comparedAt].filter((at) => at < commandsRun)
    return `after ${this.#options.describe(maxOf(earlier, 0), commandsRun)}`
  }

  #reviewVotes(): void {
    this.#unreviewedVotes = this.#unreviewedVotes.filter((vote) => {
      const agreed = this.#agreements.get(vote.commandsRun)
      if (!(agreed && isComparable(vote.commandsRun, vote.version, agreed.version))) return true
      if (vote.commandsRun >= this.#replacedAt) this.#review(vote, agreed.own)
      return false
    })
  }

  #review(vote: HashVote, agreed: StateSummary): void {
    const { member, commandsRun, keyOrder } = vote
    if (!isSameState(agreed, vote)) {
      if (this.#differing.has(member)) return
      this.#differing.add(member)
      this.#warn(
        `the state of ${member} differs from that of the majority ${this.#when(commandsRun)}. If its release has other code, give it the release of the majority. Otherwise call keepThisState() on a replica of the majority`,
      )
      return
    }
    this.#differing.delete(member)
    if (keyOrder !== agreed.keyOrder)
      this.#warn(
        `${member} has the same state, but some object has its properties in another order there. If a reader or a command depends on that order, use a Map, and call keepThisState() on the replica whose order is right`,
      )
    else if (vote.hasOtherOutcomes && agreed.notPlain === undefined)
      this.#warn(
        `${member} has the same state, but other results ${this.#when(commandsRun)}. A result, too, may depend only on the state and the arguments`,
      )
  }

  /** Keeps the latest agreement, and the latest hash if that is a later one. */
  #save(commandsRun: number, { hash, notPlain }: StateSummary, kind: 'agreed' | 'own'): void {
    // Until a command has run, there is no history that a restart could rewrite.
    if (commandsRun === 0) return
    const isKnown = (saved: SavedHash) =>
      saved.commandsRun === commandsRun &&
      saved.hash === hash &&
      (saved.kind === kind || saved.kind === 'agreed')
    if (this.#saved.some(isKnown)) return
    const earlier = this.#saved.filter(
      (saved) => kind === 'own' && saved.kind === 'agreed' && saved.commandsRun <= commandsRun,
    )
    // The verdict of a round may come after the replica has saved a later state.
    const later = this.#saved.filter((saved) => this.#hasServed && saved.commandsRun > commandsRun)
    const added: SavedHash = { commandsRun, hash, kind, ...(notPlain && { isNotPlain: true }) }
    this.#saved = [...earlier, added, ...later]
    this.#options.save(this.#saved)
  }

  #witness(commandsRun: number, isAgreed: boolean): void {
    this.witnessedAt = Math.max(this.witnessedAt, commandsRun)
    if (isAgreed) this.agreedAt = Math.max(this.agreedAt, commandsRun)
  }

  #conclude(agreement: AgreementStatus, objection?: string): void {
    this.#incompleteSinceMs = undefined
    this.agreement = agreement
    this.objection = objection
    this.isReplayRefused = false
    this.#hasServed ||= objection === undefined
  }

  #warn(message: string): void {
    this.#options.report({ kind: 'divergence', level: 'warning', message })
  }
}

const isAt = (commandsRun: number) => (saved: SavedHash) => saved.commandsRun === commandsRun
