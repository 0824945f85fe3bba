import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { multiPaxos } from '../multi-paxos/multi-paxos.declaration.ts'
import { MultiPaxosScript } from '../multi-paxos/testing/multi-paxos-script.ts'
import { paxos } from './paxos.declaration.ts'
import { Script } from './testing/script.ts'

describe.for([
  [paxos.title, (nodes: number) => new Script({ node: paxos.node, nodes })],
  [multiPaxos.title, (nodes: number) => new MultiPaxosScript({ nodes })],
] as const)('%s', ([, script]) => {
  test('any two majorities intersect, and smaller sets need not', () => {
    for (let nodes = 1; nodes <= 50; nodes += 1) {
      const { majority } = script(nodes).node(0)
      expect(2 * majority).toBeGreaterThan(nodes)
      expect(2 * (majority - 1)).toBeLessThanOrEqual(nodes)
    }
  })

  test('the next ballot exceeds all known ballots, and identifies its proposer', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 50 }),
        fc.nat(1_000_000),
        fc.nat(),
        (nodes, seen, some) => {
          const id = some % nodes
          const node = script(nodes).node(id)
          node.highestSeen = seen
          expect(node.nextBallot()).toBeGreaterThan(seen)
          expect(node.nextBallot() % nodes).toBe(id)
        },
      ),
    )
  })
})
