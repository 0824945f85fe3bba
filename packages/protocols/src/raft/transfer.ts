import type { NodeId, RequestId } from '@quorate/protocol-api'
import type { Command, Message } from './raft.messages.ts'
import type { Raft } from './raft.ts'

const noBytes = new Uint8Array(0)

/**
 * Leadership transfer (dissertation, §3.10): the leader stops accepting requests, brings the target's log up
 * to date, and sends it TimeoutNow, which makes it campaign at once.
 */
export function proposeTransfer(
  raft: Raft,
  command: Command<'transfer'>,
  request: RequestId,
): void {
  const to = command.to ?? defaultTarget(raft)
  if (to === undefined || !raft.isVoter(to)) {
    raft.refuse(request, 'not a voter')
    return
  }
  if (to === raft.host.self) {
    raft.host.replyEagerly(request, { kind: 'done', result: noBytes })
    return
  }
  raft.transfer = { to, client: request.client, sequence: request.sequence, asked: false }
  raft.host.setTimer('transfer', raft.minimumElectionTimeout)
  continueTransfer(raft, to)
}

/** The other voter whose log is most up to date. */
function defaultTarget(raft: Raft): NodeId | undefined {
  let best: NodeId | undefined
  for (const voter of raft.otherVoters()) {
    if (
      best === undefined ||
      (raft.matchIndex[voter] as number) > (raft.matchIndex[best] as number)
    ) {
      best = voter
    }
  }
  return best
}

/** Sends TimeoutNow once the target's log is up to date. */
export function continueTransfer(raft: Raft, follower: NodeId): void {
  const { transfer } = raft
  if (transfer === undefined || transfer.asked || transfer.to !== follower) return
  if (raft.matchIndex[follower] !== raft.lastIndex) return
  transfer.asked = true
  raft.sendTimeoutNow(follower)
}

/** Sends TimeoutNow to the most up-to-date voter, before this node steps down. */
export function handOver(raft: Raft): void {
  const to = defaultTarget(raft)
  if (to !== undefined) raft.sendTimeoutNow(to)
}

export function onTimeoutNow(raft: Raft, message: Message<'timeoutNow'>): void {
  if (message.term !== raft.currentTerm || raft.role === 'leader') return
  if (raft.isVoter(raft.host.self)) raft.startElection(true)
}

/** There is a new leader. The transfer has succeeded if that leader is the target. */
export function concludeTransfer(raft: Raft, leader: NodeId): void {
  const { transfer } = raft
  if (transfer === undefined) return
  if (leader !== transfer.to) {
    abandonTransfer(raft)
    return
  }
  raft.transfer = undefined
  raft.host.cancelTimer('transfer')
  const { client, sequence } = transfer
  raft.host.replyEagerly({ client, sequence }, { kind: 'done', result: noBytes })
}

/** Aborts the transfer, because the target did not take over. */
export function abandonTransfer(raft: Raft): void {
  const { transfer } = raft
  if (transfer === undefined) return
  raft.transfer = undefined
  raft.host.cancelTimer('transfer')
  // After TimeoutNow the target may still win an election, so the client gets no reply.
  if (transfer.asked) return
  const { client, sequence } = transfer
  raft.refuse({ client, sequence }, 'transfer aborted')
}
