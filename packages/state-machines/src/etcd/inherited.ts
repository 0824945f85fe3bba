import { joinPieces } from '../pieces.ts'
import type { MvccHistory } from './mvcc-history.ts'
import { answerText, type TextStore } from './text-commands.ts'

/** The first byte of a command that was logged when the store had no revisions. */
export const inheritedMark = 15

/** Marks a command of `KeyValueStore`, so that it changes revision 1 instead of making a new one. */
export function inheritedCommand(command: Uint8Array): Uint8Array {
  return joinPieces([Uint8Array.of(inheritedMark), command])
}

export function applyInherited(
  store: TextStore,
  history: MvccHistory,
  marked: Uint8Array,
): Uint8Array {
  const first: TextStore = {
    rejectionReason: () => undefined,
    valueOf: (key) => store.valueOf(key),
    keysFrom: (prefix) => store.keysFrom(prefix),
    write: (key, value) => history.inherit(key, value),
  }
  // Multi-Paxos may choose an old command after a new one.
  return answerText(history.newest === 1 ? first : store, marked.subarray(1), true)
}
