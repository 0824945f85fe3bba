import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeCommand, type KeyValueCommand } from '../key-value-command.ts'
import { KeyValueStore } from '../key-value-store.ts'
import { EtcdStore } from './store.ts'

const key = fc.constantFrom('', 'a', 'b', 'bé', '\u{1f600}', '\uffff')
const value = fc.constantFrom('', '1', 'zwei', 'três')
const limit = fc.integer({ min: 1, max: 4 })
const command: fc.Arbitrary<KeyValueCommand> = fc.oneof(
  fc.record({ kind: fc.constant('get' as const), key }),
  fc.record({ kind: fc.constant('put' as const), key, value }),
  fc.record({ kind: fc.constant('delete' as const), key }),
  fc.record({
    kind: fc.constant('compareAndSwap' as const),
    key,
    expected: fc.option(value, { nil: undefined }),
    value,
  }),
)
const reading: KeyValueCommand = { kind: 'range', prefix: '', limit: 100 }

test('key-value store commands get the same results, also after restoring an old snapshot', () => {
  fc.assert(
    fc.property(fc.array(command, { maxLength: 40 }), limit, (commands, moment) => {
      const old = new KeyValueStore()
      const store = new EtcdStore()
      for (const [index, asked] of commands.entries()) {
        if (index === moment) store.restore(old.snapshot())
        const bytes = encodeCommand(asked)
        expect(store.apply(bytes)).toEqual(old.apply(bytes))
        expect(store.query(bytes)).toEqual(old.query(bytes))
        const all = encodeCommand(reading)
        expect(store.query(all)).toEqual(old.query(all))
      }
    }),
  )
})
