import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { SeenFaults } from './seen-faults.ts'

function seenIn(settings: Partial<Scenario>) {
  const plan = planOf({ protocol: 'raft', nodes: 3, for: '3s', thinkTime: '20ms', ...settings })
  const experiment = new Experiment(plan, { collectEvidence: true })
  const seen = new SeenFaults()
  seen.watch(experiment)
  seen.add(experiment.complete())
  // Every simulated clock drifts a little.
  return seen.kinds.filter((kind) => kind !== 'drift')
}

test.for([
  ['loss:20%@0s', ['loss', 'delay']],
  ['loss:100%@0s+1ms', ['delay']],
  ['crash:0@9s', ['delay']],
  ['duplicate:20%@0s', ['duplication', 'delay']],
  ['reorder:50%@0s', ['reordering', 'delay']],
  ['crash:0@1ms+1ms', ['crash', 'restart', 'delay']],
  ['clock:0:+1ms@1ms', ['delay', 'jump']],
  ['drop-sent:0>1,2@500ms', ['delay']],
] as const)('a run with the fault %s is seen to make %j', ([fault, kinds]) => {
  expect(seenIn({ faults: [fault] })).toEqual(kinds)
})

test('a crash during an fsync is seen to lose a write', () => {
  expect(seenIn({ disk: '50ms', faults: ['crash:all@2900ms'] })).toContain('lostWrite')
})

test('a synchronous protocol has seen no delay while its messages take less than Δ', () => {
  const protocol = 'perfect-failure-detector'
  expect(seenIn({ protocol })).toEqual([])
})
