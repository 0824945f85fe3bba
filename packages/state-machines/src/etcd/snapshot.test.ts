import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeCommand } from '../key-value-command.ts'
import { KeyValueStore } from '../key-value-store.ts'
import { joinPieces, withoutPauses } from '../pieces.ts'
import { inheritedCommand } from './inherited.ts'
import { withBumpedRevision } from './snapshot.ts'
import { EtcdStore } from './store.ts'

const key = fc.constantFrom('a', 'b', 'c', 'é')
const commands = fc.array(
  fc
    .tuple(key, fc.option(fc.string(), { freq: 3 }))
    .map(([key, value]) =>
      encodeCommand(value === null ? { kind: 'delete', key } : { kind: 'put', key, value }),
    ),
)

test('chunks capture the store at one moment, and restore it however they are split', () => {
  fc.assert(
    fc.property(commands, commands, fc.integer({ min: 1, max: 30 }), (before, meanwhile, size) => {
      const store = new EtcdStore()
      for (const command of before) store.apply(command)
      const full = store.snapshot()
      const pieces = store.pieces()
      for (const command of meanwhile) {
        store.history.compact(store.revision)
        store.apply(command)
      }
      expect(joinPieces([...pieces])).toEqual(full)
      const later = store.snapshot()
      const cut = Array.from(full, (_, index) => full.subarray(index * size, (index + 1) * size))
      const install = withoutPauses(store.restoring(cut))
      expect(store.snapshot()).toEqual(later)
      install()
      expect(store.snapshot()).toEqual(full)
      expect(() => store.restore(full.subarray(0, -size))).toThrow('too early')
    }),
  )
})

test('old data gives the same store, whether it comes from a snapshot or from the log', () => {
  fc.assert(
    fc.property(commands, commands, commands, (saved, logged, later) => {
      const old = new KeyValueStore()
      const replayed = new EtcdStore()
      for (const command of saved)
        expect(replayed.apply(inheritedCommand(command))).toEqual(old.apply(command))
      const restored = new EtcdStore()
      restored.restore(old.snapshot())
      for (const command of [...logged.map(inheritedCommand), ...later]) {
        restored.restore(restored.snapshot())
        expect(restored.apply(command)).toEqual(replayed.apply(command))
      }
      expect(restored.snapshot()).toEqual(replayed.snapshot())
    }),
  )
})

test('a snapshot of format 2 can be restored', () => {
  const store = new EtcdStore()
  store.restore(
    Uint8Array.from([
      2, 19, 8, 4, 16, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1, 26, 4, 8, 7, 16, 9, 2, 10, 0,
      26, 1, 98, 2, 2, 1, 1, 49, 1, 55, 1, 97, 3, 3, 1, 1, 50, 1, 55, 1, 98, 2, 4, 2, 1, 51, 0, 0,
      4, 1, 97, 1, 98, 0,
    ]),
  )
  expect(Array.from(store.history.kept(), ({ key, value }) => key + value)).toEqual([
    'b1',
    'a2',
    'b3',
  ])
  expect(store.leases.get(7n)).toMatchObject({ ttlSeconds: 9, keys: new Set('a') })
})

test('after a bump of the revision, the compacted history takes no space', () => {
  const store = new EtcdStore()
  for (const key of ['kept', 'deleted'])
    for (let i = 0; i < 20; i += 1)
      store.apply(encodeCommand({ kind: 'put', key, value: 'x'.repeat(10_000) }))
  store.apply(encodeCommand({ kind: 'delete', key: 'deleted' }))
  const restored = new EtcdStore()
  restored.restore(joinPieces([...withBumpedRevision(store.pieces(), 1_000)]))
  expect(restored.sizeBytes).toBeLessThan(11_000)
  expect(restored.history.latest('kept')?.version).toBe(20)
  expect(restored.valueOf('deleted')).toBeUndefined()
})
