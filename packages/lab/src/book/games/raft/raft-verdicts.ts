import type { NodeId } from '@quorate/protocol-api'
import { type Verdict, verdict } from '../../kit/game.ts'
import { type Value, valueIn } from '../../kit/values.ts'
import { type RaftServers, writeIn } from './raft-servers.ts'

/** Every entry that a server has ever committed, also before a crash. */
export function commitsOf({ cluster }: RaftServers) {
  return cluster.outputs.flatMap(({ node, output }) => {
    if (output.kind !== 'committed') return []
    const value = output.request && valueIn(output.command)
    return [{ node, index: output.index, term: output.term, value }]
  })
}

export function isCommitted(servers: RaftServers, write: Value): boolean {
  return commitsOf(servers).some(({ value }) => value === write)
}

export function holdersOf({ cluster }: RaftServers, write: Value): NodeId[] {
  return cluster.nodes.filter((id) =>
    cluster.stateOf(id).log.some((entry) => writeIn(entry) === write),
  )
}

/**
 * The committed write that a violation of state-machine safety has cost: a server that lacks it has
 * committed something else at its position, or before it if only a minority still has the write.
 * Of two such writes, the one with fewer copies is lost. A write also counts as lost when a leader tells a follower
 * to erase it, and only an assertion stops that: after a restart, the follower would obey.
 */
export function lostWrite(servers: RaftServers): Value | undefined {
  if (!servers.cluster.violation('state-machine safety'))
    return servers.refusedErasures.find((write) => isCommitted(servers, write))
  const commits = commitsOf(servers)
  const lost = commits.flatMap(({ node, index, value }) => {
    if (value === undefined) return []
    const holders = holdersOf(servers, value)
    const first = 2 * holders.length > servers.cluster.nodes.length ? index : 1
    const prefix = commits.filter(
      (own) => own.node === node && own.index >= first && own.index <= index,
    )
    const isReplaced = commits.some(
      (other) =>
        !holders.includes(other.node) &&
        prefix.some(
          (own) =>
            own.index === other.index && (own.term !== other.term || own.value !== other.value),
        ),
    )
    return isReplaced ? [{ value, copies: holders.length }] : []
  })
  return lost.sort((one, other) => one.copies - other.copies)[0]?.value
}

export function electionVerdict({ cluster }: RaftServers): Verdict {
  return verdict(
    'One leader per term',
    cluster.violation('election safety') && 'Two leaders in one term',
  )
}

export function raftVerdicts(servers: RaftServers): Verdict[] {
  const { cluster } = servers
  const lost = lostWrite(servers)
  return [
    electionVerdict(servers),
    verdict('Logs match', cluster.violation('log matching') && 'Logs do not match'),
    verdict('No committed write is lost', lost && `Committed write ${lost} is lost`),
    ...cluster.failures
      .slice(0, lost ? 0 : 1)
      .map(({ node }) => verdict('', `Server ${node} failed an assertion`)),
  ]
}
