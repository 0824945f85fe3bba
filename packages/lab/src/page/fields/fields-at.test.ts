import type {
  ClientMessage,
  FieldRecording,
  RecordedField,
} from '@quorate/lab-recorder/field-recording'
import { expect, test } from 'vitest'
import { clientsAt, usedFields, valueAt } from './fields-at.ts'

function field(name: string, ...later: [step: number, text: string][]): RecordedField {
  const values = [[-1, '0'] as const, ...later].map(([step, text]) => ({ step, text }))
  return { name, initial: '0', values }
}

const empty: FieldRecording = { nodes: [], monitors: [], clientMessages: [], clients: 0 }

test('a field has its old value only at the step that changes it', () => {
  expect([2, 3, 4].map((step) => valueAt(field('token', [3, '1']), step))).toEqual([
    { text: '0', before: undefined },
    { text: '1', before: '0' },
    { text: '1', before: undefined },
  ])
})

test('a node shows the fields that any node of its role changes', () => {
  const nodes = [
    [field('token', [1, '1']), field('counter')],
    [field('token'), field('counter', [2, '1'])],
    [field('token'), field('counter')],
  ]
  const namesOf = (node: number) =>
    usedFields({ ...empty, nodes }, ['lock', 'store', 'store'], node).map(({ name }) => name)
  expect([0, 1, 2].map(namesOf)).toEqual([['token'], ['counter'], ['counter']])
})

test('a late reply to an earlier request is not shown as the reply to the latest request', () => {
  const sent = [
    ['request', 'first'],
    ['request', 'second'],
    ['reply', 'first'],
    ['reply', 'second'],
  ] as const
  const clientMessages = sent.map(
    ([kind, request], step): ClientMessage => ({
      kind,
      request,
      step,
      client: 0,
      node: 0,
      text: '',
      atMicros: 0,
    }),
  )
  const replyAt = (step: number) => clientsAt({ ...empty, clientMessages }, step)[0]?.reply
  expect([replyAt(2), replyAt(3)]).toEqual([undefined, clientMessages[3]])
})
