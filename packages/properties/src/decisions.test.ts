import type { Checker } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { decisionChecker } from './specification/decision-monitors.ts'
import { Unanimity } from './unanimity.ts'
import { opaqueText } from './value-text.ts'

const bytes = (text: string) => Uint8Array.from(text, (character) => character.charCodeAt(0))
const proposalOf = (command: unknown) => command as Uint8Array | undefined

/** An input to the checker. The inputs happen at events 10, 20 and so on. */
type CheckerInput = readonly [
  what: 'proposed' | 'decided' | 'crashed',
  node: number,
  value?: string,
]

function after<C extends Checker>(checker: C, ...inputs: CheckerInput[]): C {
  for (const [i, [what, node, value = '']] of inputs.entries()) {
    const moment = { event: (i + 1) * 10, timeMicros: i }
    if (what === 'crashed') checker.crashed?.(node, moment)
    else if (what === 'decided')
      checker.output?.(node, { kind: 'decided', value: bytes(value) }, moment)
    else checker.proposed?.(node, bytes(value), { client: node, sequence: 1 }, moment)
  }
  checker.finished?.(new Map(), { event: 1_000, timeMicros: 1_000 })
  return checker
}

describe('agreement', () => {
  test('holds while all nodes decide the same value', () => {
    const { violation } = after(
      decisionChecker('agreement'),
      ['decided', 0, 'a'],
      ['decided', 1, 'a'],
    )
    expect(violation).toBeUndefined()
  })

  test('is broken by two nodes that decide different values, even if one has crashed since', () => {
    const checker = after(
      decisionChecker('agreement'),
      ['decided', 2, 'a'],
      ['crashed', 2],
      ['decided', 1, 'b'],
    )
    expect(checker.violation).toEqual({
      property: 'agreement',
      message: "node 2 decided 'a' and node 1 decided 'b'",
      nodes: [2, 1],
      events: [10, 30],
    })
  })
})

describe('integrity', () => {
  test('lets a node repeat its decision after a crash', () => {
    const checker = after(
      decisionChecker('integrity'),
      ['decided', 0, 'a'],
      ['crashed', 0],
      ['decided', 0, 'a'],
    )
    expect(checker.violation).toBeUndefined()
  })

  test('is violated by a second decision without a restart, and by a different one at any time', () => {
    const twice = after(decisionChecker('integrity'), ['decided', 0, 'a'], ['decided', 0, 'a'])
    expect(twice.violation?.message).toBe("node 0 decided 'a' twice")
    const other = after(
      decisionChecker('integrity'),
      ['decided', 0, 'a'],
      ['crashed', 0],
      ['decided', 0, 'b'],
    )
    expect(other.violation?.message).toBe("node 0 decided 'a', and then 'b'")
    expect(other.violation?.events).toEqual([10, 30])
  })
})

describe('validity', () => {
  test('under crash faults, a decided value was proposed', () => {
    const held = after(
      decisionChecker('validity', proposalOf),
      ['proposed', 0, 'a'],
      ['decided', 1, 'a'],
    )
    expect(held.violation).toBeUndefined()
    const broken = after(
      decisionChecker('validity', proposalOf),
      ['proposed', 0, 'a'],
      ['decided', 1, 'b'],
    )
    expect(broken.violation?.message).toBe("node 1 decided 'b', which nobody proposed")
  })

  test('under Byzantine faults, only the unanimous proposal of the correct nodes can be decided', () => {
    const same: CheckerInput[] = [
      ['proposed', 0, 'a'],
      ['proposed', 1, 'a'],
    ]
    expect(after(new Unanimity(proposalOf), ...same, ['decided', 1, 'a']).violation).toBeUndefined()
    expect(after(new Unanimity(proposalOf), ...same, ['decided', 1, 'b']).violation?.message).toBe(
      "all correct nodes proposed 'a', and node 1 decided 'b'",
    )
    const divided = after(
      new Unanimity(proposalOf),
      ...same,
      ['decided', 1, 'b'],
      ['proposed', 2, 'c'],
    )
    expect(divided.violation).toBeUndefined()
  })
})

test('a value is shown as text, or else as bytes', () => {
  expect(opaqueText(bytes('attack'))).toBe("'attack'")
  expect(opaqueText(Uint8Array.of(0xff, 0x01))).toBe('ff01')
})
