import type { RecordedVerdict, Recording } from '@quorate/lab-recorder'
import { expect, test } from 'vitest'
import { captionOf } from './caption.ts'

const paxos: Recording['protocol'] = {
  name: 'paxos',
  title: 'Paxos',
  family: 'crash',
  shape: 'decision',
  attacks: [],
}
const caption = { title: 'A value is chosen.', reason: 'No other value can win.' }
const violations = ['promises kept', 'agreement'].map(
  (property): RecordedVerdict => ({
    property,
    status: 'violated',
    atMicros: 5,
    detail: '',
    events: [],
    moments: [],
  }),
)

test('a guarantee is shown only if the run has no planted bug and violates nothing', () => {
  expect(captionOf(caption, paxos, [], 0)).toEqual(caption)
  expect(captionOf(caption, paxos, violations, 0)).toEqual({ title: caption.title, reason: '' })
  expect(captionOf(caption, { ...paxos, bug: 'forgets' }, [], 0).reason).toBe(
    'This Paxos has the planted bug forgets.',
  )
})

test('after a violation the caption names the latest one', () => {
  expect(captionOf(caption, paxos, violations, 1).title).toBe(
    'The run has violated “promises kept”.',
  )
  expect(captionOf(caption, paxos, violations, 2).title).toBe('The run has violated “agreement”.')
})
