import type { RequestId, StateMachine } from '@quorate/protocol-api'
import { type Execution, recordRun, type runOnce, type Session } from './session.ts'

/** `runOnce` without its check, for planted bugs: whatever is repeated runs again. */
export const runAgain: typeof runOnce = (
  machine: StateMachine,
  sessions: Map<number, Session>,
  { client, sequence }: RequestId,
  body: Uint8Array,
  index: number,
  maxSessions: number,
): Execution => {
  const result = machine.apply(body)
  recordRun(sessions, client, { sequence, result, lastUsed: index }, maxSessions)
  return { kind: 'ran', result }
}
