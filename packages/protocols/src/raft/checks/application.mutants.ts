import type { Mutant, RequestId } from '@quorate/protocol-api'
import type { Execution, Session } from '@quorate/state-machines/session'
import { runAgain } from '@quorate/state-machines/session.mutants'
import { Snapshot } from '../raft.messages.ts'
import { Raft } from '../raft.ts'

class LosesSessions extends Raft {
  override sessionsToSave(): Map<number, Session> {
    return new Map()
  }
}

class RunsRetriesAgain extends Raft {
  override execute(index: number, request: RequestId, body: Uint8Array): Execution {
    const { application } = this.host
    return runAgain(application, this.sessions, request, body, index, this.parameters.maxSessions)
  }
}

class AnswersWithTheFirstResult extends Raft {
  override execute(index: number, request: RequestId, body: Uint8Array): Execution {
    const first = this.sessions.get(request.client)?.result
    const execution = super.execute(index, request, body)
    const session = this.sessions.get(request.client)
    if (first !== undefined && session !== undefined) session.result = first
    return execution
  }
}

class MixesSnapshots extends Raft {
  override isOfSnapshot(): boolean {
    return true
  }
}

class NumbersSnapshotLate extends Raft {
  override saveSnapshot(snapshot: Snapshot, discardedIndex: number): void {
    const index = this.lastApplied
    const { configuration, content } = snapshot
    const late = Snapshot({ index, term: this.termAt(index), configuration, content })
    super.saveSnapshot(index > snapshot.index ? late : snapshot, discardedIndex)
  }
}

class TreatsLogAsCommitted extends Raft {
  override start(): void {
    super.start()
    if (this.lastIndex > this.commitIndex) this.commitThrough(this.lastIndex)
  }
}

/** Planted bugs in sessions and snapshots. */
export const raftApplicationMutants: readonly Mutant<Raft>[] = [
  {
    name: 'snapshot-loses-sessions',
    bug: 'a snapshot omits the client sessions (§6.3)',
    breaks: ['exactly once', 'state-machine safety', 'linearizability'],
    node: LosesSessions,
    parameters: { snapshotEntries: 10, trailingEntries: 0 },
    world: {
      name: 'one server, a retried request, a crash between',
      nodes: 1,
      parameters: { snapshotEntries: 1, trailingEntries: 0 },
      commands: [
        { write: 'a', node: 0, client: 1 },
        { write: 'a', node: 0, client: 1 },
      ],
      bounds: { timeouts: { election: 4 }, crashes: 1 },
    },
  },
  {
    name: 'retry-applied-twice',
    bug: 'a retried request is applied twice (§6.3)',
    breaks: ['exactly once', 'linearizability'],
    node: RunsRetriesAgain,
    world: {
      name: 'a retried request',
      nodes: 2,
      commands: [
        { write: 'a', client: 1 },
        { write: 'a', client: 1 },
      ],
      bounds: { timeouts: { election: 1 } },
    },
  },
  {
    name: 'old-result-repeated',
    bug: 'a session keeps the result of its first request, and returns it when a later request is retried (§6.3)',
    // A client ignores a result of another kind of command as malformed, and then retries forever.
    breaks: ['linearizability', 'progress'],
    node: AnswersWithTheFirstResult,
  },
  {
    name: 'snapshots-mixed',
    bug: 'a server joins chunks of different snapshots (§5.1)',
    breaks: ['assertion', 'state-machine safety', 'linearizability', 'exactly once'],
    node: MixesSnapshots,
    // One snapshot must still be arriving when there is another to send.
    parameters: {
      electionTimeoutMs: 150,
      electionSpreadMs: 150,
      heartbeatMs: 10,
      snapshotEntries: 10,
      trailingEntries: 0,
      snapshotChunkBytes: 16,
      maxBytesInFlight: 32,
    },
    scenario: { network: 'zones', for: '6s', clients: 5, thinkTime: '1ms' },
  },
  {
    name: 'recovered-log-committed',
    bug: 'a restarted server treats its whole log as committed (§3.8)',
    breaks: ['quorum on disk', 'state-machine safety', 'assertion'],
    node: TreatsLogAsCommitted,
  },
  {
    name: 'snapshot-numbered-late',
    bug: 'a snapshot gets the index at which its writing ended, not the one at which it began (§5.1.1)',
    breaks: ['state-machine safety', 'linearizability', 'exactly once', 'snapshots match the log'],
    node: NumbersSnapshotLate,
    parameters: { snapshotEntries: 10, trailingEntries: 0, snapshotMs: 200 },
    world: {
      name: 'one server, a retried request, a slow snapshot and a crash between',
      nodes: 1,
      parameters: { snapshotEntries: 1, trailingEntries: 0, snapshotMs: 1 },
      commands: [
        { write: 'a', node: 0, client: 1 },
        { write: 'a', node: 0, client: 1 },
      ],
      bounds: { timeouts: { election: 3, snapshot: 1 }, crashes: 1 },
    },
  },
]
