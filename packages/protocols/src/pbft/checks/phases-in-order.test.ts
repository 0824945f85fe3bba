import { expect, test } from 'vitest'
import { NewView, nullBatch, nullDigest, type PbftRecord, PrePrepare } from '../pbft.messages.ts'
import { PhasesInOrder } from './phases-in-order.ts'

const signature = new Uint8Array(0)
const leave = (view: number): PbftRecord => ({ kind: 'viewChange', view })
const enter = (view: number): PbftRecord => ({
  kind: 'newView',
  newView: NewView({ view, viewChanges: [], prePrepares: [], signature }),
})
const accept = (view: number, sequence = 1): PbftRecord => ({
  kind: 'prePrepare',
  prePrepare: PrePrepare({ view, sequence, digest: nullDigest, signature }),
  batch: nullBatch,
})

function violationOf(...records: PbftRecord[]): string | undefined {
  const checker = new PhasesInOrder({ nodes: [0], parameters: { logWindow: 4 } })
  for (const [event, record] of records.entries())
    checker.recorded(0, record, { event, timeMicros: 0 })
  checker.finished()
  return checker.violation?.message
}

test('a replica may enter a later view with or without sending a view change', () => {
  expect(violationOf(accept(0), leave(1), enter(1), accept(1), enter(3))).toBeUndefined()
})

test('a replica must not accept a pre-prepare during a view change', () => {
  expect(violationOf(leave(1), accept(1))).toBe(
    'node 0 accepted a pre-prepare of view 1 while it was changing to view 1',
  )
})

test('a replica must not accept a pre-prepare above its high watermark', () => {
  expect(violationOf(accept(0, 4))).toBeUndefined()
  expect(violationOf(accept(0, 5))).toBe(
    'node 0 accepted sequence number 5, above its high watermark 4',
  )
})

test('a replica must not enter a view twice, or an earlier one', () => {
  expect(violationOf(enter(1), enter(1))).toBe('node 0 entered view 1 while it was in view 1')
  expect(violationOf(leave(2), enter(1))).toBe(
    'node 0 entered view 1 while it was changing to view 2',
  )
})
