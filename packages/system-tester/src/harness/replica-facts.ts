import type { Micros } from '@quorate/protocol-api'
import { CommittedEntries, type LogEnd, whyMissing } from './committed-entries.ts'

// What the replicas of a log report about it, and the properties of Raft and Paxos that follow from those reports alone.

const replicasAgree = 'replicas agree at each index'
export const replicasKeepEntries = 'replicas keep the committed entries that they have stored'
const leadersHaveEntries = 'new leaders have the committed entries'
const indexesRise = 'a running replica’s indexes never go back'
const reportsAfterRestart = 'restarted replicas report what they have stored'

/** At this many indexes, a hash that has never changed is no hash of the state. */
const minIndexesForHash = 20

export type ReplicaFact =
  | { readonly kind: 'stored'; readonly index: bigint; readonly term: bigint }
  | {
      readonly kind: 'committed' | 'applied'
      readonly index: bigint
      readonly hash?: string | undefined
    }

export function parseReplicaFact(text: string): ReplicaFact | undefined {
  const [, kind, index = '', rest] =
    /^(stored|committed|applied) (\d+)(?: (\S+))?$/.exec(text) ?? []
  if (kind === 'applied' || (kind === 'committed' && rest === undefined))
    return { kind, index: BigInt(index), hash: rest }
  return kind === 'stored' && /^\d+$/.test(rest ?? '')
    ? { kind, index: BigInt(index), term: BigInt(rest as string) }
    : undefined
}

/** When a node reported a fact. */
export interface ReportTime {
  readonly nowMicros: Micros
  /** Facts of one node that are at most this far apart may describe a single change, in any order. */
  readonly sameChangeMicros: Micros
}

interface Replica {
  stored?: LogEnd | undefined
  /** The highest index that it has ever reported as stored. */
  furthestStored?: bigint | undefined
  /** The last entry that it has called committed while its log ended there, and when. */
  settled?: (LogEnd & { readonly atMicros: Micros }) | undefined
  /** Its log has had committed entries up to this index, so no leader may ever shorten it further. */
  mustKeep: bigint
  /** The last of those entries whose term is known. */
  keptEntry?: LogEnd | undefined
  /** These two are those of its current process. */
  committed?: bigint | undefined
  applied?: bigint | undefined
  hasRestarted?: boolean
}

/** The evidence for a property: how many reports could have violated it, and why they may prove nothing. */
export interface ReplicaEvidence {
  readonly name: string
  readonly reports: number
  readonly undecided?: string | undefined
  readonly needsOneSeed?: true
}

/** `why` follows the node's name. */
type Violation = { readonly property: string; readonly why: string }

export class ReplicaFacts {
  /** By property: how many reports could have violated it. It has only the properties whose facts were reported. */
  readonly #examined = new Map<string, number>()
  readonly #replicas = new Map<string, Replica>()
  readonly #hashes = new Map<bigint, { readonly hash: string; readonly node: string }>()
  /** By term: the index up to which the log of that term's leader is known to be committed. */
  readonly #committedIn = new Map<bigint, bigint>()
  readonly #entries = new CommittedEntries()
  readonly #reporters = new Set<string>()
  readonly #kinds = new Set<ReplicaFact['kind']>()
  readonly #highest = { stored: 0n, committed: 0n, applied: 0n }
  /** The last node that came back with entries to keep, and how many such restarts began with a report of `stored`. */
  #restarts: { readonly node: string; readonly reported: number } | undefined

  get evidence(): ReplicaEvidence[] {
    const doubts = new Map([
      [replicasAgree, this.#doubtOfHashes()],
      [replicasKeepEntries, this.#doubtOfStored()],
    ])
    const checked = [...this.#examined].map(([name, reports]) => {
      return { name, reports, undecided: doubts.get(name) }
    })
    if (!this.#restarts) return checked
    const { node, reported: reports } = this.#restarts
    const late = `after its restart, ${node} did not report "stored" before a peer could repair its log: report it before answering init`
    const undecided = reports > 0 ? undefined : late
    return [...checked, { name: reportsAfterRestart, reports, undecided, needsOneSeed: true }]
  }

  /** The most telling kind of fact that has been reported. */
  get measure(): ReplicaFact['kind'] | undefined {
    return (['applied', 'committed', 'stored'] as const).find((kind) => this.#kinds.has(kind))
  }

  /** How far a node has got by that measure. */
  indexOf(node: string): bigint {
    const { stored, committed, applied } = this.#of(node)
    const { measure } = this
    return (
      (measure === 'applied' ? applied : measure === 'committed' ? committed : stored?.index) ?? 0n
    )
  }

  /** How far the furthest node has got; undefined if none has reported an index. */
  get furthest(): bigint | undefined {
    return (
      this.measure && [...this.#replicas.keys()].map((node) => this.indexOf(node)).reduce(max, 0n)
    )
  }

  hasEverReported(node: string): boolean {
    return this.#reporters.has(node)
  }

  /** Whether a node's current process has reported an index by `measure`. */
  hasReported(node: string): boolean {
    return this.measure !== undefined && this.#of(node)[this.measure] !== undefined
  }

  /** How much of a node's stored log it has called committed or applied. */
  commitOf(node: string): bigint {
    const { stored, committed = 0n, applied = 0n } = this.#replicas.get(node) ?? {}
    return min(max(committed, applied), stored?.index ?? 0n)
  }

  /** Only then can a leader replace any of the node's entries. */
  endsInOldTerm(node: string): boolean {
    const stored = this.#replicas.get(node)?.stored
    return stored !== undefined && this.#entries.isOld(stored.term)
  }

  /** An entry that a node has called committed, although its log has one of an earlier term in that place. */
  conflictOf(node: string): LogEnd | undefined {
    const stored = this.#replicas.get(node)?.stored
    return stored && this.#entries.laterThan(stored.term, this.commitOf(node))
  }

  /** Undefined until its current process has reported `stored`, since a crash may have cut off its last report. */
  furthestStoredBy(node: string): bigint | undefined {
    const replica = this.#replicas.get(node)
    return replica?.stored && replica.furthestStored
  }

  noteLeader(node: string, term: bigint): Violation | undefined {
    const commit = this.#entries.before(term)
    const stored = this.#replicas.get(node)?.stored
    this.#entries.noteTerm(term)
    if (!commit || !stored) return undefined
    this.#count(leadersHaveEntries, true)
    const why = whyMissing(commit, stored)
    return why ? { property: leadersHaveEntries, why: `leads term ${term}, but ${why}` } : undefined
  }

  /** @param hasHeardPeer whether the node's current process has got a message from another */
  note(
    node: string,
    fact: ReplicaFact,
    hasHeardPeer = false,
    when: ReportTime = { nowMicros: 0, sameChangeMicros: 0 },
  ): Violation | undefined {
    const replica = this.#of(node)
    this.#kinds.add(fact.kind)
    this.#reporters.add(node)
    this.#highest[fact.kind] = max(this.#highest[fact.kind], fact.index)
    if (replica.hasRestarted && replica.stored === undefined && replica.mustKeep > 0n) {
      const isInTime = fact.kind === 'stored' && !hasHeardPeer
      this.#restarts = { node, reported: (this.#restarts?.reported ?? 0) + (isInTime ? 1 : 0) }
    }
    if (fact.kind === 'stored')
      return (
        this.#noteStored(replica, fact) ??
        this.#overwriteBy(replica, fact, when) ??
        wrongTermOf(replica, fact)
      )
    const { kind, index, hash } = fact
    const before = replica[kind]
    this.#count(indexesRise, before !== undefined)
    if (before !== undefined && index < before)
      return {
        property: indexesRise,
        why: `had ${kind} index ${before}, and then went back to ${index}`,
      }
    replica[kind] = index
    if (replica.stored) {
      const { term, index: end } = replica.stored
      this.#committedIn.set(term, max(this.#committedIn.get(term) ?? 0n, min(index, end)))
      this.#entries.noteCommit(node, min(index, end), replica.stored)
      if (index === end && index > (replica.settled?.index ?? 0n))
        replica.settled = { index, term, atMicros: when.nowMicros }
    }
    return hash === undefined ? undefined : this.#noteHash(node, index, hash)
  }

  /** What is committed later may be an entry that this node was rightly dropping when it crashed, so its duty is fixed now. */
  crashed(node: string): void {
    const replica = this.#of(node)
    const { furthestStored, settled } = replica
    const mustKeep = this.#dutyOf(replica)
    const keptEntry = this.#keptEntryOf(replica)
    this.#replicas.set(node, { mustKeep, keptEntry, furthestStored, settled, hasRestarted: true })
  }

  /** A node whose directory was emptied owes nothing. */
  forget(node: string): void {
    this.#replicas.set(node, { mustKeep: 0n, furthestStored: this.#of(node).furthestStored })
    this.#entries.clear()
  }

  #noteStored(replica: Replica, stored: LogEnd): Violation | undefined {
    const isFirstAfterRestart = replica.hasRestarted && replica.stored === undefined
    const mustKeep = this.#dutyOf(replica)
    const furthestStored = max(replica.furthestStored ?? 0n, stored.index)
    const keptEntry = this.#keptEntryOf(replica)
    Object.assign(replica, { stored, mustKeep, keptEntry, furthestStored })
    this.#entries.noteStored(stored)
    this.#count(replicasKeepEntries, mustKeep > 0n)
    if (stored.index >= mustKeep) return undefined
    const when = isFirstAfterRestart ? 'after its restart' : 'now'
    return {
      property: replicasKeepEntries,
      why: `had stored the committed entries up to index ${mustKeep}, but ${when} its log ends at ${stored.index}`,
    }
  }

  /** A follower truncates and appends in one step, so its log need not get shorter when it loses a committed entry. */
  #overwriteBy(replica: Replica, { index, term }: LogEnd, when: ReportTime): Violation | undefined {
    const { settled } = replica
    const property = replicasKeepEntries
    const what = `stored an entry of term ${term} at index ${index}`
    if (settled && (index === settled.index ? term !== settled.term : term < settled.term)) {
      const why = `${what}, but it had committed index ${settled.index} with term ${settled.term}`
      if (when.nowMicros - settled.atMicros > when.sameChangeMicros) return { property, why }
      // It has reported the commit first, and now the entry that was meant.
      replica.settled = undefined
    }
    const commit = this.#entries.before(term)
    if (!commit || index === 0n || index > commit.index) return undefined
    const why = `${what}, but ${commit.node} had committed index ${commit.index} before that term`
    return { property, why }
  }

  /** Two logs that end in the same term are prefixes of one leader's log: Raft's Log Matching. */
  #dutyOf({ stored, mustKeep }: Replica): bigint {
    return stored
      ? max(mustKeep, min(stored.index, this.#committedIn.get(stored.term) ?? 0n))
      : mustKeep
  }

  #keptEntryOf({ stored, keptEntry }: Replica): LogEnd | undefined {
    return (stored && this.#entries.lastIn(stored)) ?? keptEntry
  }

  #noteHash(node: string, index: bigint, hash: string): Violation | undefined {
    const first = this.#hashes.get(index)
    this.#count(replicasAgree, first !== undefined)
    if (first === undefined) this.#hashes.set(index, { hash, node })
    if (first === undefined || first.hash === hash) return undefined
    const other = first.node === node ? 'it had earlier' : `${first.node} has`
    return {
      property: replicasAgree,
      why: `applied index ${index} with the hash ${hash}, but ${other} reported ${first.hash}`,
    }
  }

  #doubtOfHashes(): string | undefined {
    const [hash, other] = new Set(Array.from(this.#hashes.values(), (one) => one.hash))
    return other === undefined && this.#hashes.size >= minIndexesForHash
      ? `the hash was ${hash} at all ${this.#hashes.size} indexes: report one that depends on the state`
      : undefined
  }

  /** Some node has stored each committed entry. In real time, the last reports may be missing. */
  #doubtOfStored(): string | undefined {
    const { stored, committed, applied } = this.#highest
    const needed = max(committed, applied)
    return 2n * stored + 2n < needed
      ? `index ${needed} is committed, but no node has stored more than ${stored}: the form is "stored INDEX TERM"`
      : undefined
  }

  #count(property: string, isEvidence: boolean): void {
    this.#examined.set(property, (this.#examined.get(property) ?? 0) + (isEvidence ? 1 : 0))
  }

  #of(node: string): Replica {
    const replica = this.#replicas.get(node) ?? { mustKeep: 0n }
    this.#replicas.set(node, replica)
    return replica
  }
}

/** Terms never fall along a log, so a log that is long enough can still show that it has lost an entry. */
function wrongTermOf({ keptEntry: kept }: Replica, { index, term }: LogEnd): Violation | undefined {
  if (!kept || (index === kept.index ? term === kept.term : term >= kept.term)) return undefined
  return {
    property: replicasKeepEntries,
    why: `had stored the committed entry ${kept.index} of term ${kept.term}, but now its log ends at index ${index} in term ${term}`,
  }
}

const min = (one: bigint, other: bigint) => (one < other ? one : other)
const max = (one: bigint, other: bigint) => (one > other ? one : other)
