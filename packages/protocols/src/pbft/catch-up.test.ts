import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { expect, test } from 'vitest'
import { Pbft } from './pbft.ts'

class IgnoresStatus extends Pbft {
  override onStatus(): void {}
}

function run(fault: string, node: typeof Pbft) {
  const scenario = { protocol: 'pbft', for: '8s', clients: 1, thinkTime: '200ms', faults: [fault] }
  const { verdict, properties } = new Experiment({ ...planOf(scenario), node }).complete().report(0)
  return { verdict, broken: properties.filter(({ held }) => !held).map(({ name }) => name) }
}

test('a replica that was down must catch up, even though clients are served without it', () => {
  expect(run('crash:3@1s+1s', Pbft)).toEqual({ verdict: 'held', broken: [] })
  expect(run('crash:3@1s+1s', IgnoresStatus)).toEqual({
    verdict: 'violated',
    broken: ['replicas catch up'],
  })
})

test('a replica that is permanently partitioned need not catch up', () => {
  expect(run('partition:3|rest@1s', Pbft)).toEqual({ verdict: 'held', broken: [] })
})
