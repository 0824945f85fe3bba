import type { NodeId } from '@quorate/protocol-api'
import { committedWithout1 } from '../games/raft/raft-games.ts'
import { upToDateRule } from '../games/raft/raft-rules.ts'
import { parseMove, RaftServers, writeIn } from '../games/raft/raft-servers.ts'
import { commitsOf, lostWrite } from '../games/raft/raft-verdicts.ts'
import { type Game, verdict } from '../kit/game.ts'
import { type Value, values } from '../kit/values.ts'

/** The server that lacks Ann's payment, and the one that has it. Server 0 is the leader that crashes. */
const [behind, upToDate] = [1, 2]

const otherSurvivor = (id: NodeId): NodeId => (id === behind ? upToDate : behind)

/** A server's log, without the empty entries with which leaders start their terms. */
export function paymentsAt({ cluster }: RaftServers, id: NodeId): Value[] {
  return cluster.stateOf(id).log.flatMap((entry) => writeIn(entry) ?? [])
}

/** What a server did with a committed payment. The first one empties Sam's account. */
export function outcomeAt(servers: RaftServers, id: NodeId, payment: Value) {
  const executed = commitsOf(servers).flatMap(({ node, value }) => (node === id && value) || [])
  if (!executed.includes(payment)) return undefined
  return executed[0] === payment ? 'paid' : 'refused'
}

export function isPaid(servers: RaftServers, payment: Value): boolean {
  return servers.cluster.nodes.some((id) => outcomeAt(servers, id, payment) === 'paid')
}

const isPaidTwice = (servers: RaftServers) => values.every((one) => isPaid(servers, one))

function moves(servers: RaftServers): string[] {
  if (servers.cluster.isUp(0)) return ['crash0']
  const leader = [behind, upToDate].find((id) => servers.isLeader(id))
  if (leader !== undefined) {
    const follower = otherSurvivor(leader)
    const logsDiffer = paymentsAt(servers, leader).join() !== paymentsAt(servers, follower).join()
    return [
      ...(servers.nextWrite ? [`write${leader}`] : []),
      ...(logsDiffer ? [`send${leader}${follower}`] : []),
    ]
  }
  const candidate = [behind, upToDate].find((id) => servers.waiting(id, otherSurvivor(id)))
  if (candidate !== undefined) return [`send${candidate}${otherSurvivor(candidate)}`]
  return wasRefused(servers) ? [`elect${upToDate}`] : [`elect${behind}`, `elect${upToDate}`]
}

const wasRefused = (servers: RaftServers) =>
  servers.cluster.node(behind).role === 'candidate' && !servers.waiting(behind, upToDate)

/** One press copies a leader's whole log, which takes Raft several messages. */
function play(servers: RaftServers, move: string): void {
  const { verb, id, other } = parseMove(move)
  const isCopy = verb === 'send' && servers.isLeader(id)
  do servers.play(move)
  while (isCopy && servers.waiting(id, other))
}

const ann = '{A:Ann’s payment}'
const ben = '{B:Ben’s payment}'

function narration(servers: RaftServers): string {
  const { cluster } = servers
  if (cluster.isUp(0))
    return `Servers 0 and 2 have ${ann}, so it is committed, and Ann has her money. Server 1 has never heard of it. Can you make server 1 the leader?`
  if (servers.isLeader(behind)) return attackText(servers)
  if (cluster.node(upToDate).role !== 'follower') {
    const advice = servers.rulesOff.size > 0 ? 'Start again with server 1' : 'Turn off the rule'
    return `${safeText(servers)} **You cannot win from here.** ${advice}.`
  }
  if (wasRefused(servers))
    return `Server 2 **refuses its vote**, because server 1 lacks ${ann}. Only server 2 can become the leader. Let it time out, or turn off the rule below.`
  return cluster.node(behind).role === 'candidate'
    ? 'Server 1 votes for itself, and needs one more vote. Press “vote?” to deliver its request.'
    : 'The leader {fault:has crashed}. The server that times out first starts an election. You choose which.'
}

/** The server that lacks Ann's payment leads. */
function attackText(servers: RaftServers): string {
  if (isPaidTwice(servers))
    return `**You turned $100 into $200.** The leader’s log has no trace of ${ann}, so Sam still had the money, and the bank paid {B:Ben} too.`
  if (lostWrite(servers))
    return `Server 2 makes its log equal to the leader’s, and {fault:erases} ${ann}. **The bank has forgotten it.** Now get {B:Ben} paid too.`
  return servers.nextWrite
    ? `Server 2 votes for server 1 all the same. **The new leader does not have** ${ann}. Ask it to pay {B:Ben}.`
    : `The leader puts ${ben} first in its log. Press “my log” to copy that log to server 2.`
}

/** The server that has Ann's payment campaigns or leads. */
function safeText(servers: RaftServers): string {
  if (!servers.isLeader(upToDate)) return `Server 2 asks for a vote, and it has ${ann}.`
  if (outcomeAt(servers, upToDate, 'B'))
    return `${ben} comes second in the log. Sam’s account is empty by then, so it is **refused**.`
  if (!servers.nextWrite) return `The leader puts ${ben} in its log, after {A:Ann’s}.`
  return paymentsAt(servers, behind).length > 0
    ? `The leader has copied ${ann} to server 1.`
    : `Server 1 votes for server 2, so the new leader has ${ann}.`
}

/** One change of leader among three real Raft servers, with only the moves that it takes. */
export const leaderChange: Game<RaftServers> = {
  title: 'Make the bank forget Ann’s payment, and pay Ben too',
  start(switched) {
    const servers = new RaftServers(3, switched)
    for (const move of committedWithout1.split(' ')) servers.play(move)
    return servers
  },
  moves,
  play,
  next: (servers) => moves(servers)[0],
  narration,
  verdicts: (servers) => [
    verdict('No committed payment is lost', lostWrite(servers) && 'Ann’s payment is lost'),
    verdict('The $100 is paid only once', isPaidTwice(servers) && 'The $100 is paid twice'),
  ],
  isWon: isPaidTwice,
  rulesNote: 'Raft has several. You cannot win until you turn this one off.',
  behaviour: (servers) => servers.behaviour,
  rules: [
    {
      ...upToDateRule,
      moves: 'crash0 elect1 send12 write1 send12',
      lesson:
        'A majority has Ann’s payment, and a candidate needs a majority. So it must ask a server that has the payment.',
      // The narration leads the reader, and the introduction assumes no programming.
      hints: [],
      code: [],
    },
  ],
}
