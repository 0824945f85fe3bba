import { expect, test } from 'vitest'
import { type Snapshot, SnapshotsAgree } from './snapshots-agree.ts'

function verdict(...snapshots: readonly (Snapshot | undefined)[]): string | undefined {
  const checker = new SnapshotsAgree((record: Snapshot | undefined) => record)
  for (const [node, snapshot] of snapshots.entries()) {
    checker.recorded(node, snapshot, { event: node, timeMicros: 0 })
  }
  return checker.violation?.message
}

const state = (after: number, ...bytes: number[]) => ({ after, content: Uint8Array.from(bytes) })

test('replicas that applied the same entries must have the same state', () => {
  expect(verdict(state(4, 1), state(4, 1), undefined, state(8, 2))).toBeUndefined()
  expect(verdict(state(4, 1), state(8, 2), state(4, 3))).toBe(
    'nodes 0 and 2 keep different states after 4',
  )
})
