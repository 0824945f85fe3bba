import { scaled } from '@quorate/primitives/testing/scaled'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { expect, test } from 'vitest'

const cutAtMicros = 5_000_000
const endMicros = 25_000_000
/** Three times the maximum leader timeout, with the default parameters. */
const maxPauseMicros = 6_000_000

/** The links between these nodes are cut from the fifth second on. */
const apart = (...pairs: readonly [number, string][]) =>
  pairs.map(([node, others]) => `cut:${node}>${others}@5s`)

/** Cuts that leave at least one node connected to a majority in both directions. */
const cuts = {
  'one node reaches all, and the others only that one': apart(
    [1, '2,3,4'],
    [2, '1,3,4'],
    [3, '1,2,4'],
    [4, '1,2,3'],
  ),
  'of the others one is not even heard': apart(
    [1, '2,3,4'],
    [2, '1,3,4'],
    [3, '1,2,4'],
    [4, '0,1,2,3'],
  ),
  'one node reaches two of the others, and the rest reaches nobody': apart(
    [0, '3,4'],
    [1, '2,3,4'],
    [2, '1,3,4'],
    [3, '0,1,2,4'],
    [4, '0,1,2,3'],
  ),
  'each hears those before it, and the first hears all': apart([1, '2,3,4'], [2, '3,4'], [3, '4']),
  'one node hears nobody': ['cut:1,2,3,4>0@5s'],
  'nobody hears one node': ['cut:0>1,2,3,4@5s'],
  'two nodes hear nobody else': ['cut:2,3,4>0,1@5s'],
}

/** The longest time after the cut in which nothing was committed. */
function worstPauseMicros(protocol: string, seed: number, faults: readonly string[]): number {
  const scenario = { protocol, seed, faults, nodes: 5, network: 'lan', for: '25s' }
  const experiment = new Experiment(
    planOf({ ...scenario, clients: 3, thinkTime: '50ms', reads: 0 }),
  )
  const { world: simulator } = experiment
  const count = simulator.onOutput
  let last = cutAtMicros
  let longest = 0
  const recordGap = () => {
    longest = Math.max(longest, simulator.nowMicros - last)
    last = Math.max(last, simulator.nowMicros)
  }
  simulator.onOutput = (node, output) => {
    count?.(node, output)
    if (output.kind === 'committed') recordGap()
  }
  experiment.complete()
  recordGap()
  expect(simulator.nowMicros).toBe(endMicros)
  expect(simulator.violation).toBeUndefined()
  return longest
}

test.each(
  ['multi-paxos', 'raft'].flatMap((protocol) =>
    Object.entries(cuts).map(([name, faults]) => ({ protocol, name, faults })),
  ),
)('$protocol makes progress when $name', ({ protocol, faults }) => {
  for (let seed = 1; seed <= scaled(2); seed += 1) {
    expect(worstPauseMicros(protocol, seed, faults)).toBeLessThan(maxPauseMicros)
  }
})
