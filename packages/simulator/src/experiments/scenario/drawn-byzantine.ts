import { Random } from '@quorate/primitives/random'
import { type Attack, type NodeId, type Protocol, stakeShare } from '@quorate/protocol-api'
import { faultyStakeBound } from '@quorate/protocol-api/system-model/assumptions'
import { toleratedAmong } from '@quorate/protocol-api/system-model/node-faults'
import type { ByzantineStrategy } from '../../simulation/adversary.ts'
import { clientsTolerateLies } from '../plan/clients-tolerate-lies.ts'

/**
 * Draws the Byzantine nodes of a chaos run: any number that the protocol tolerates, with the same or
 * different strategies.
 * @param stakes each node's stake, if the protocol counts stake
 * @param drawsLies false only to repeat a stored run whose seed drew no lying node
 */
export function drawByzantine(
  seed: number,
  nodes: number,
  protocol: Protocol,
  stakes?: readonly number[],
  drawsLies = true,
): Map<NodeId, ByzantineStrategy> {
  const strategies = new Map<NodeId, ByzantineStrategy>()
  if (protocol.family !== 'byzantine' && !stakes) return strategies
  const random = new Random(seed).split('byzantine')
  const maxFaulty = protocol.resilience.maximumFaulty(nodes)
  // Most runs are at the bound, where the protocol has no margin.
  const count = random.bernoulli(0.7) ? maxFaulty : random.below(maxFaulty + 1)
  const order = Array.from({ length: nodes }, (_, node) => node)
  random.shuffle(order)
  const attacks = protocol.attacks.filter(({ inChaos }) => inChaos)
  const alike = random.bernoulli(0.5) ? drawStrategy(random, attacks) : undefined
  for (const node of toleratedAmong(protocol, nodes, order).slice(0, count)) {
    if (stakes && stakeShare(stakes, [...strategies.keys(), node]) >= faultyStakeBound(protocol))
      continue
    strategies.set(node, alike ?? drawStrategy(random, attacks))
  }
  if (!drawsLies || !clientsTolerateLies(protocol, nodes)) return strategies
  // Half of the nodes that would delay or corrupt their messages lie instead.
  const lying = new Random(seed).split('lying')
  for (const [node, { kind }] of strategies) {
    if ((kind === 'delayed' || kind === 'corrupting') && lying.bernoulli(0.5))
      strategies.set(node, { kind: 'lying', probability: lying.pick([0.1, 0.5, 1]) })
  }
  return strategies
}

function drawStrategy(random: Random, attacks: readonly Attack[]): ByzantineStrategy {
  // If the protocol has attacks, half of the nodes use one: they target its weak points.
  if (attacks.length > 0 && random.bernoulli(0.5)) {
    return { kind: 'attack', name: random.pick(attacks).name }
  }
  switch (random.pick(['silent', 'delayed', 'twins', 'twins', 'corrupting'])) {
    case 'silent':
      return { kind: 'silent' }
    case 'delayed':
      return { kind: 'delayed', delayMicros: random.pick([5_000, 50_000, 500_000, 2_000_000]) }
    case 'corrupting':
      return { kind: 'corrupting', probability: random.pick([0.01, 0.1, 0.5, 1]) }
    default:
      return { kind: 'twins', periodMicros: random.pick([20_000, 200_000, 1_000_000, 10_000_000]) }
  }
}
