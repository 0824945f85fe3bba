import { Recorder, type Recording } from '@quorate/lab-recorder'
import { scaled } from '@quorate/primitives/testing/scaled'
import { planOf, type Scenario } from '@quorate/simulator/experiments'
import { defineChain } from '@quorate/user-chains/define-chain'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { toneOf } from '../../ui/period-tone.ts'
import { latestAt } from '../playback.ts'
import { headTonesAt, positionsAt, slotsAt } from '../slots/slots-at.ts'
import { type ChainAt, chainAt } from './chain-at.ts'
import { submittedBlocksOf } from './submitted-blocks.ts'
import { type TreeLayout, treeLayoutOf } from './tree-layout.ts'

defineChain({
  name: 'signed',
  signAtMs: (parent, { random }) => parent.timeMs + 1 + Math.floor(60_000 * random()),
})

/** Short windows, so that most forks are older than their window. */
function windowsOf(scenario: Scenario, eventsInWindow = 500): Recording[] {
  const recorder = new Recorder(planOf(scenario), { eventsInWindow, playsOn: true })
  const windows: Recording[] = []
  while (!windows.at(-1)?.isOver) if (recorder.advance(10_000)) windows.push(recorder.takeWindow())
  return windows
}

/** Two overlapping partitions of seven nodes, which give up to seven heads, and forks of forks. */
const partitions = fc.array(
  fc.tuple(
    fc.array(fc.nat(3), { minLength: 5, maxLength: 5 }),
    fc.nat(300),
    fc.integer({ min: 100, max: 600 }),
  ),
  { minLength: 2, maxLength: 2 },
)

type Cut = [sides: number[], atSeconds: number, lastsSeconds: number]

const fourSides: Cut[] = [[[1, 2, 2, 3, 3], 50, 600]]

function faultOf([rest, at, lasts]: Cut): string {
  const sides = Map.groupBy([0, 1, ...rest].entries(), ([, side]) => side)
  const texts = [...sides.values()].map((side) => side.map(([node]) => node).join())
  return `partition:${texts.join('|')}@${at}s+${lasts}s`
}

function checkLayout(at: ChainAt, { blocks }: TreeLayout): void {
  const parents = new Map(at.blocks.map(({ index, parent }) => [index, parent]))
  const ancestorsOf = (index: number | undefined): number[] =>
    index === undefined ? [] : [index, ...ancestorsOf(parents.get(index))]
  const shown = new Set(blocks.map(({ block }) => block.index))
  const chains = at.heads.map((head) => ancestorsOf(head.index))
  // The base of a head's chain with itself is that head.
  const bases = chains.flatMap((one) =>
    chains.map((other) => one.find((index) => other.includes(index))),
  )
  expect(bases.filter((base) => !shown.has(base as number))).toEqual([])
  expect(new Set(blocks.map(({ block, row }) => `${row} ${block.height}`)).size).toBe(shown.size)
  const wrongLinks = blocks.filter(({ block, from }) => {
    const nearest = ancestorsOf(block.parent).find((index) => shown.has(index))
    return from?.block.index !== nearest && (from !== undefined || block.state !== 'stale')
  })
  expect(wrongLinks).toEqual([])
}

function checkTones(recording: Recording, micros: number, { heads }: ChainAt): void {
  expect(new Set(heads.map(({ tone }) => tone)).size).toBe(heads.length)
  const ofNodes = recording.nodeStates.map((states) =>
    toneOf(latestAt(states, micros)?.summary?.period),
  )
  expect(ofNodes).toEqual(
    ofNodes.map((_, node) => heads.find(({ tipOf }) => tipOf.includes(node))?.tone),
  )
}

test.each<Scenario>([
  { protocol: 'signed' },
  { protocol: 'nakamoto', network: 'wan', parameters: { targetSpacingSeconds: 10 } },
])('the tree of $protocol shows every head in its own colour, and every base', (chain) => {
  let maxHeads = 0
  fc.assert(
    fc.property(partitions, fc.nat(1_000), fc.nat(600), (cuts, seed, extraWidth) => {
      const faults = cuts.map(faultOf)
      const scenario = { ...chain, nodes: 7, workload: 'none', for: '700s', faults, seed }
      for (const recording of windowsOf(scenario)) {
        const { fromMicros, toMicros } = recording
        for (const micros of [fromMicros, (fromMicros + toMicros) / 2, toMicros]) {
          const at = chainAt(recording, micros) as ChainAt
          const sizes = { width: 250 + extraWidth, columnWidth: 99, foldWidth: 20 }
          checkLayout(at, treeLayoutOf(at, sizes))
          checkTones(recording, micros, at)
          maxHeads = Math.max(maxHeads, at.heads.length)
        }
      }
    }),
    { numRuns: scaled(5), examples: [[fourSides, 1, 0]] },
  )
  expect(maxHeads).toBeGreaterThanOrEqual(3)
})

test("after a reorg, the tree shows the reader's blocks, or says where they are", () => {
  const requests = ['submit a at 0@1s', 'submit b at 1@100s', 'submit b at 2@100s']
  const faults = ['partition:0|1,2,3@0s+300s']
  const scenario = { protocol: 'signed', nodes: 4, workload: 'none', for: '400s', faults, requests }
  const [recording] = windowsOf(scenario, 100_000) as [Recording]
  const at = chainAt(recording, recording.toMicros) as ChainAt
  const submitted = submittedBlocksOf(recording, at, recording.toMicros)
  const wanted = [...submitted.keys()]
  expect(wanted.map(({ state }) => state).sort()).toEqual(['chain', 'stale'])
  expect([...submitted.values()]).toEqual([1, 1])
  const layoutIn = (width: number) =>
    treeLayoutOf(at, { width, columnWidth: 99, foldWidth: 20 }, wanted)
  expect(layoutIn(460).blocks.map(({ block }) => block)).toEqual(expect.arrayContaining(wanted))
  const [onChain, stale] = wanted
  const { blocks, outOfView } = layoutIn(340)
  expect(blocks.map(({ block }) => block)).toContain(stale)
  expect(blocks.flatMap(({ folded }) => folded)).toContain(onChain)
  expect(outOfView).toEqual([])
  expect(layoutIn(100).outOfView).toEqual(wanted)
})

test('a stale branch that is drawn in part counts its other blocks', () => {
  const faults = ['partition:0|1,2,3@0s+600s']
  const requests = ['submit a at 0@1s']
  const scenario = { protocol: 'signed', nodes: 4, workload: 'none', for: '700s', faults, requests }
  const [recording] = windowsOf(scenario, 100_000) as [Recording]
  const at = chainAt(recording, recording.toMicros) as ChainAt
  const branch = at.blocks.filter(({ state, miner }) => state === 'stale' && miner === 0)
  expect(branch.length).toBeGreaterThan(10)
  for (const wanted of [branch.slice(0, 1), branch.slice(5, 6)])
    for (const width of [340, 460, 600]) {
      const { blocks } = treeLayoutOf(at, { width, columnWidth: 99, foldWidth: 20 }, wanted)
      const counted = blocks.flatMap((one) => [...one.folded, one.block, ...one.foldedAfter])
      expect(counted.filter((block) => branch.includes(block))).toHaveLength(branch.length)
    }
})

test('nine nodes that are all cut off have nine colours', () => {
  const faults = ['partition:0|1|2|3|4|5|6|7|8@0s']
  const scenario = { protocol: 'signed', nodes: 9, workload: 'none', for: '600s', faults }
  const recording = windowsOf(scenario).at(-1) as Recording
  const at = chainAt(recording, recording.toMicros) as ChainAt
  expect(at.heads).toHaveLength(9)
  checkTones(recording, recording.toMicros, at)
})

test.each(['praos', 'gasper'])(
  'the slots of %s keep three heads and their base in view',
  (protocol) => {
    const faults = ['partition:0,1,2|3,4|5@0s']
    const scenario = { protocol, nodes: 6, workload: 'none', for: '300s', faults }
    const [recording] = windowsOf(scenario, 100_000) as [Recording]
    const { toMicros } = recording
    const heads = new Set([...positionsAt(recording, toMicros).values()].map(({ head }) => head))
    const { blocks = [] } = slotsAt(recording, toMicros, 0, 3) ?? {}
    expect(heads.size).toBeGreaterThanOrEqual(3)
    expect(blocks.map(({ key }) => key)).toEqual(expect.arrayContaining([...heads]))
    expect(blocks[0]?.height).toBe(0)
    expect(new Set(headTonesAt(recording, toMicros).values()).size).toBe(heads.size)
  },
)
