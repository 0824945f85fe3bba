import { Random } from '@quorate/primitives/random'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Json, JsonObject } from '../../messages/json.ts'
import type { Workload } from '../../messages/workload.ts'
import { MalformedReply, RequestFailed } from '../errors.ts'
import { findings, historyOf, perform, type Step, settings } from './testing/histories.ts'
import { workloads } from './workloads.ts'

const named = (name: string) => workloads.find((one) => one.name === name) as Workload

test.each<[string, string, JsonObject, string]>([
  [
    'broadcast',
    'read',
    { value: [] },
    'read_ok must have the field "messages", but has "value" instead',
  ],
  ['broadcast', 'read', { messages: {} }, 'in read_ok, messages must be a list, but is {}'],
  [
    'broadcast',
    'broadcast',
    { message: 1 },
    'broadcast_ok must not have "message": build a new body rather than reuse the request',
  ],
  [
    'unique-ids',
    'generate',
    { id: 1, node: 'n0' },
    'generate_ok must have no fields besides "id", "type", "msg_id" and "in_reply_to", but has "node"',
  ],
  [
    'g-counter',
    'read',
    { value: '3' },
    'in read_ok, value must be an integer, but is the string "3"',
  ],
  [
    'kafka',
    'poll',
    { msgs: null },
    'in poll_ok, msgs must be an object ({} if it is empty), but is null',
  ],
  [
    'kafka',
    'poll',
    { msgs: { k: [1, 2] } },
    'in poll_ok, msgs["k"][0] must be a list of the form [offset, message], but is 1',
  ],
  [
    'txn-list-append',
    'txn',
    { txn: [['r', 1, 2]] },
    'in txn_ok, txn[0][2] must be a list, but is 2',
  ],
])('%s refuses a reply to %s of %j', (name, f, reply, message) => {
  expect(() => perform(named(name), f, 1, () => reply)).toThrow(new MalformedReply(message))
})

test("null is an empty list, as Go's nil slices require", () => {
  expect(perform(named('broadcast'), 'read', null, () => ({ messages: null }))).toEqual([])
})

test.each(workloads)('$name refuses or checks any reply, and never crashes', (workload) => {
  const atom = fc.constantFrom<Json>(null, 0, 1, -1, 0.5, 2n ** 70n, 'r', 'w', 'append', true)
  const { json } = fc.letrec<{ json: Json }>((tie) => ({
    json: fc.oneof(
      { maxDepth: 3 },
      atom,
      fc.array(tie('json'), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom('0', '1', '__proto__', 'constructor'), tie('json')),
    ),
  }))
  const fields = ['echo', 'id', 'messages', 'value', 'offset', 'offsets', 'msgs', 'txn']
  fc.assert(
    fc.property(fc.nat(), fc.array(json, { minLength: 8, maxLength: 8 }), (seed, values) => {
      const next = workload.generator(settings, new Random(seed))
      const steps = values.flatMap((junk, client): Step[] => {
        const { f, value } = next(client % settings.concurrency)
        for (const reply of [{}, ...fields.map((field) => ({ [field]: junk }))]) {
          try {
            const result = perform(workload, f, value, ({ type }) =>
              type === 'commit_offsets' ? {} : reply,
            )
            return [{ node: client, f, value, result, ...(f === 'read' && { isFinal: true }) }]
          } catch (error) {
            if (!(error instanceof MalformedReply)) throw error
          }
        }
        return []
      })
      for (const finding of findings(workload, steps))
        expect(finding).not.toMatch(/undefined|\[object/)
    }),
    { numRuns: 30 },
  )
})

test.each([
  ['broadcast', { topology: 'ring' }, /^--topology ring: must be one of grid, /],
  ['txn-rw-register', { consistencyModels: ['strong'] }, /^--consistency-models strong: must be /],
])('%s refuses the settings %j', (name, wrong, message) => {
  expect(() => named(name).generator({ ...settings, ...wrong }, new Random(1))).toThrow(message)
})

test('ids are equal whatever the order of their fields, and differ in any digit', () => {
  const ids = (...results: Json[]) =>
    findings(
      named('unique-ids'),
      results.map((result, node) => ({ node, f: 'generate', result })),
    )
  expect(ids(1, '1', 2n ** 60n, 2n ** 60n + 1n)).toEqual([])
  expect(ids({ a: 1, b: 2 }, { b: 2, a: 1 })).toEqual([
    'violated: n0 and n1 both generated the id {"b":2,"a":1}',
  ])
})

test('lin-kv takes key-does-not-exist for a read of nothing, which a completed write forbids', () => {
  const read = named('lin-kv').client(settings)({ f: 'read', value: [0, null] })
  read.next({})
  expect(read.throw(new RequestFailed(20))).toEqual({ done: true, value: [0, null] })
  const write: Step = { node: 0, f: 'write', value: [0, 3] }
  const missing: Step = { node: 1, f: 'read', value: [0, null] }
  expect(findings(named('lin-kv'), [{ ...write, type: 'info' }, missing])).toEqual([])
  expect(findings(named('lin-kv'), [write, missing])).toEqual([
    'violated: n1 said that key 0 does not exist, but at that time the key could only hold 3',
  ])
})

test('lin-kv explains a read of a value that was refused or never written', () => {
  const refused: Step = { node: 0, f: 'write', value: [0, 3], type: 'fail' }
  const read: Step = { node: 1, f: 'read', value: [0, null], result: [0, 3] }
  expect(findings(named('lin-kv'), [refused, read])).toEqual([
    'violated: n1 read 3 at key 0, but n0 refused to write that value with abort, which means that the write had no effect',
  ])
  expect(findings(named('lin-kv'), [read, refused])).toEqual([
    'violated: n1 read 3 at key 0, but at that time the key did not exist',
  ])
})

test('a register that reads as 0 before its first write gets a hint', () => {
  const read: Step = {
    node: 1,
    f: 'txn',
    value: [['r', 5, null]],
    result: [['r', 5, 0]],
    atMs: 250,
  }
  expect(findings(named('txn-rw-register'), [read])).toEqual([
    expect.stringMatching(/T1 \(n1, 0.250 s\) read key 5 as 0.* must read as null\)$/),
  ])
})

test('a violation that only the search finds names its transactions with their nodes', () => {
  const step = (node: number, f: string, value: number): Step => ({
    node,
    f: 'txn',
    value: [[f, 0, f === 'r' ? null : value]],
    result: [[f, 0, value]],
  })
  const history = historyOf([step(0, 'w', 1), step(1, 'w', 2), step(0, 'r', 2), step(1, 'r', 1)])
  const { properties } = named('txn-rw-register').check(history, {
    ...settings,
    consistencyModels: ['causal'],
  })
  expect(properties).toMatchObject([
    {
      verdict: 'violated',
      detail: expect.stringMatching(/^causality-violation-process: every order .* T1 \(n0, /),
      events: [0, 1, 2, 3, 4, 5, 6, 7],
    },
  ])
})

test('a transaction is checked against the requested model, and its reply against its request', () => {
  const append: Step = { node: 0, f: 'txn', value: [['append', 0, 1]] }
  const read: Step = { node: 1, f: 'txn', value: [['r', 0, null]] }
  expect(findings(named('txn-list-append'), [read, append])).toEqual([])
  expect(findings(named('txn-list-append'), [append, read])).toEqual([
    expect.stringMatching(/^violated: G-single-realtime: /),
  ])
  expect(findings(named('txn-list-append'), [{ ...append, result: [] }])).toEqual([
    expect.stringMatching(/^violated: mismatched-completion: /),
  ])
})
