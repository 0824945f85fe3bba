import { runOnce, type Session, Sessions } from '@quorate/core/machines'
import { decode, type StateMachine, type StoredLog } from '@quorate/core/model'
import { preparing } from './snapshot-format.ts'

/**
 * Rebuilds a state machine from what one node has stored, without asking a quorum what is committed. The
 * result has every write that the node acknowledged, and may have later ones that no client saw succeed.
 * @param snapshot the content of the file that `log.snapshot` names
 * @returns the client sessions
 */
export function* replayingLog(
  machine: StateMachine,
  log: StoredLog,
  snapshot: Iterable<Uint8Array> | undefined,
  maxSessions: number,
): Generator<void, Map<number, Session>> {
  const head = snapshot && (yield* preparing(machine, snapshot))()
  const sessions = head ? decode(Sessions, head.sessions) : new Map()
  for (const [offset, write] of log.entries.entries()) {
    const index = log.snapshotIndex + offset + 1
    if (write) runOnce(machine, sessions, write.request, write.body, index, maxSessions)
    yield
  }
  return sessions
}
