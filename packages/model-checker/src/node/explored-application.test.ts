import { toHex } from '@quorate/primitives/hex'
import type { StateMachine } from '@quorate/protocol-api'
import { encodeCommand } from '@quorate/state-machines/key-value-command'
import { KeyValueStore } from '@quorate/state-machines/key-value-store'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { CommandList } from '../world/command-list.ts'
import { applicationIdentity, ExploredApplication } from './explored-application.ts'

const put = (key: string, value: number): Uint8Array =>
  encodeCommand({ kind: 'put', key, value: toHex(Uint8Array.of(value)) })

/** The operations that a chain protocol performs on its state machine. */
const action = fc.oneof(
  { weight: 4, arbitrary: fc.record({ key: fc.constantFrom('a', 'b'), value: fc.nat(9) }) },
  { weight: 2, arbitrary: fc.constant('undo' as const) },
  { weight: 1, arbitrary: fc.nat(3) },
)

for (const [name, make] of [
  ['a key-value store', () => new KeyValueStore()],
  ['a list of commands', () => new CommandList()],
] as const satisfies [string, () => StateMachine][]) {
  test(`${name} behaves identically if it is saved and restored after every operation`, () => {
    fc.assert(
      fc.property(fc.array(action, { maxLength: 30 }), (actions) => {
        const whole = make()
        const apart = new ExploredApplication(make, true)
        let undoable = 0
        for (const each of actions) {
          if (typeof each === 'number') {
            undoable = Math.min(undoable, each)
            for (const machine of [whole, apart]) machine.forgetUndo(each)
          } else if (each !== 'undo') {
            undoable += 1
            const results = [whole, apart].map((machine) =>
              machine.apply(put(each.key, each.value)),
            )
            expect(results[0]).toEqual(results[1])
          } else if (undoable > 0) {
            undoable -= 1
            for (const machine of [whole, apart]) machine.undo()
          }
          const state = apart.save()
          apart.load({ base: new Uint8Array(0), commands: [] })
          apart.load(state)
          expect(apart.snapshot()).toEqual(whole.snapshot())
        }
      }),
    )
  })
}

test('without undo the state is only the snapshot, so different pasts merge', () => {
  const application = new ExploredApplication(() => new KeyValueStore(), false)
  const first = application.save()
  application.apply(put('a', 1))
  const once = application.save()
  application.apply(put('a', 2))
  application.apply(put('a', 1))
  const again = application.save()
  expect(applicationIdentity.equal(once, again)).toBe(true)
  expect(applicationIdentity.hash(once)).toBe(applicationIdentity.hash(again))
  expect(applicationIdentity.equal(once, first)).toBe(false)
})

test('a machine that no step uses keeps the same state object', () => {
  const application = new ExploredApplication(() => new KeyValueStore(), true)
  const state = application.save()
  application.load(state)
  expect(application.save()).toBe(state)
})

test('a restored snapshot replaces all earlier commands', () => {
  const application = new ExploredApplication(() => new KeyValueStore(), true)
  application.apply(put('a', 1))
  const snapshot = application.snapshot()
  application.apply(put('a', 2))
  application.restore(snapshot)
  expect(application.save()).toEqual({ base: snapshot, commands: [] })
})
