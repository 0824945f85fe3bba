import type { Channels } from '@quorate/protocol-api/contract/channels'
import { expect, test } from 'vitest'
import { FaultDriver } from '../faults/fault-driver.ts'
import { parseFault } from '../faults/fault-spec.ts'
import { script } from '../testing/script.protocol.ts'
import { ScriptSimulation, send } from '../testing/script-simulation.ts'

/** At 10 ms, node 0 sends a, b and c to nodes 1 and 2. Returns what each of them receives. */
function received(specs: readonly string[], channels: Channels = 'reliable'): string[] {
  const simulation = new ScriptSimulation({ protocol: { ...script, channels } })
  const faults = specs.map((spec) => parseFault(spec, 3, []))
  void new FaultDriver(simulation.simulator, faults)
  const sends = ['a', 'b', 'c'].flatMap((text) => [send(1, text), send(2, text)])
  simulation.perform(0, 10_000, ...sends).until(20_000)
  return [1, 2].map((node) =>
    simulation.log(node).reduce((all, line) => all + line.split(' ')[1], ''),
  )
}

test.for([
  [['crash:0@10.5ms'], ['abc', 'abc']],
  [['drop-sent:0>1@10.5ms'], ['abc', 'abc']],
  [
    ['crash:0@10.5ms', 'drop-sent:0>1@10.5ms'],
    ['', 'abc'],
  ],
  [
    ['drop-sent:0>1,2@10.5ms', 'crash:0@10.5ms+1us'],
    ['', ''],
  ],
  [
    ['crash:0@10.5ms', 'drop-sent:0>2#1,3@10.5ms'],
    ['abc', 'b'],
  ],
])('under the faults %j, the receivers get %j', ([specs = [], expected]) => {
  expect(received(specs)).toEqual(expected)
})

test('an ordered link loses a suffix of the messages of a crashed sender', () => {
  expect(received(['crash:0@10.5ms', 'drop-sent:0>1#2@10.5ms'], 'fifo')).toEqual(['a', 'abc'])
})
