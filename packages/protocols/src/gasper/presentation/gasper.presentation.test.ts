import type { SlotsItem } from '@quorate/protocol-api/contract/pictures/slots'
import type { Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import type { Gasper } from '../gasper.ts'
import { gasperPresentation } from './gasper.presentation.ts'

function runOf(scenario: Partial<Scenario>): CaptionedRun {
  const parameters = { validators: 16, slotsPerEpoch: 4, shuffleSeed: 0, ...scenario.parameters }
  return new CaptionedRun({
    protocol: 'gasper',
    workload: 'none',
    for: '20min',
    ...scenario,
    parameters,
  })
}

function itemsOf({ experiment }: CaptionedRun) {
  return gasperPresentation.picture?.items(experiment.world.hosts[0]?.node as Gasper) as SlotsItem[]
}

test('the captions follow justification and finality', () => {
  expect(
    runOf({})
      .until(200_000)
      .captions.map(({ title }) => title)
      .slice(-3),
  ).toEqual([
    'The chain grows in epoch 2; only genesis is final.',
    'Epoch 2 is justified, and only genesis is final.',
    'Epoch 3 is justified, and epoch 2 is final.',
  ])
})

test('in a long partition the captions tell of the fork and the leak, and the picture shows the stakes', () => {
  const run = runOf({
    faults: ['partition:0,1|2,3@1s'],
    parameters: { inactivityPenaltyQuotient: 64 },
  })
  expect(run.until(60_000).now).toMatch(/^The nodes follow different branches/)
  expect(run.until(400_000).now).toMatch(/^The inactivity leak/)
  expect(itemsOf(run)[0]).toMatchObject({ stakeLeft: [1, 1, 0.94, 0.94] })
  expect(run.until().now).toMatch(/^Conflicting checkpoints are finalised/)
})

test('the picture gives a block the votes for its descendants, and the boost', () => {
  const run = runOf({})
  run.experiment.world.advance(26_000_000)
  const blocks = itemsOf(run).filter((item) => item.kind === 'block')
  expect(
    blocks.map(({ slot, proposer, weight, boost }) => [slot, proposer, weight, boost]),
  ).toEqual([
    [0, undefined, 0.5, 0.1],
    [1, 1, 0.25, 0.1],
    [2, 2, 0, 0.1],
  ])
})
