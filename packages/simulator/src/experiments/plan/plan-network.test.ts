import { expect, test } from 'vitest'
import { meanLatency } from '../../simulation/network/latency.ts'
import { Experiment } from '../experiment.ts'
import { wholeNetworkOf } from './plan-network.ts'
import { planOf } from './plan-of.ts'

const network = {
  regions: ['a', 'b', 'c', 'd', 'e'],
  roundTripMs: [
    [0, 10, 20, 30, null],
    [null, null, 0, null, null],
    [20, 0, 0, null, null],
    [30, null, null, 0, null],
    [null, null, null, null, 0],
  ],
}
const scenario = { protocol: 'raft', network, for: '3s' }

test('unmeasured pairs in use are refused, and the first ones are named', () => {
  expect(() => planOf(scenario)).toThrow(
    /^network: no latency is measured between 'a' and 'e', between 'b' and 'd', between 'b' and 'e', and for 3 more: .* other regions$/,
  )
  expect(() => planOf({ ...scenario, regions: 'a=2,b=1,d=0' })).toThrow("between 'b' and 'd':")
})

test.each(['a=1,b=1,c=1', 'a=3,b=0,d=0'])('%s needs none of the unmeasured pairs', (regions) => {
  const plan = planOf({ ...scenario, regions })
  expect(plan.network.latency.flat().map(meanLatency)).not.toContain(Number.NaN)
  expect(new Experiment(plan).complete().report(0).verdict).toBe('held')
})

test('in a description, null is unmeasured unless the other direction is given, and 0 is one zone', () => {
  const { protocol } = planOf({ protocol: 'raft' })
  const { latency } = wholeNetworkOf(scenario, protocol)
  expect(latency[1]?.map(meanLatency)).toEqual([5_000, 45, 45, Number.NaN, Number.NaN])
})
