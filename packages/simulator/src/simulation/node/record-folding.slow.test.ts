import { expect, test } from 'vitest'
import { Experiment } from '../../experiments/experiment.ts'
import { planOf } from '../../experiments/plan/plan-of.ts'

test('a node recovers its state after many records, even though its disk keeps only a few', () => {
  const experiment = new Experiment(
    planOf({
      protocol: 'raft',
      nodes: 3,
      clients: 20,
      reads: 0,
      until: 18_000,
      faults: ['crash:all@4s+100ms'],
      for: '60s',
    }),
  )
  experiment.complete()
  const [host] = experiment.world.hosts
  expect(host?.disk.position).toBeGreaterThan(16_384)
  expect(host?.disk.recover().length).toBeLessThan(16_384)
  expect(experiment.report(0).verdict).toBe('held')
})
