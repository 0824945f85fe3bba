import type { Membership, NodeId, Random } from '@quorate/protocol-api'

/**
 * Draws the next configuration, as the text of a request. Most changes add or remove one voter, as
 * an operator's do. Voters are added more often than removed, so that the cluster stays large
 * enough to have disjoint minorities.
 * @param unreachable the nodes that the leader cannot reach, which an operator would remove first
 */
export function drawChange(
  { voters, learners }: Membership,
  nodes: number,
  unreachable: readonly NodeId[],
  random: Random,
): string {
  const all = Array.from({ length: nodes }, (_, node) => node)
  const others = all.filter((node) => !voters.includes(node))
  const mayRemove = voters.length > 1
  const addShare = mayRemove ? Math.min(0.9, 0.4 * others.length) : 1
  const isSwap = random.bernoulli(0.15)
  const adds = others.length > 0 && (isSwap || random.bernoulli(addShare))
  const added = adds ? [random.pick(others)] : []
  const failed = voters.filter((node) => unreachable.includes(node))
  const removable = failed.length > 0 && random.bernoulli(0.8) ? failed : voters
  const removed = (adds ? isSwap : mayRemove) ? [random.pick(removable)] : []
  const next = [...voters.filter((node) => !removed.includes(node)), ...added]
  const demoted = random.bernoulli(0.5) ? removed : []
  const nextLearners = [...learners.filter((node) => !added.includes(node)), ...demoted]
  const listed = (members: readonly NodeId[]) => all.filter((node) => members.includes(node))
  const groups = [listed(next), listed(nextLearners)].filter((group) => group.length > 0)
  return `configure ${groups.join('|')}`
}
