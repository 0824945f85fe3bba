import { planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { roundsUpTo } from '../games/dag/dag-game.ts'
import { played } from '../testing/played.ts'
import { dag, snowBalancing, snowball } from './sampling-and-dags.ts'

/** The chance that at least 15 of 20 answers are for a value with this share of the stake. */
function successChance(share: number): number {
  let [chance, ways] = [0, 1]
  for (let others = 0; others <= 5; others += 1) {
    chance += ways * share ** (20 - others) * (1 - share) ** others
    ways = (ways * (20 - others)) / (others + 1)
  }
  return chance
}

test('an even split lasts for a while, and then tips', () => {
  const { population } = played(snowball, 'poll five five').state
  const shares = population.splits.map(({ A }) => A)
  expect([shares[0], shares[4], shares[10]]).toEqual([26, 27, 50])
  expect(population.sample).toHaveLength(20)
})

test.for(['five', 'poll five'])('with small samples, correct nodes disagree after %s', (moves) => {
  expect(played(snowball, moves, ['small-samples']).violations).toEqual([
    'Two nodes decided differently',
  ])
})

test.for(['A A', 'B B B B B B B'])('answering %s tips the population', (moves) => {
  expect(played(snowBalancing, moves).narration).toContain('lost control')
})

test('the solution always answers with the value that is behind', () => {
  const moves = snowBalancing.game.solution?.moves ?? ''
  const { splits } = played(snowBalancing, moves).state.population
  const behind = splits.slice(0, -1).map(({ A, B }) => (A < B ? 'A' : 'B'))
  expect(behind.join(' ')).toBe(moves)
})

test('the parameters and the chances that the text gives', () => {
  expect(planOf({ protocol: 'snowball' }).parameters).toMatchObject({
    k: 20,
    alphaConfidence: 15,
    beta: 20,
  })
  expect(successChance(0.5)).toBeCloseTo(1 / 50, 2)
  const polls = [0.9, 0.8].map(successChance).map((chance) => (chance ** -20 - 1) / (1 - chance))
  expect(polls.map(Math.round)).toEqual([23, 394])
})

test.for([
  ['add add add', 'commit', undefined],
  ['delay0 add add', 'commit', undefined],
  ['delay0 delay2 delay3 add', 'skip', undefined],
  ['delay0 delay2 add add add add', 'undecided', undefined],
  ['delay0 delay2 add add add add add', 'skip', 4],
  ['delay0 add delay0 delay1 delay3 add add add add', 'commit', 4],
] as const)('after %s, the verdict on the first leader is %s', ([moves, kind, anchor]) => {
  const status = played(dag, moves).state.nodes.statusOf(1)
  expect([status.kind, 'anchor' in status ? status.anchor : undefined]).toEqual([kind, anchor])
})

test('a crashed leader is skipped', () => {
  const { isWon, state } = played(dag, 'crash2 add add add add')
  expect([isWon, state.nodes.statusOf(2).kind]).toEqual([true, 'skip'])
})

test('the picture numbers the blocks as the nodes order them, even a skipped leader’s', () => {
  const { nodes } = played(dag, 'delay0 delay2 delay3 add add add add add').state
  const blocks = roundsUpTo(nodes.newestRound).flatMap((round) => nodes.blocksIn(round))
  const committed = nodes.cluster.outputs.flatMap(({ output }) =>
    output.kind === 'committed' ? output : [],
  )
  expect(committed).not.toEqual([])
  for (const { index, request } of committed) {
    const block = blocks.find(({ requests }) => requests[0]?.client === request?.client)
    expect(block && nodes.entryOf(block)?.position).toBe(index)
  }
  expect(nodes.rule.proposals(1).map((block) => nodes.entryOf(block))).not.toEqual([undefined])
})

test('with a node down, a leader that has only its own vote is still not skipped', () => {
  const { state, narration } = played(dag, 'delay0 delay3 crash2 add add show1')
  expect(state.nodes.evidenceFor(1).votes).toHaveLength(1)
  expect(narration).toContain('no certificates, and is left out by 2 blocks of round 2')
})
