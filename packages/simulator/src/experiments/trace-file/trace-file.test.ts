import { encode, natural, text, Writer } from '@quorate/protocol-api'
import { mixBytes } from '@quorate/protocol-api/contract/schema/hash'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Trace } from '../../simulation/trace.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import { type Scenario, ScenarioError } from '../scenario/scenario.ts'
import { decodeTraceFile, encodeTraceFile } from './trace-file.ts'

const scenario: Scenario = {
  protocol: 'raft',
  nodes: 3,
  for: '300ms',
  faults: ['crash:0@100ms+1ms'],
  title: 'Grüße – 你好',
}

const recorded = (() => {
  const experiment = new Experiment(planOf(scenario), { recordTrace: true })
  while (!experiment.advance(1e9));
  return experiment.world.trace
})()
const file = encodeTraceFile(scenario, recorded, true)

/** Returns the error for bytes that are not a trace file, and checks that it is one line. */
function errorOf(bytes: Uint8Array): string | undefined {
  try {
    decodeTraceFile(bytes)
    return undefined
  } catch (error) {
    expect(error).toBeInstanceOf(ScenarioError)
    const { message } = error as ScenarioError
    expect(message).not.toMatch(/\p{Cc}/u)
    return message
  }
}

describe('a trace file', () => {
  test('preserves the scenario and every event', () => {
    const run = decodeTraceFile(file)
    expect(run.scenario).toEqual({ version: 2, ...scenario })
    expect([run.events, run.complete]).toEqual([recorded.length, true])
    expect(run.traceHash).toBe(recorded.hash)
    expect(run.events).toBeGreaterThan(20)
    for (let event = 0; event < run.events; event++)
      expect(run.at(event)).toEqual(recorded.at(event))
    for (const event of [-1, run.events, Number.NaN]) {
      expect(() => run.at(event)).toThrow(`the trace has ${run.events}`)
    }
  })

  test('can be read at any offset of a larger buffer', () => {
    const larger = new Uint8Array(file.length + 13)
    larger.set(file, 5)
    const run = decodeTraceFile(larger.subarray(5, 5 + file.length))
    expect(run.at(7)).toEqual(recorded.at(7))
  })

  test('may hold no event at all', () => {
    const run = decodeTraceFile(encodeTraceFile(scenario, new Trace(true), false))
    expect([run.events, run.complete, run.traceHash]).toEqual([0, false, new Trace(true).hash])
  })

  test('gets a one-line error if truncated anywhere', () => {
    for (let length = 0; length < file.length; length += length < 400 ? 1 : 37) {
      expect(errorOf(file.subarray(0, length)), `cut at ${length}`).toMatch(
        length === 0 ? /^the file is empty/ : /^the trace is truncated/,
      )
    }
  })

  test('gets a one-line error if any byte is changed', () => {
    fc.assert(
      fc.property(fc.nat(file.length - 1), fc.integer({ min: 1, max: 255 }), (index, change) => {
        const damaged = file.slice()
        damaged[index] = (damaged[index] as number) ^ change
        expect(errorOf(damaged)).toMatch(
          index < 16
            ? /^(not a trace file|the trace has format)/
            : /^the trace is (truncated|damaged)/,
        )
      }),
      { numRuns: 1_000 },
    )
  })

  test('gets a one-line error if its format is newer', () => {
    const later = file.slice()
    later[14] = '9'.charCodeAt(0)
    expect(errorOf(later)).toMatch(
      /^the trace has format 9, and this version of Quorate reads 1 to 3/,
    )
  })

  test('has the names that its messages, commands and timers had when it was recorded', () => {
    const { names } = decodeTraceFile(file)
    expect(names.messages[0]).toBe('appendEntries')
    expect(names.commands).toContain('write')
    expect(names.timers).toContain('election')
  })

  test('is rejected if it has trailing bytes', () => {
    expect(errorOf(Uint8Array.of(...file, 0))).toContain('the trace is damaged')
  })

  test('gets a one-line error if forged, without allocating the sizes that it claims', () => {
    const made = (json: string, events: number, rest: Uint8Array, names?: string): Uint8Array => {
      const writer = new Writer()
      writer.raw(encode(text, `quorate trace ${names === undefined ? 1 : 2}\n`).subarray(1))
      writer.text(json)
      if (names !== undefined) writer.text(names)
      writer.raw(encode(natural, 1))
      writer.raw(encode(natural, events))
      writer.raw(rest)
      const content = writer.finish()
      const checksum = new Uint8Array(4)
      new DataView(checksum.buffer).setInt32(0, mixBytes(0, content), true)
      return Uint8Array.of(...content, ...checksum)
    }
    const hash = encode(text, '0123456789abcdef')
    const right = JSON.stringify(scenario)
    // The first format had no names.
    expect(errorOf(made(right, 0, hash))).toBeUndefined()
    expect(
      errorOf(made(right, 0, hash, '{"messages":[],"commands":[],"timers":[]}')),
    ).toBeUndefined()
    for (const bytes of [
      made('{', 0, hash),
      made('{"a":\n"\n"', 0, hash),
      made('{"protocol":"raft","nodes":0}', 0, hash),
      made('"raft"', 0, hash),
      made(right, 1, hash),
      made(right, 0, hash, 'null'),
      made(right, 0, hash, '{"messages":[7]}'),
      made(right, Number.MAX_SAFE_INTEGER, hash),
      made(right, 0, Uint8Array.of(...hash, 1, 2)),
      made(right, 0, new Uint8Array(0)),
    ]) {
      expect(errorOf(bytes)).toMatch(/^the trace cannot be read \(.+\): record it again/)
    }
  })
})
