import { durable, machine, natural, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol, type ProtocolDeclaration } from '@quorate/protocols/define-protocol'
import { assertHeld } from 'quorate/assert-held'
import { expect, test } from 'vitest'
import { check } from './check.ts'
import type { CheckOptions } from './check-options.ts'

interface Counter {
  /** The name of the parameter that `isBroken` gets. */
  readonly name: string
  readonly valuesToTry?: readonly number[]
  readonly isBroken: (total: number, parameter: number) => boolean
  readonly declaration?: Pick<ProtocolDeclaration, 'checkParameters' | 'defaultParameters'>
  /** The name of a second count, which has no `valuesToTry`. */
  readonly other?: string
}

let defined = 0

function checked(
  { name, valuesToTry, isBroken, declaration, other }: Counter,
  options: CheckOptions = {},
) {
  const limits = { initial: 40, minimum: 1, maximum: 1e6 }
  class Node extends machine({
    state: { total: durable(natural) },
    message: union({}),
    record: union({ added: {} }),
    command: union({ add: {} }),
    timers: [],
    parameters: {
      [name]: { what: '', unit: 'items', ...limits, ...(valuesToTry && { valuesToTry }) },
      ...(other && { [other]: { what: '', unit: 'items', ...limits } }),
    },
  }) {
    propose(_: unknown, request: RequestId) {
      this.record({ kind: 'added' })
      this.host.reply(request, { kind: 'done', result: new Uint8Array() })
    }
    apply() {
      this.total += 1
    }
    start() {}
    receive() {}
    timeout() {}
  }
  const protocol = defineProtocol({
    name: `counter-${++defined}`,
    family: 'crash',
    shape: 'none',
    node: Node,
    ...declaration,
    roles: { store: { count: 1, crashes: 'recover' } },
    invariants: [
      {
        property: 'intact',
        broken(nodes) {
          const node = nodes.get(0)
          if (!node || !isBroken(node.total, node.parameters[name] as number)) return undefined
          return { nodes: [0], message: 'the counter is broken' }
        },
      },
    ],
  })
  return check(protocol, { steps: 2_000, threads: 1, ...options })
}

const failsIfSmall = (total: number, parameter: number) => total > 0 && parameter < 10

test.each(['compactEvery', 'rotateEvery'])(
  'a bug behind a declared value is found if the parameter is called %s',
  async (name) => {
    const report = await checked({ name, valuesToTry: [2], isBroken: failsIfSmall })
    expect(report).toMatchObject({
      verdict: 'violated',
      parameters: [{ name, values: [2, 40], varied: 'declared' }],
    })
    expect(report.explanation?.summary).toMatch(/the counter is broken\.$/)
  },
)

test.each(['writeAcks', 'acksPerWrite'])(
  'a parameter without values to try keeps its default if it is called %s',
  async (name) => {
    const { verdict, parameters } = await checked({ name, valuesToTry: [], isBroken: failsIfSmall })
    expect([verdict, parameters]).toEqual(['held', [{ name, values: [40] }]])
  },
)

test('the deep search tries the declared values, unless the user has set one', async () => {
  const counter = { name: 'limit', valuesToTry: [2], isBroken: failsIfSmall }
  const options = { search: 'deep', steps: 100_000 } as const
  expect((await checked(counter, options)).verdict).toBe('violated')
  const { parameters } = await checked(counter, { ...options, parameters: { limit: 20 } })
  expect(parameters).toEqual([{ name: 'limit', values: [20] }])
})

test.each(['window', 'capacity', 'quorum'])(
  'a violation that needs a guessed value is inconclusive if the parameter is called %s',
  async (name) => {
    const report = await checked({ name, isBroken: failsIfSmall })
    const advice = `This run needs ${name}=${report.neededGuesses?.[name]}, which the check guessed, so it may not be a bug. Add valuesToTry to the declaration of ${name}:`
    expect(report).toMatchObject({
      verdict: 'inconclusive',
      because: expect.stringContaining(advice),
      parameters: [{ varied: 'guessed' }],
      explanation: { summary: expect.stringContaining(advice) },
      guessedViolation: { simulations: { failure: { property: 'intact' } } },
      properties: [{ name: 'intact', held: true }],
      deepSearch: {},
    })
    expect(() => assertHeld(report)).toThrow(/^… inconclusive: .*the counter is broken/)
  },
)

test('a violation in the deep search is inconclusive too if it needs a guessed value', async () => {
  const options = { search: 'deep', steps: 100_000 } as const
  expect(await checked({ name: 'limit', isBroken: failsIfSmall }, options)).toMatchObject({
    verdict: 'inconclusive',
    neededGuesses: { limit: expect.any(Number) },
    guessedViolation: { worlds: [{ counterexample: { property: 'intact' } }] },
    explanation: { property: 'intact' },
  })
})

test.each([
  ['the simulations', 200, {}],
  ['the deep search', 1, { search: 'deep', steps: 100_000 }],
] as const)(
  'a guessed value does not hide a later violation from %s',
  async (_, limit, options) => {
    // The first simulation, which keeps the defaults, is too short for the limit.
    const isBroken = (total: number, parameter: number) => parameter < 10 || total > limit
    const report = await checked({ name: 'compactEvery', isBroken }, options)
    expect([report.verdict, report.neededGuesses]).toEqual(['violated', undefined])
    expect(report.simulations?.failure?.shrunk?.scenario.parameters).toBeUndefined()
  },
)

test('an error that needs a guessed value is inconclusive, and any other error is thrown', async () => {
  const throwingBelow = (limit: number) => (total: number, parameter: number) => {
    if (total > 0 && parameter < limit) throw new Error('too small')
    return false
  }
  expect(await checked({ name: 'size', isBroken: throwingBelow(10) })).toMatchObject({
    verdict: 'inconclusive',
    because: expect.stringMatching(/guessed small values for size. Add valuesToTry.*too small/),
  })
  await expect(checked({ name: 'size', isBroken: throwingBelow(50) })).rejects.toThrow('too small')
})

test('a guessed value that checkParameters refuses is skipped', async () => {
  const checkParameters = ({ size = 0 }) => {
    if (size < 10) throw new RangeError('too small')
  }
  const report = await checked({
    name: 'size',
    isBroken: failsIfSmall,
    declaration: { checkParameters },
  })
  expect(report.verdict).toBe('held')
})

test.each([{}, { search: 'deep', steps: 100_000 }] as const)(
  'a default that follows from a guessed value is blamed on that guess, with the options %j',
  async (options) => {
    const declaration: Counter['declaration'] = {
      defaultParameters: (_nodes, _bound, { faults = 40 }) => ({ quorum: faults + 1 }),
    }
    const counter = { name: 'quorum', valuesToTry: [], other: 'faults', isBroken: failsIfSmall }
    expect(await checked({ ...counter, declaration }, options)).toMatchObject({
      verdict: 'inconclusive',
      neededGuesses: { faults: expect.any(Number) },
    })
  },
)
