import type { RecordedChain } from '@quorate/lab-recorder'
import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import { defineChain } from '@quorate/user-chains/define-chain'
import { expect, test } from 'vitest'
import { recordRun } from '../testing/record-run.ts'
import { type ChainAt, chainAt } from './chain-at.ts'
import { threatTo } from './reversal-at.ts'

/** Records a selfish miner with 40%, and finds a moment at which its private branch is two blocks ahead. */
function attacked(rules: Omit<ChainDeclaration, 'name'>, parameters = {}) {
  const recording = recordRun({
    protocol: defineChain({ name: 'chain-in-lab', ...rules }).name,
    network: 'lan',
    workload: 'none',
    until: 30,
    byzantine: ['0=cheating'],
    hashPower: [40, 20, 20, 20],
    parameters,
  })
  const chain = recording.family.chain as RecordedChain
  // With one level shown, the tip is not among the blocks.
  const at = chain.blocks
    .map(({ foundMicros }) => chainAt(recording, foundMicros, 1))
    .find((one) =>
      one?.privateBranches.some(({ height }) => height === one.tip.height + 2),
    ) as ChainAt
  return { ...chain, at, forkHeight: at.privateBranches[0]?.forkHeight as number }
}

test('a private branch threatens only the blocks above its fork', () => {
  const { at, risk, forkHeight } = attacked({})
  expect(threatTo(forkHeight, at, risk)).toBeUndefined()
  expect(threatTo(forkHeight + 1, at, risk)?.chance).toBe(1)
})

test('under a checkpoint, the chances are measured and none comes from the formula', () => {
  const { at, risk, forkHeight } = attacked({
    head: (current, added) =>
      added.work > current.work && current.height - current.commonAncestor(added).height < 10
        ? added
        : current,
  })
  const bounds = risk.measured?.chances.flatMap((one, i) => (one.isUpperBound ? [i + 1] : []))
  expect(bounds).toEqual([10, 11, 12])
  const threat = threatTo(forkHeight + 1, at, risk)
  expect(threat).toEqual({
    own: (threat?.others as number) + 2,
    others: at.tip.height - forkHeight,
  })
})

test('a block is recorded with its difficulty, timestamp and uncles', () => {
  const { blocks } = attacked(
    {
      difficulty: () => 2,
      uncles: (parent, { children }) =>
        children(parent.parent).filter((one) => one.height > 0 && one !== parent),
    },
    { attackTimestamps: 2 },
  )
  const own = blocks.find(({ miner }) => miner === 0)
  expect(own?.shownFields?.difficulty).toBe(2)
  expect(own?.shownFields?.timeMs).toBeGreaterThan((own?.foundMicros as number) / 1_000 + 60_000)
  const [uncle] = blocks.flatMap(({ shownFields }) => shownFields?.uncles ?? [])
  expect(blocks).toContainEqual(
    expect.objectContaining({ name: uncle?.name, height: uncle?.height }),
  )
})

test('a signed chain has no chances of reversal', () => {
  const { name } = defineChain({
    name: 'signed-in-lab',
    signAtMs: ({ height, timeMs }, { maker, nodes }) =>
      (height + 1) % nodes === maker ? timeMs + 10_000 : undefined,
  })
  const { chain } = recordRun({ protocol: name, until: 3, workload: 'none' }).family
  expect(chain?.risk.byDepth).toEqual([])
})
