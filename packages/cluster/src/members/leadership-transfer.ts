import { setTimeout as sleep } from 'node:timers/promises'
import type { ProcessHost } from '../host/process-host.ts'
import type { Transport } from '../network/transport.ts'
import { internalRequest } from './internal-request.ts'

/** How long a stopping leader waits for its successor. */
const transferTimeoutMs = 2_000

/**
 * Leadership transfer: if this node is the Raft leader, it hands over to the connected voter with the
 * longest log. Multi-Paxos does not need this, since its nodes take over as soon as the leader's
 * connections close.
 */
export async function transferLeadership(host: ProcessHost, transport: Transport): Promise<void> {
  const { protocol } = host
  if (!protocol.requests.transfer || !protocol.membershipOf || !host.isRunning) return
  const { isLeader, matchIndex = [] } = host.status
  if (!isLeader) return
  const { voters, oldVoters } = protocol.membershipOf(host.node)
  const [to] = transport
    .connected()
    .filter((peer) => voters.includes(peer) || oldVoters.includes(peer))
    .sort((left, right) => (matchIndex[right] ?? 0) - (matchIndex[left] ?? 0))
  if (to === undefined) return
  const ended = internalRequest(host, protocol.requests.transfer(to), transferTimeoutMs).then(
    () => true,
  )
  // The target may be stopping too.
  while (transport.connected().includes(to)) {
    if (await Promise.race([ended, sleep(10)])) return
  }
}
