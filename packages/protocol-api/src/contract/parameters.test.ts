import { inspect } from 'node:util'
import { describe, expect, test } from 'vitest'
import { machine, union } from './index.ts'
import { parameterValues } from './parameters.ts'

const declared = {
  timeoutMs: { what: 'a time', unit: 'ms', initial: 150, minimum: 1, maximum: 1_000 },
  entries: { what: 'a count', unit: 'entries', initial: 10, minimum: 0, maximum: 100 },
}

describe('parameters', () => {
  test('default to their declared values', () => {
    expect(parameterValues(declared)).toEqual({ timeoutMs: 150, entries: 10 })
    expect(parameterValues(declared, { entries: 0 })).toEqual({ timeoutMs: 150, entries: 0 })
    expect(parameterValues(declared, { timeoutMs: 0.5 + 1 })).toEqual({
      timeoutMs: 1.5,
      entries: 10,
    })
    expect(parameterValues({}, {})).toEqual({})
  })

  test.each<[{ readonly [name: string]: number }, string]>([
    [{ entires: 5 }, "unknown parameter 'entires': the parameters are timeoutMs, entries"],
    [{ constructor: 5 }, "unknown parameter 'constructor'"],
    [{ timeoutMs: 0 }, 'parameter timeoutMs is 0: it must be 1 to 1000 ms'],
    [{ entries: 101 }, 'parameter entries is 101: it must be 0 to 100 entries'],
    [{ entries: Number.NaN }, 'parameter entries is NaN: it must be 0 to 100 entries'],
    [{ entries: 2.5 }, 'parameter entries is 2.5: it must be a whole number (entries)'],
  ])('%j: %s', (given, reason) => {
    expect(() => parameterValues(declared, given)).toThrow(reason)
  })
})

describe("a node's parameters", () => {
  const none = union({})
  const schema = { state: {}, message: none, record: none, command: none, timers: [] }
  class Node extends machine({ ...schema, parameters: declared }) {}
  const values = parameterValues(declared)
  const { parameters } = new Node(undefined as never, values)

  test('throw for a name that is not declared', () => {
    expect(() => Reflect.get(parameters, 'entrys')).toThrow(
      "there is no parameter 'entrys': the parameters are timeoutMs, entries (Did you mean entries?)",
    )
  })

  test('otherwise behave like a plain object', async () => {
    expect(JSON.stringify(parameters)).toBe(JSON.stringify(values))
    expect({ ...parameters }).toStrictEqual(values)
    expect(structuredClone(parameters)).toStrictEqual(values)
    expect(['entries' in parameters, 'entrys' in parameters]).toEqual([true, false])
    expect(await Promise.resolve(parameters)).toBe(parameters)
    expect(Reflect.get(parameters, Symbol.iterator)).toBeUndefined()
    expect(inspect(parameters)).toContain('entries: 10')
  })

  test('can be compared, and shown when they differ', () => {
    expect(parameters).toEqual(values)
    expect(values).toStrictEqual(parameters)
    expect({ parameters }).toMatchObject({ parameters: { entries: 10 } })
    expect(parameters).toMatchInlineSnapshot(`
      {
        "entries": 10,
        "timeoutMs": 150,
      }
    `)
    expect(() => expect(parameters).toEqual({})).toThrow(/to deeply equal/)
  })
})
