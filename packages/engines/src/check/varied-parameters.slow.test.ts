import { defineProtocol, durable, machine, natural, type RequestId, union } from '@quorate/core'
import { expect, test } from 'vitest'
import { check } from './check.ts'
import type { CheckOptions } from './check-options.ts'

interface Counter {
  /** The name of its only parameter. */
  readonly name: string
  readonly valuesToTry?: readonly number[]
  readonly isBroken: (total: number, parameter: number) => boolean
}

let defined = 0

function checked({ name, valuesToTry, isBroken }: Counter, options: CheckOptions = {}) {
  const limits = { initial: 40, minimum: 1, maximum: 1e6 }
  class Node extends machine({
    state: { total: durable(natural) },
    message: union({}),
    record: union({ added: {} }),
    command: union({ add: {} }),
    timers: [],
    parameters: {
      [name]: { what: '', unit: 'items', ...limits, ...(valuesToTry && { valuesToTry }) },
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

test('a violation that needs a guessed value says so in its headline', async () => {
  const report = await checked({ name: 'acksPerWrite', isBroken: failsIfSmall })
  expect(report.parameters).toMatchObject([{ varied: 'guessed' }])
  expect(report.explanation?.summary).toContain(
    `This run needs acksPerWrite=${report.neededGuesses?.acksPerWrite}, which the check guessed`,
  )
})

test('a guessed value that only makes the run shorter is not blamed', async () => {
  // The first simulation, which keeps the defaults, is too short for this.
  const isBroken = (total: number, parameter: number) => total > 5 * parameter
  const report = await checked({ name: 'compactEvery', isBroken })
  expect(report.simulations?.failure?.shrunk?.scenario.parameters).toHaveProperty('compactEvery')
  expect(report.neededGuesses).toBeUndefined()
})
