import { dropFirst, type LogPosition, machine, type NodeId } from '@quorate/protocol-api'
import {
  Configuration,
  type Entry,
  RaftCommand,
  RaftMessage,
  RaftRecord,
  type Snapshot,
} from './raft.messages.ts'
import { raftParameters } from './raft.parameters.ts'
import { raftState } from './raft.state.ts'

/**
 * Raft's durable state: the log, the vote and the snapshot, and how much of the log has reached the disk
 * (dissertation, §3.5, §5.1, §10.2.1). The log also determines the configuration (§4.1).
 */
export abstract class RaftLog extends machine({
  state: raftState,
  message: RaftMessage,
  record: RaftRecord,
  command: RaftCommand,
  timers: ['election', 'heartbeat', 'quorum', 'transfer', 'reads', 'snapshot', 'apply', 'batch'],
  parameters: raftParameters,
}) {
  /** The only code that writes durable fields, both in normal operation and during WAL replay. */
  apply(record: RaftRecord): void {
    switch (record.kind) {
      case 'vote':
        this.currentTerm = record.term
        this.votedFor = record.votedFor
        break
      case 'append':
        this.applyAppend(record.index, record.entries)
        break
      case 'snapshot':
        this.applySnapshot(record.snapshot, record.discardedIndex)
        break
      case 'readEpoch':
        this.readEpoch = record.epoch
        break
    }
  }

  private applyAppend(index: number, entries: readonly Entry[]): void {
    if (index <= this.lastIndex) {
      this.log.length = index - this.discardedIndex - 1
      this.dropConfigurations((at) => at >= index)
    }
    for (let i = 0; i < entries.length; i += 1) {
      const entry = entries[i] as Entry
      this.log.push(entry)
      // A configuration is in force as soon as it is in the log, committed or not (§4.1).
      if (entry.content.kind === 'configuration') {
        this.configurations.push({
          index: index + i,
          configuration: entry.content.configuration,
        })
        this.adoptConfiguration()
      }
    }
  }

  private applySnapshot(snapshot: Snapshot, discardedIndex: number): void {
    if (snapshot.index >= this.discardedIndex && this.termAt(snapshot.index) === snapshot.term) {
      const discardedTerm = this.termAt(discardedIndex)
      // Not `splice`, which would build a list of all that it drops.
      this.log = this.log.slice(discardedIndex - this.discardedIndex)
      this.discardedIndex = discardedIndex
      this.discardedTerm = discardedTerm
      this.dropConfigurations((at) => at <= snapshot.index)
    } else {
      this.log = []
      this.discardedIndex = snapshot.index
      this.discardedTerm = snapshot.term
      this.configurations = []
    }
    this.configurations.unshift({ index: snapshot.index, configuration: snapshot.configuration })
    this.snapshot = snapshot
    this.adoptConfiguration()
  }

  private dropConfigurations(dropped: (index: number) => boolean): void {
    const kept = this.configurations.filter(({ index }) => !dropped(index))
    if (kept.length === this.configurations.length) return
    this.configurations = kept
    this.adoptConfiguration()
  }

  get snapshotIndex(): number {
    return this.snapshot?.index ?? 0
  }

  get lastIndex(): number {
    return this.discardedIndex + this.log.length
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex)
  }

  /** The term of the entry at `index`, or 0 if the entry is missing or compacted. */
  termAt(index: number): number {
    if (index <= this.discardedIndex) return index === this.discardedIndex ? this.discardedTerm : 0
    return index <= this.lastIndex ? this.entryAt(index).term : 0
  }

  /** The entry at an index after `discardedIndex`, up to `lastIndex`. */
  entryAt(index: number): Entry {
    return this.log[index - this.discardedIndex - 1] as Entry
  }

  /** Does this log hold the entry before those of an AppendEntries (the consistency check, §3.5)? */
  matchesLog(prevLogIndex: number, prevLogTerm: number): boolean {
    // Compacted entries were committed, so every later leader has the same ones.
    if (prevLogIndex < this.discardedIndex) return true
    return prevLogIndex <= this.lastIndex && this.termAt(prevLogIndex) === prevLogTerm
  }

  /** The first index after `discardedIndex` whose term is at least `term`. Terms never decrease along a log. */
  firstIndexOfTerm(term: number): number {
    let low = 0
    let high = this.log.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.log[middle] as Entry).term < term) low = middle + 1
      else high = middle
    }
    return this.discardedIndex + 1 + low
  }

  /** Writes entries at `index`, replacing whatever the log holds from there on. */
  append(index: number, entries: readonly Entry[]): void {
    const truncated = index <= this.lastIndex
    if (truncated && index <= this.commitIndex) {
      throw new Error(`would remove entry ${index} though it is committed (§3.6.3)`)
    }
    const position = this.record({ kind: 'append', index, entries })
    if (truncated) this.forgetWritesFrom(index)
    this.writes.push({ position, index: index + entries.length - 1 })
  }

  /** The log was truncated at `index`, so pending writes from there on must not advance `durableIndex`. */
  forgetWritesFrom(index: number): void {
    this.durableIndex = Math.min(this.durableIndex, index - 1)
    for (const write of this.writes) write.index = Math.min(write.index, index - 1)
  }

  /** Saves a snapshot and drops the log up to `discardedIndex`; all of it if it conflicts with the snapshot. */
  saveSnapshot(snapshot: Snapshot, discardedIndex: number): void {
    this.record({ kind: 'snapshot', snapshot, discardedIndex })
    this.forgetWritesFrom(this.lastIndex + 1)
  }

  /** Everything written up to `position` has reached the disk. */
  writesReached(position: LogPosition): void {
    let reached = 0
    while (reached < this.writes.length) {
      const write = this.writes[reached] as { position: number; index: number }
      if (write.position > position) break
      if (write.index > this.durableIndex) this.durableIndex = write.index
      reached += 1
    }
    dropFirst(this.writes, reached)
  }

  // ── Membership (§4.1). ──

  /** Puts the last configuration of the log in force. */
  adoptConfiguration(): void {
    this.configuration = this.configurations.at(-1)?.configuration ?? this.initialConfiguration()
    this.members = membersOf(this.configuration)
  }

  /** The configuration when the log ended at `index`. */
  configurationAt(index: number): Configuration {
    let found = this.initialConfiguration()
    for (const at of this.configurations) if (at.index <= index) found = at.configuration
    return found
  }

  /** The configuration to use until the log or a snapshot holds one. */
  initialConfiguration(): Configuration {
    const { initialVoters, initialLearners } = this.parameters
    const { nodes } = this.host
    const voters = initialVoters === 0 ? nodes.length : initialVoters
    return Configuration({
      // All nodes of a host share one list. A list for each of 10,000 nodes would take a gigabyte.
      voters: voters === nodes.length ? nodes : nodes.slice(0, voters),
      learners: nodes.slice(voters, voters + initialLearners),
      oldVoters: [],
    })
  }

  /** The log index of the current configuration. */
  get configurationIndex(): number {
    return this.configurations.at(-1)?.index ?? 0
  }

  /** Whether the current configuration is C_old,new (joint consensus, §4.3). */
  get isJoint(): boolean {
    return this.configuration.oldVoters.length > 0
  }

  isVoter(node: NodeId): boolean {
    const { voters, oldVoters } = this.configuration
    return voters.includes(node) || oldVoters.includes(node)
  }

  otherVoters(): NodeId[] {
    return this.members.filter((member) => member !== this.host.self && this.isVoter(member))
  }
}

/** All voters and learners, in ascending order. May return the `voters` array itself, so do not modify it. */
function membersOf({ voters, learners, oldVoters }: Configuration): NodeId[] {
  const votersAlone = learners.length === 0 && oldVoters.length === 0
  if (votersAlone && voters.every((voter, i) => i === 0 || (voters[i - 1] as NodeId) < voter))
    return voters as NodeId[]
  return [...new Set([...voters, ...oldVoters, ...learners])].sort((a, b) => a - b)
}
