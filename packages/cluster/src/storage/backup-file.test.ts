import { createHash } from 'node:crypto'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { BackupFormatError, backupFile, readBackup } from './backup-file.ts'

const sha256 = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest()
const info = fc.record(
  {
    cluster: fc.string({ unit: 'grapheme' }),
    isLocal: fc.boolean(),
    directoryIds: fc.array(fc.uuid(), { minLength: 1 }),
  },
  { requiredKeys: ['cluster', 'isLocal'] },
)
const chunks = fc.array(fc.uint8Array({ maxLength: 600, size: 'max' }), { maxLength: 4 })

test('a backup restores its snapshot and its info, and is rejected if truncated or corrupt', () => {
  fc.assert(
    fc.property(info, chunks, fc.nat(), (info, snapshot, anywhere) => {
      const file = [...backupFile(info, snapshot)]
      const read = readBackup(file)
      expect([read.info, Buffer.concat(read.snapshot)]).toEqual([info, Buffer.concat(snapshot)])
      const whole = Buffer.concat(file)
      const position = anywhere % whole.length
      const changed = whole.map((byte, index) => (index === position ? byte ^ 1 : byte))
      for (const damaged of [whole.subarray(0, position), changed])
        expect(() => readBackup([damaged])).toThrow(BackupFormatError)
    }),
  )
})

test('a backup has the length and the hash that etcdctl requires of a snapshot', () => {
  for (let length = 0; length <= 512; length += 1) {
    const file = Buffer.concat([
      ...backupFile({ cluster: '', isLocal: false }, [Buffer.alloc(length)]),
    ])
    expect(file.length % 512).toBe(32)
    expect(file.subarray(-32)).toEqual(sha256(file.subarray(0, -32)))
  }
})

test('a backup of format 1 can be read', () => {
  const snapshot = Buffer.from('the snapshot')
  const read = readBackup([Buffer.from('quorate backup 1\n'), snapshot, sha256(snapshot)])
  expect(read).toEqual({ info: { cluster: '', isLocal: false }, snapshot: [snapshot] })
})
