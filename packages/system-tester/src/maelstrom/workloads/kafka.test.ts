import { expect, test } from 'vitest'
import type { Json } from '../../messages/json.ts'
import { kafka } from './kafka.ts'
import { checkKafka } from './kafka-checker.ts'
import type { Entry, Offset } from './kafka-client.ts'
import { findings, historyOf, perform, type Step } from './testing/histories.ts'

function send(node: number, msg: number, offset: Offset): Step {
  return { node, f: 'send', value: { key: 'k', msg }, result: { key: 'k', msg, offset } }
}

function poll(from: Offset, ...entries: Entry[]): Step {
  return { node: 1, f: 'poll', result: { offsets: { k: from }, msgs: { k: entries } } }
}

function finalPoll(...entries: Entry[]): Step {
  return { ...poll(0, ...entries), f: 'poll-all', value: { k: 0 }, isFinal: true }
}

function assign(committed: number): Step {
  return {
    node: 1,
    f: 'assign',
    value: ['k'],
    result: { keys: ['k'], committed: { k: committed } },
  }
}

const two = [send(0, 1, 10), send(0, 2, 20)]
const both = finalPoll([10, 1], [20, 2])

test('offsets may have gaps and be huge, and polls may be stale or partial', () => {
  const huge = 2n ** 60n
  const polls = [
    assign(0),
    poll(0),
    poll(0, [10, 1]),
    assign(11),
    poll(11, [20, 2], [huge, 3], [huge + 1n, 4]),
  ]
  expect(findings(kafka, [...two, send(0, 3, huge), send(0, 4, huge + 1n), ...polls])).toEqual([])
})

test('a single send is no evidence about the order or the uniqueness of offsets', () => {
  const counts = (steps: Step[]) =>
    checkKafka(historyOf(steps))
      .properties.filter(({ name }) => /has one|increasing/.test(name))
      .map(({ examined }) => examined?.count)
  expect(counts([send(0, 1, 10)])).toEqual([0, 0, 0])
  expect(counts(two)).toEqual([2, 2, 1])
})

test.each<[string, Step[]]>([
  [
    'n0 acknowledged message 1 at offset 10, but n1 acknowledged message 3 at offset 10',
    [...two, send(1, 3, 10)],
  ],
  [
    'n0 acknowledged message 2 at offset 20, but n1 returned message 2 at offset 21',
    [...two, poll(21, [21, 2])],
  ],
  ['n1 returned message 9 at offset 30, which no client had sent', [...two, poll(30, [30, 9])]],
  ['n1 returned offset 10 to a poll from offset 11', [...two, poll(11, [10, 1])]],
  ['n1 returned offset 10 after offset 20', [...two, poll(0, [20, 2], [10, 1])]],
  [
    'n0 acknowledged message 1 at offset 10, but a poll of n1 from offset 0 skipped it and returned offset 20',
    [...two, poll(0, [20, 2])],
  ],
  [
    "n0 acknowledged message 2 at offset 20, but the same client's next message at offset 10",
    two.toReversed(),
  ],
  [
    'n1 listed the committed offset 20, but no client had yet polled message 1 at offset 10',
    [...two, assign(20)],
  ],
])('it finds that %s', (sentence, steps) => {
  expect(findings(kafka, [...steps, both])[0]).toBe(`violated: in key "k", ${sentence}`)
})

test('a send with an unknown outcome may be polled, but a refused one may not', () => {
  const steps = (type: 'info' | 'fail') => [{ ...send(0, 1, 0), type }, poll(0, [0, 1])]
  expect(findings(kafka, steps('info'))).toEqual([])
  expect(findings(kafka, steps('fail'))).toEqual([
    expect.stringContaining('although n0 refused it'),
  ])
})

test('a poll that failed may have committed any offset of its keys', () => {
  const failed: Step = { node: 1, f: 'poll', type: 'fail' }
  expect(findings(kafka, [...two, assign(0), failed, assign(20), both])).toEqual([])
  expect(findings(kafka, [...two, failed, assign(20), both])).toHaveLength(1)
})

test('a node must list the offset that it has acknowledged, unless a lower one may have followed', () => {
  const committed = [...two, assign(0), poll(0, [10, 1], [20, 2])]
  expect(findings(kafka, [...committed, assign(10), both])).toEqual([
    'violated: in key "k", n1 acknowledged the commit of offset 20, but then listed 10',
  ])
  const lower = { ...poll(0, [10, 1]), node: 0 }
  const unknown: Step = { node: 0, f: 'poll', type: 'info' }
  for (const steps of [[lower, assign(10)], [unknown, assign(10)], [{ ...assign(10), node: 0 }]])
    expect(findings(kafka, [...committed, ...steps, both])).toEqual([])
})

test('a message that nobody polled is lost only if a final poll succeeded', () => {
  expect(findings(kafka, [...two, finalPoll([10, 1])])).toEqual([
    'violated: in key "k", n0 acknowledged message 2 at offset 20, but no poll returned it, not even the final ones',
  ])
  expect(findings(kafka, [...two, { ...finalPoll(), type: 'info' }])).toEqual([
    'inconclusive: a final poll of n1 ended with timeout',
  ])
})

test('the final polls reach the last offset of a node that is slow to return messages, and commit it', () => {
  const [invocation] = kafka.finalInvocations!(historyOf(two))
  const commits: Json[] = []
  let polls = 0
  const result = perform(kafka, invocation!.f, invocation!.value, ({ type, offsets }) => {
    if (type === 'poll')
      return { msgs: ++polls % 15 === 0 ? { k: [[polls / 1.5, polls / 15]] } : {} }
    commits.push(offsets!)
    return {}
  })
  expect([result, commits, polls]).toEqual([both.result, [{ k: 20 }], 30])
})
