import type { Random } from '@quorate/primitives/random'
import type { Protocol } from '@quorate/protocol-api'
import { isDerived } from '@quorate/protocol-api/system-model/derived-members'
import type { Scenario } from '@quorate/simulator/experiments'
import { randomChange } from '@quorate/simulator/experiments/scenario/request-spec'

/** Long enough for an election. */
const partitionMs = 4_000
/** Each change must have reached the leader before the next is drawn from its configuration. */
const changeIntervalMs = 20
/** A protocol that allows only one uncommitted change refuses all but the first. */
const changesInRow = 4

/** With swarm settings of its own, a protocol decides for itself when chaos changes its members. */
export function getsMembershipEpisodes(protocol: Protocol): boolean {
  const { requests, membershipOf, leader, roles, clients } = protocol
  // With a single role, no node is ever elected.
  const canAskLeader = leader !== undefined && roles.length > 1 && clients?.asks !== 'all'
  return Boolean(
    requests.configure && membershipOf && canAskLeader && isDerived(protocol, 'swarmSettings'),
  )
}

/**
 * A leader is cut off with a minority, and is asked for several changes that it cannot commit. Its successor is asked
 * for another, and may be cut off too. Each change is drawn when it is sent, from the configuration of the node that
 * gets it.
 */
export function membershipEpisode({ leader }: Protocol, random: Random): Partial<Scenario> {
  const cutMs = partitionMs + random.below(1_000)
  const elected = `@${cutMs}ms,elected`
  const changesMs = Array.from({ length: changesInRow }, (_, i) => cutMs + i * changeIntervalMs)
  // After an earlier change, the cluster has a node that can be added.
  if (random.bernoulli(0.5)) changesMs.unshift(cutMs - 500)
  const faults = [
    `partition:${leader}${random.pick(['', ',random'])}|rest@${cutMs}ms+${partitionMs}ms`,
  ]
  const cutsSuccessor = random.bernoulli(0.5)
  if (cutsSuccessor)
    faults.push(`partition:it,random|rest${elected}+${2 * partitionMs}ms`, `reset:it${elected}`)
  return {
    faults,
    requests: [
      ...changesMs.map((atMs) => `${randomChange} at ${leader}@${atMs}ms`),
      `${randomChange} at it${elected}`,
    ],
    thinkTime: '400ms',
    for: `${cutMs + (cutsSuccessor ? 4 : 2) * partitionMs}ms`,
  }
}
