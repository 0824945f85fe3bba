import fc from 'fast-check'
import { expect, test } from 'vitest'
import { backupOf, snapshotIn } from './backup-file.ts'

test('a backup restores its snapshot, and is rejected if truncated or corrupt', () => {
  fc.assert(
    fc.property(fc.array(fc.uint8Array()), fc.nat(), (pieces, anywhere) => {
      const backup = Buffer.concat(backupOf(pieces))
      expect(snapshotIn(backup, 'file')).toEqual(Buffer.concat(pieces))
      const position = anywhere % backup.length
      const changed = backup.map((byte, index) => (index === position ? byte ^ 1 : byte))
      for (const damaged of [backup.subarray(0, position), changed])
        expect(() => snapshotIn(damaged, 'file')).toThrow(/^file (is damaged|was not written)/)
    }),
  )
})
