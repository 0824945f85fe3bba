import fc from 'fast-check'
import { expect, test } from 'vitest'
import { broadcast, gSet } from './sets.ts'
import { findings, historyOf, type Step, settings } from './testing/histories.ts'

const add = (node: number, value: number, rest?: Partial<Step>): Step => ({
  node,
  f: 'broadcast',
  value,
  ...rest,
})
const read = (node: number, result: number[], atMs = 0): Step => ({ node, f: 'read', result, atMs })
const finalRead = (node: number, result: number[]): Step => ({
  ...read(node, result, 10_000),
  isFinal: true,
})

test('a message is lost if any final read lacks it, not only the last one', () => {
  const history = historyOf([add(1, 7), finalRead(0, []), finalRead(1, [7])])
  expect(broadcast.check(history, settings).properties[0]).toEqual({
    name: 'no message is lost',
    verdict: 'violated',
    examined: { count: 1, text: '1 message' },
    detail: 'n1 acknowledged message 7, but the final read of n0 lacks it',
    events: [0, 1, 2, 3],
  })
})

test('a message with an unknown outcome may vanish, but not after somebody has read it', () => {
  const start = [add(0, 1), add(2, 7, { type: 'info' })]
  expect(findings(broadcast, [...start, finalRead(0, [1])])).toEqual([])
  expect(findings(broadcast, [...start, read(1, [7]), finalRead(0, [1])])).toEqual([
    'violated: n1 returned message 7, but the final read of n0 lacks it',
  ])
})

test('stale reads and duplicates are allowed', () => {
  expect(findings(broadcast, [add(0, 1), read(0, []), finalRead(0, [1, 1])])).toEqual([])
})

test('a read may not return what was never added, added later, or refused', () => {
  const end = [add(0, 1), finalRead(0, [1])]
  expect(findings(gSet, [read(1, [1]), ...end])).toEqual([
    'violated: a read of n1 returned 1, which no client had added',
  ])
  expect(findings(gSet, [add(0, 2, { type: 'fail' }), read(1, [2]), ...end])).toEqual([
    'violated: a read of n1 returned 2, although n0 refused it with abort, which means that the request had no effect',
  ])
})

test('there is no verdict without messages, or without the final read of a node', () => {
  expect(findings(broadcast, [finalRead(0, [])])).toEqual([
    'inconclusive: no message was ever read',
  ])
  const silent: Step = { node: 1, f: 'read', type: 'fail', isFinal: true }
  expect(findings(broadcast, [add(0, 1), finalRead(0, [1]), silent])).toEqual([
    'inconclusive: the final read of n1 ended with abort',
  ])
})

test('a stable latency runs from the acknowledgement to the last read that lacks the message', () => {
  const messages = [0, 1, 2, 3, 4, 5, 6]
  fc.assert(
    fc.property(fc.array(fc.subarray(messages), { maxLength: 12 }), (results) => {
      const reads = results.map((result, i) => read(i % 2, result, 100 * (i + 1)))
      const adds = messages.map((message) => add(0, message, { atMs: message }))
      const history = historyOf([...adds, ...reads, finalRead(0, messages)])
      const expected = messages
        .map((one) => Math.max(0, 100 * (results.findLastIndex((r) => !r.includes(one)) + 1) - one))
        .sort((a, b) => a - b)
      expect(broadcast.check(history, settings).stableLatenciesMs).toEqual({
        0: expected[0],
        0.5: expected[3],
        0.95: expected[6],
        0.99: expected[6],
        1: expected[6],
      })
    }),
  )
})
