import { Random } from '@quorate/primitives/random'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Json, JsonObject } from '../../messages/json.ts'
import { newServices } from './services.ts'

function serviceNamed(name: string, seed = 1) {
  const service = newServices(new Random(seed)).get(name)!
  return {
    request: (body: JsonObject) => service('n0', body),
    read: (sender: string, key: Json) => service(sender, { type: 'read', key }).value,
    write: (sender: string, key: Json, value: Json) =>
      service(sender, { type: 'write', key, value }),
    cas: (sender: string, key: Json, from: Json, to: Json) =>
      service(sender, { type: 'cas', key, from, to }),
  }
}

const seeds = Array.from({ length: 50 }, (_, seed) => seed)

test('lin-kv compares keys and values as JSON, and creates a key only on request', () => {
  const { request, read, cas } = serviceNamed('lin-kv')
  expect(cas('n0', 1, 0, 1)).toMatchObject({ type: 'error', code: 20 })
  request({ type: 'cas', key: 1, to: { a: 1, b: 2 }, create_if_not_exists: true })
  expect(read('n1', '1')).toBeUndefined()
  expect(cas('n1', 1, { a: 1 }, null)).toMatchObject({ type: 'error', code: 22 })
  expect(cas('n1', 1, { b: 2, a: 1 }, null)).toEqual({ type: 'cas_ok' })
  expect(request({ type: 'read', key: 1 })).toEqual({ type: 'read_ok', value: null })
})

test('lin-tso counts from 0', () => {
  const { request } = serviceNamed('lin-tso')
  expect([request({ type: 'ts' }).ts, request({ type: 'ts' }).ts]).toEqual([0, 1])
})

test.each(['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'])('%s answers any request', (name) => {
  const { request } = serviceNamed(name)
  expect(request({ type: 'delete', key: 1 })).toMatchObject({ type: 'error', code: 10 })
  expect(request({ type: 'read' }).type).toBe('error')
  const junk = fc.jsonValue({ maxDepth: 1 })
  const type = fc.oneof(fc.constantFrom('read', 'write', 'cas', 'ts'), junk)
  const body = fc.record(
    { type, key: junk, value: junk, from: junk, to: junk },
    { requiredKeys: [] },
  )
  fc.assert(
    fc.property(body, (one) => /_ok$|^error$/.test(request(one as JsonObject).type as string)),
  )
})

test('seq-kv gives two stale replies, and then the latest value', () => {
  for (const seed of seeds) {
    const { read, write } = serviceNamed('seq-kv', seed)
    for (let value = 1; value <= 100; value++) write('n0', 'k', value)
    expect([1, 2, 3].map(() => read('n1', 'k') === 100)).toEqual([false, false, true])
  }
})

test('a write or a successful cas brings a sender of seq-kv up to date, even if it changes nothing', () => {
  const { read, write, cas } = serviceNamed('seq-kv')
  write('n1', 'sync', 0)
  write('n0', 'k', 1)
  write('n1', 'sync', 0)
  expect(read('n1', 'k')).toBe(1)
  write('n0', 'k', 2)
  expect(cas('n1', 'k', 1, 1)).toMatchObject({ code: 22 })
  expect(read('n1', 'k')).toBe(2)
})

test('seq-kv does not leave a reader behind for ever while a key keeps changing', () => {
  const { read, write } = serviceNamed('seq-kv')
  const isFresh = (value: number) => write('n0', 'k', value) && read('n1', 'k') === value
  expect(seeds.filter(isFresh)).toEqual([8, 17, 26, 35, 44])
})

test("each sender's replies from seq-kv follow the one order of all writes", () => {
  const request = fc.tuple(fc.nat(2), fc.nat(2), fc.constantFrom('read', 'read', 'write', 'cas'))
  fc.assert(
    fc.property(fc.nat(), fc.array(request, { maxLength: 300, size: 'max' }), (seed, requests) => {
      const { read, write, cas } = serviceNamed('seq-kv', seed)
      const states: (Json | undefined)[][] = [[]]
      const positions = [0, 0, 0]
      for (const [node, key, kind] of requests) {
        const sender = `n${node}`
        const value = kind === 'write' ? undefined : read(sender, key)
        if (kind !== 'write') {
          positions[node] = states.findIndex(
            (state, i) => i >= positions[node]! && state[key] === value,
          )
          expect(positions[node]).not.toBe(-1)
        }
        if (kind === 'read') continue
        const next = states.length
        const reply =
          kind === 'write' ? write(sender, key, next) : cas(sender, key, value ?? 0, next)
        if (reply.type === 'error') continue
        if (kind === 'cas') expect(states.at(-1)![key]).toBe(value)
        positions[node] = states.push(Object.assign([...states.at(-1)!], { [key]: next })) - 1
      }
    }),
    { numRuns: 30 },
  )
})

test('lww-kv can hide a write from its sender, go back, and keep the earlier of two writes', () => {
  const runs = seeds.map((seed) => {
    const { read, write } = serviceNamed('lww-kv', seed)
    write('n0', 'k', 1)
    write('n0', 'k', 2)
    return [1, 2, 3, 4, 5, 6].map(() => Number(read('n0', 'k') ?? 0)).join('')
  })
  for (const anomaly of [/^0/, /20/, /111$/])
    expect(runs).toContainEqual(expect.stringMatching(anomaly))
  for (const run of runs) expect(run).toMatch(/(111|222)$/)
})
