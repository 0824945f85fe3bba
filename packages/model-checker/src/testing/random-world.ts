import { Random } from '@quorate/primitives/random'
import type { AnyNode, NodeId } from '@quorate/protocol-api'
import type { ExploreOptions } from '../index.ts'
import { allOutputs } from './all-outputs.ts'
import { randomProtocol } from './random-protocol.ts'

const timeouts = [0, 1, 2, { early: 1, late: 1 }, { early: 1 }, { late: 2 }]

/**
 * A small world of a random protocol, drawn from a seed: the number of nodes, commands, bounds, disk,
 * network, a twin, a history. It has no properties.
 */
export function randomWorld(seed: number, traits: { readonly symmetric?: boolean } = {}) {
  const random = new Random(seed)
  const draw = (count: number) => Math.floor(random.next() * count)
  const oneIn = (count: number) => draw(count) === 0
  const symmetric = traits.symmetric ?? oneIn(3)
  const nodes = 2 + draw(3)
  // A cycle must not accumulate anything.
  const forwards = oneIn(4)
  const network = oneIn(6) ? 'set' : 'multiset'
  const isCyclic = forwards || network === 'set'
  const commands = Array.from({ length: draw(traits.symmetric ? 2 : 3) }, () => {
    const command = { kind: 'go' }
    return traits.symmetric || oneIn(2) ? { command } : { command, node: draw(nodes) }
  })
  const world = {
    nodeClass: randomProtocol({ seed, throws: oneIn(3), forwards, symmetric }),
    nodes,
    invariants: [],
    commands,
    bounds: {
      timeouts: timeouts[draw(timeouts.length)] ?? 0,
      crashes: oneIn(4) ? 1 : 0,
      restarts: oneIn(3) ? draw(2) : Number.POSITIVE_INFINITY,
      losses: [0, 0, 0, 1, Number.POSITIVE_INFINITY][draw(5)] ?? 0,
      duplications: oneIn(6) ? 1 : 0,
    },
    disk: oneIn(3) && !isCyclic ? 'asynchronous' : 'instant',
    ignored: oneIn(3) ? 'consumed' : 'kept',
    network,
    ...(oneIn(2) && !isCyclic ? { history: allOutputs } : {}),
    ...(oneIn(8) && !traits.symmetric ? { twins: [{ node: 0, second: [1] }] } : {}),
  } satisfies Omit<ExploreOptions, 'history'>
  return world as ExploreOptions
}

/** A state predicate that holds in some of these worlds and not in others. */
export function isCalm(nodes: ReadonlyMap<NodeId, AnyNode>): boolean {
  return [...nodes.values()].some((node) => (node as unknown as { phase: number }).phase === 2)
}
