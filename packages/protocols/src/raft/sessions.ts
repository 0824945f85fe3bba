import type { RequestId } from '@quorate/protocol-api'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import type { Raft } from './raft.ts'

/**
 * Client sessions (dissertation, §6.3): applies a committed write exactly once. A client that gets no reply
 * retries, so the log may hold a request twice, and the session detects the duplicate. Returns whether the
 * state machine applied the write now.
 */
export function applyWrite(
  raft: Raft,
  index: number,
  term: number,
  request: RequestId,
  body: Uint8Array,
): boolean {
  const execution = raft.execute(index, request, body)
  switch (execution.kind) {
    case 'ran':
      answerCommitted(raft, term, request, execution.result)
      return true
    case 'repeated':
      if (execution.result !== undefined) {
        answerCommitted(raft, term, request, execution.result)
      }
      return false
    case 'expired':
      if (term === raft.ledTerm) raft.refuse(request, sessionExpired)
      return false
  }
}

/**
 * Replies to a request that this node accepted as leader, even if it has stepped down since. The entry is on
 * the disks of a quorum, so the reply need not wait for this node's disk.
 */
export function answerCommitted(
  raft: Raft,
  term: number,
  request: RequestId,
  result: Uint8Array,
): void {
  if (term === raft.ledTerm) raft.host.replyEagerly(request, { kind: 'done', result })
}
