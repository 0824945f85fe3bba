import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { explore } from '../index.ts'
import { atMostOneElected, VotesTwice } from '../testing/vote.ts'
import {
  type Counterexample,
  decodeCounterexample,
  encodeCounterexample,
  looksLikeCounterexample,
} from './counterexample.ts'

const found: Omit<Counterexample, 'schema'> = {
  quorate: '0.1.0',
  protocol: 'vote+twice',
  world: { nodes: 3, bounds: { timeouts: 2 } },
  property: 'election safety',
  message: 'nodes 0 and 2 are both elected',
  nodes: [0, 2],
  steps:
    explore({
      nodeClass: VotesTwice,
      nodes: 3,
      invariants: [atMostOneElected],
      bounds: { timeouts: 2 },
    }).violation?.path ?? [],
}
const file = encodeCounterexample(found)

/** The file with some fields changed; those that are undefined are left out. */
function changed(fields: { readonly [name: string]: unknown }): string {
  return JSON.stringify({ ...JSON.parse(file), ...fields })
}

describe('a counterexample file', () => {
  test('survives a round trip, with one line per step', () => {
    expect(found.steps).toHaveLength(6)
    expect(decodeCounterexample(file)).toEqual({ schema: 'quorate.counterexample/2', ...found })
    expect(file.split('\n').filter((line) => line.startsWith('    {"kind":'))).toHaveLength(6)
    const lasso = { ...found, lasso: 2 }
    expect(decodeCounterexample(encodeCounterexample(lasso)).lasso).toBe(2)
  })

  test('is recognized by its schema, even if damaged', () => {
    expect(looksLikeCounterexample(file)).toBe(true)
    expect(looksLikeCounterexample(file.slice(0, 60))).toBe(true)
    expect(looksLikeCounterexample('{"schema": "quorate.run/2"}')).toBe(false)
    expect(looksLikeCounterexample('quorate trace 1\n')).toBe(false)
  })

  test.for([
    [{ schema: 'quorate.counterexample/3' }, 'unsupported counterexample format'],
    [{ colour: 'red' }, "the counterexample has the unknown field 'colour'"],
    [{ protocol: 7 }, 'protocol must be a string, not 7'],
    [{ world: undefined }, "the counterexample has no 'world'"],
    [{ nodes: [1, -1] }, 'nodes[1] must be at least 0'],
    [{ steps: {} }, 'steps must be an array'],
    [{ steps: [7] }, 'steps[0] must be an object'],
    [{ steps: [{ kind: 'sleep' }] }, 'steps[0].kind must be one of deliver, lose, '],
    [{ steps: [{ kind: 'restart' }] }, "steps[0] has no 'node'"],
    [
      { steps: [{ kind: 'restart', node: 1, copy: 'first' }] },
      'steps[0].copy must be one of second',
    ],
    [{ steps: [{ kind: 'restart', node: 1.5 }] }, 'steps[0].node must be an integer'],
    [
      { steps: [{ kind: 'restart', node: 1, at: 2 }] },
      "steps[0] has the unknown field 'at': its fields are kind, node, copy, drawn",
    ],
    [{ steps: [{ kind: 'mine', node: 1, drawn: ['x'] }] }, 'steps[0].drawn[0] must be a number'],
    [{ lasso: 6 }, 'lasso must be the number of a step, 0 to 5'],
  ] as const)('with %o gets a one-line error', ([fields, reason]) => {
    const refused = () => decodeCounterexample(changed(fields))
    expect(refused).toThrow(RangeError)
    expect(refused).toThrow(reason)
  })

  test('that is nested too deeply is rejected', () => {
    const deep = `${'['.repeat(100_000)}${']'.repeat(100_000)}`
    expect(() =>
      decodeCounterexample(file.replace('"world": {', `"world": {"x": ${deep},`)),
    ).toThrow('world is nested deeper than 64 levels')
  })

  test('that was truncated or changed anywhere is parsed faithfully or gets a one-line error', () => {
    const text = fc.string({ unit: 'binary', maxLength: 3 })
    fc.assert(
      fc.property(fc.nat(file.length), fc.nat(8), text, (start, length, patch) => {
        const damaged = file.slice(0, start) + patch + file.slice(start + length)
        let read: Counterexample
        try {
          read = decodeCounterexample(damaged)
        } catch (error) {
          expect(error).toBeInstanceOf(RangeError)
          return
        }
        // Any accepted file survives a round trip.
        expect(decodeCounterexample(encodeCounterexample(read))).toEqual(read)
      }),
      { numRuns: 2_000 },
    )
  })
})
