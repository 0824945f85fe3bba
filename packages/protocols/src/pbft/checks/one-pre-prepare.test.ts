import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { expect, test } from 'vitest'
import { Pbft } from '../pbft.ts'

class ForgetsWhatItAssigned extends Pbft {
  override start(): void {
    super.start()
    this.assigned = this.lowWatermark
  }
}

test.each([
  [Pbft, undefined],
  [ForgetsWhatItAssigned, 'node 0 accepted two batches for sequence number 1 in view 0'],
])('a primary that restarts: %o', (node, message) => {
  const scenario = {
    protocol: 'pbft',
    for: '2s',
    clients: 1,
    thinkTime: '100ms',
    faults: ['crash:0@1s+1ms'],
  }
  const { properties } = new Experiment({ ...planOf(scenario), node }).complete().report(0)
  const property = properties.find(({ name }) => name === 'one pre-prepare is accepted')
  expect([property?.held, property?.witness?.message]).toEqual([message === undefined, message])
})
