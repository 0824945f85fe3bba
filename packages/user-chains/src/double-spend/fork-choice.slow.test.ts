import { expect, test } from 'vitest'
import type { Block } from '../block.ts'
import type { ChainRules } from '../declaration.ts'
import { Rules } from '../rules.ts'
import { heaviestChain, longestChain, withCheckpoint } from '../testing/fork-choices.ts'
import { retargeting } from '../testing/retargeting.ts'
import { probeForkChoice } from './fork-choice.ts'
import { studyPayments } from './payment-study.ts'

type Head = NonNullable<ChainRules['head']>

const intervalMs = 10_000
const rulesOf = (declared: ChainRules) => new Rules(declared, 4, { intervalMs })
const probe = (declared: ChainRules) => probeForkChoice(rulesOf(declared), 100, 1, 1)

const lowestHashInTie: Head = (current, added, view) =>
  added.height === current.height && added.hash < current.hash
    ? added
    : longestChain(current, added, view)

const ghostBy =
  (weightOf: (block: Block) => number): Head =>
  (current, added, { children }) => {
    const subtreeWeight = (root: Block) => {
      const subtree = [root]
      for (const block of subtree) subtree.push(...children(block))
      return subtree.reduce((sum, block) => sum + weightOf(block), 0)
    }
    let head = current.commonAncestor(added)
    for (let next = children(head); next.length > 0; next = children(head))
      head = next.reduce((best, one) => (subtreeWeight(one) > subtreeWeight(best) ? one : best))
    return head
  }

const perBlock: ChainRules = {
  difficulty: ({ difficulty, timeMs, parent }) =>
    difficulty / (1 + ((timeMs - parent.timeMs) / intervalMs - 1) / 20),
  valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + intervalMs,
}

test.each<[string, ChainRules]>([
  ['the most blocks', { ...retargeting(), head: longestChain }],
  ['the most blocks, with a tie-break', { ...retargeting(), head: lowestHashInTie }],
  ['the most blocks, with a retarget after every block', { ...perBlock, head: longestChain }],
  [
    'the most blocks, if only a day without a block lowers the difficulty',
    {
      difficulty: (parent, { timeMs }) =>
        timeMs - parent.timeMs > 86_400_000 ? 0.01 : Math.min(1, parent.difficulty * 1.002),
      head: longestChain,
    },
  ],
  ['GHOST by the count of blocks', { ...retargeting(), head: ghostBy(() => 1) }],
  [
    'the most blocks, if blocks must be published at once',
    {
      ...retargeting(),
      valid: ({ timeMs, parent }, { nowMs }) =>
        timeMs > parent.timeMs && Math.abs(timeMs - nowMs) < 6 * intervalMs,
      head: longestChain,
    },
  ],
])('less work wins under %s', (_, declared) => {
  const { lessWork, isUnlimited } = probe(declared)
  expect(lessWork?.workShare).toBeLessThan(0.5)
  expect(isUnlimited).toBe(true)
})

test.each<[string, ChainRules]>([
  ['the most work', { ...retargeting(), head: heaviestChain }],
  ['the most work, with a checkpoint', { ...perBlock, head: withCheckpoint(heaviestChain, 10) }],
  ['GHOST by work', { ...retargeting(), head: ghostBy(({ difficulty }) => difficulty) }],
  ['the most blocks at a constant difficulty', { head: lowestHashInTie }],
  [
    'the most blocks at a difficulty that follows the height',
    { difficulty: ({ height }) => 1 + (height % 7) / 10, head: longestChain },
  ],
])('less work does not win under %s', (_, declared) => {
  expect(probe(declared)).toEqual({ lessWork: null, isUnlimited: false, isCutShort: false })
})

test('if less work wins, no chance has an upper bound, unless a checkpoint ends the races', () => {
  const study = (head: Head) =>
    studyPayments(rulesOf({ ...perBlock, head }), 1, {
      hashShares: [0.1],
      blocks: 3_000,
      budgetFactor: 0.1,
    })
  const unlimited = study(longestChain)
  expect(new Set(unlimited.attackers[0]?.byDepth.map(({ high }) => high))).toEqual(new Set([1]))
  const limited = study(withCheckpoint(longestChain, 10))
  expect(limited.longRaces).toBeNull()
  expect(limited.attackers[0]?.byDepth.at(-1)?.high).toBeLessThan(0.1)
})
