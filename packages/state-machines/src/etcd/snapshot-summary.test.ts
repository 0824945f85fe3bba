import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeCommand } from '../key-value-command.ts'
import { joinPieces } from '../pieces.ts'
import { withBumpedRevision } from './snapshot.ts'
import { SnapshotSummary } from './snapshot-summary.ts'
import { EtcdStore } from './store.ts'

const steps = fc.array(
  fc.tuple(
    fc.constantFrom('put', 'put', 'delete', 'compact', 'clear', 'restore'),
    fc.constantFrom('a', 'b', 'c'),
    fc.nat(3),
  ),
  { maxLength: 30, size: 'max' },
)

test('a summary has the keys and the revision of the store, however its snapshot is split', () => {
  fc.assert(
    fc.property(steps, fc.integer({ min: 1, max: 300 }), (steps, size) => {
      const store = new EtcdStore()
      for (const [kind, key, number] of steps) {
        if (kind === 'compact')
          store.history.compact(Math.max(store.history.compacted, store.revision - number))
        else if (kind === 'clear') store.history.clear()
        else if (kind === 'restore')
          store.restore(joinPieces([...withBumpedRevision(store.pieces(), number)]))
        else store.apply(encodeCommand({ kind, key, value: 'v'.repeat(70 * number) }))
      }
      const withTrailer = joinPieces([store.snapshot(), Uint8Array.of(1, 2, 3)])
      const summary = new SnapshotSummary()
      for (let start = 0; start < withTrailer.length; start += size)
        summary.add(withTrailer.subarray(start, start + size))
      expect([summary.keys, summary.revision]).toEqual([
        store.history.live.count(''),
        store.revision,
      ])
    }),
  )
})
