import { decode, type StateMachine, type StoredLog } from '@quorate/protocol-api'
import { runOnce, type Session, Sessions } from '@quorate/state-machines'
import { preparing } from './snapshot-format.ts'

/**
 * Rebuilds a state machine from what one node has stored, without asking a quorum what is committed. The
 * result has every write that the node acknowledged, and may have later ones that no client saw succeed.
 * @param snapshot the content of the file that `log.snapshot` names
 * @param applied called with the index of the snapshot and of each entry, when the machine has the state after it
 * @returns the client sessions
 */
export function* replayingLog(
  machine: StateMachine,
  log: StoredLog,
  snapshot: Iterable<Uint8Array> | undefined,
  maxSessions: number,
  applied?: (index: number) => void,
): Generator<void, Map<number, Session>> {
  const head = snapshot && (yield* preparing(machine, snapshot))()
  const sessions = head ? decode(Sessions, head.sessions) : new Map()
  applied?.(log.snapshotIndex)
  for (const [offset, write] of log.entries.entries()) {
    const index = log.snapshotIndex + offset + 1
    if (write) runOnce(machine, sessions, write.request, write.body, index, maxSessions)
    applied?.(index)
    yield
  }
  return sessions
}
