import type { Protocol } from '@quorate/protocol-api'
import { pbft } from '@quorate/protocols/pbft/pbft.declaration'
import { raft } from '@quorate/protocols/raft/raft.declaration'
import { expect, test } from 'vitest'
import { planOf } from '../plan/plan-of.ts'
import { brokenAssumptionsOf } from '../verdict/broken-assumptions.ts'
import { drawByzantine } from './drawn-byzantine.ts'

const byzantine = pbft as unknown as Protocol
const seeds = Array.from({ length: 500 }, (_, i) => i + 1)

function pbftWithClients(signs: boolean, replies: number): Protocol {
  return { ...byzantine, clients: { asks: 'all', matchingReplies: () => replies, signs } }
}

const seedsWithLyingNode = (protocol: Protocol) =>
  seeds.filter((seed) =>
    [...drawByzantine(seed, 4, protocol).values()].some(({ kind }) => kind === 'lying'),
  )

test('chaos draws at most as many Byzantine nodes as are tolerated, and every strategy', () => {
  const drawn = new Set<string>()
  let most = 0
  for (const seed of seeds) {
    const strategies = drawByzantine(seed, 7, byzantine)
    expect(drawByzantine(seed, 7, byzantine)).toEqual(strategies)
    most = Math.max(most, strategies.size)
    for (const strategy of strategies.values()) drawn.add(strategy.kind)
  }
  expect(most).toBe(2)
  expect(drawn).toEqual(new Set(['silent', 'delayed', 'twins', 'corrupting', 'lying', 'attack']))
  expect(drawByzantine(1, 7, raft as never).size).toBe(0)
})

test('a lying node replaces only a node that would delay or corrupt', () => {
  const replaced = new Set<string>()
  for (const seed of seeds) {
    const withoutLyingNodes = drawByzantine(seed, 4, pbftWithClients(false, 2))
    for (const [node, strategy] of drawByzantine(seed, 4, byzantine)) {
      if (strategy.kind === 'lying') replaced.add(withoutLyingNodes.get(node)?.kind ?? 'correct')
      else expect(strategy).toEqual(withoutLyingNodes.get(node))
    }
  }
  expect(replaced).toEqual(new Set(['delayed', 'corrupting']))
})

test('the first seeds draw lying nodes too', () => {
  const drawn = seeds
    .slice(0, 11)
    .flatMap((seed) => [...drawByzantine(seed, 7, byzantine).values()])
  expect(drawn.map(({ kind }) => kind)).toContain('lying')
})

test.each([
  ['do not sign', pbftWithClients(false, 2)],
  ['accept one reply', pbftWithClients(true, 1)],
])('a lying node is outside the assumptions of a log whose clients %s', (_, protocol) => {
  expect(seedsWithLyingNode(protocol)).toEqual([])
  const plan = planOf({ protocol: 'pbft', byzantine: ['0=lying'] })
  expect(brokenAssumptionsOf(plan, [])).toEqual([])
  expect(brokenAssumptionsOf({ ...plan, protocol }, [])).toEqual([
    'a lying node: PBFT assumes that no node makes up requests or replies, unless it declares clients that sign and wait for f + 1 matching replies',
  ])
})
