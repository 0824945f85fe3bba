import { expect, test } from 'vitest'
import { branches, you } from '../games/gasper/validators.ts'
import { type Moment, momentsOf } from '../testing/moment.ts'
import { played } from '../testing/played.ts'
import { checkpoints, doubleFinality, finalityInPartition, gasperBreakIt } from './finality.ts'
import { type ChainBlock, chainBySlot } from './pictures/chain-by-slot.ts'

function slotsOf(
  { recording, micros }: Moment,
  status: ChainBlock['status'],
  row?: number,
): number[] {
  return chainBySlot(recording, micros, 100)
    .blocks.filter((block) => block.status === status && block.row === (row ?? block.row))
    .map(({ slot }) => slot)
}

/** The slots of the justified checkpoints, and of the last finalised block. */
function finalityOf(moment: Moment) {
  return [slotsOf(moment, 'justified'), slotsOf(moment, 'finalised').at(-1)]
}

test('a checkpoint is finalised by a vote from it to the very next one', () => {
  const finalityAfter = (moves: string) => {
    const { validators } = played(checkpoints, moves).state
    return [validators.latestJustified('A'), Math.max(0, validators.latestFinalised('A'))]
  }
  expect(['A01', 'A01 A12', 'A01 A13', 'A01 A13 A34', 'A12'].map(finalityAfter)).toEqual([
    [1, 0],
    [2, 1],
    [3, 0],
    [4, 3],
    [0, 0],
  ])
})

test('in an even partition both sides make blocks, and neither finalises', () => {
  const at = momentsOf(finalityInPartition)
  for (const words of ['cut off', 'Neither side', 'has healed'])
    expect(finalityOf(at(words))).toEqual([[12], 8])
  expect(slotsOf(at('own branch'), 'chain', 1)).toEqual([18])
  expect(slotsOf(at('Neither side'), 'chain').slice(-4)).toEqual([17, 18, 19, 20])
  expect(slotsOf(at('has healed'), 'stale')).toEqual([17, 20, 21, 24, 25])
  expect(finalityOf(at('justify checkpoint 28'))).toEqual([[28], 8])
  expect(finalityOf(at('is finalised'))).toEqual([[32], 28])
  expect(at().violated).toEqual([])
})

test.for([
  ['A01 A12 B01 B12', 'double vote', 'voted twice} in epoch 1'],
  ['A01 A12 B02 B23', 'double vote', 'voted twice} in epoch 2'],
  ['A01 A12 B03 B34', 'surround vote', 'from epoch 0 to 3 {fault:surrounds}'],
] as const)('finalising both branches with %s leaves a %s', ([moves, kind, words]) => {
  const { state, violations, narration } = played(doubleFinality, moves)
  expect(violations).toEqual(['Both branches are finalised'])
  expect(state.validators.offenceOf(you)?.kind).toBe(kind)
  expect(narration).toContain(words)
  const { validators } = played(doubleFinality, `${moves} slash`).state
  expect(branches.map((branch) => validators.isSlashed(you, [branch]))).toEqual([true, true])
})

test('a vote that avoids the surround by starting later does not count', () => {
  const { isWon, state } = played(doubleFinality, 'A01 A12 B23 B34')
  expect([isWon, state.validators.offenceOf(you)]).toEqual([false, undefined])
})

test('below a third of the stake, the same votes finalise nothing', () => {
  const { isWon, state } = played(doubleFinality, 'A01 A12 B03 B34 stake32')
  expect([isWon, state.validators.latestJustified('A')]).toEqual([false, 0])
})

test('a restart alone does not cost a validator its vote', () => {
  expect(played(gasperBreakIt, 'restartA A01').state.validators.latestJustified('A')).toBe(1)
})

test('with forged votes, a fifth of the stake finalises both branches', () => {
  const { violations } = played(gasperBreakIt, 'stake20 forgeA forgeA forgeB forgeB', [
    'attestation-signature-unchecked',
  ])
  expect(violations).toContain('Both branches are finalised')
})

test('only the outer of two votes is called a surround vote', () => {
  expect(played(doubleFinality, 'A12 B03').narration).toContain('is a {fault:surround vote}')
  expect(played(doubleFinality, 'B03 A12').narration).toContain('{fault:surrounds} this one')
})

test('a forged vote that finalised nothing is not blamed for the conflict', () => {
  const rulesOff = ['justified-is-final', 'attestation-signature-unchecked']
  expect(played(gasperBreakIt, 'A01 B02 forgeB', rulesOff).narration).not.toContain('forged')
  expect(played(gasperBreakIt, 'stake20 forgeA forgeB', rulesOff).narration).toContain('forged')
})
