import type { Channels } from '@quorate/protocol-api/contract/channels'
import { expect, test } from 'vitest'
import { script } from '../testing/script.protocol.ts'
import { ScriptSimulation, send, setTimer } from '../testing/script-simulation.ts'
import type { DelayPattern } from './extreme-delays.ts'

const boundMicros = 5_000

function simulationWith(delays: DelayPattern, channels: Channels = 'lossy'): ScriptSimulation {
  const synchrony = { kind: 'synchronous', boundMicros, delays } as const
  return new ScriptSimulation({ synchrony, protocol: { ...script, channels } })
}

/** Node 0 sends twenty numbers at 1 µs. Returns their delays and the numbers, in the order of arrival. */
function arrivals(simulation: ScriptSimulation) {
  const sends = Array.from({ length: 20 }, (_, number) => send(1, `${number}`))
  const lines = simulation
    .perform(0, 0, ...sends)
    .until(1_000_000)
    .log(1)
    .map((line) => line.split(' '))
  return {
    delays: [...new Set(lines.map(([micros]) => Number(micros) - 1))],
    numbers: lines.map(([, number]) => Number(number)),
  }
}

test.for([
  ['fast', [1]],
  ['slow', [boundMicros]],
  ['mixed', [1, boundMicros]],
] as const)('the pattern %s has the delays %j', ([pattern, delays]) => {
  expect(arrivals(simulationWith(pattern)).delays).toEqual(delays)
})

test('with the pattern links, all messages of a link take the same time', () => {
  expect(arrivals(simulationWith('links')).delays).toHaveLength(1)
})

test('messages overtake each other only if the channels reorder', () => {
  const inOrder = Array.from({ length: 20 }, (_, number) => number)
  expect(arrivals(simulationWith('mixed', 'fifo')).numbers).toEqual(inOrder)
  expect(arrivals(simulationWith('mixed', 'reliable')).numbers).not.toEqual(inOrder)
})

test('a duplicate also arrives within Δ', () => {
  const simulation = simulationWith('slow')
  simulation.simulator.network.setDuplication(1)
  expect(arrivals(simulation)).toMatchObject({ delays: [boundMicros], numbers: { length: 40 } })
})

test('a message that takes exactly Δ comes before a timer of Δ that was set earlier', () => {
  const simulation = simulationWith('slow').perform(1, 0, setTimer('alarm', boundMicros))
  const log = simulation.perform(0, 0, send(1, 'message')).until(1_000_000).log(1)
  expect(log.map((line) => line.split(' ')[0])).toEqual(['5001', '5001'])
  expect(log[0]).toContain('message')
})
