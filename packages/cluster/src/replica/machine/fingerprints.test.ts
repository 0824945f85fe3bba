import { expect, test } from 'vitest'
import { encodeEntry } from './formats.ts'
import { RunningMachine } from './running-machine.ts'
import { versionsOf } from './versions.ts'

const withText = (text: string) => Object.assign(() => ({}), { toString: () => text })
const first = { state: { total: 0 }, commands: { add: withText('(s, n) => (s.total += n)') } }

test('fingerprints are part of the log, so they stay the same in every release', () => {
  const migrate = withText('(old) => old')
  const [one, two] = versionsOf({ ...first, version: 2, previous: first, migrate })
  const parts = [one?.code.commands.get('add'), one?.code.initialState, two?.code.migrate]
  expect(parts.map((code) => code?.fingerprint)).toEqual([2732778021, 4216373409, 3356361794])
})

test('an entry without a fingerprint never counts as changed', () => {
  const machine = new RunningMachine(versionsOf(first))
  machine.apply(encodeEntry({ name: 'add', arguments: [1] }))
  expect(machine.changes.list()).toEqual([])
  machine.apply(encodeEntry({ name: 'add', arguments: [1], fingerprint: 7 }))
  expect(machine.changes.list()).toMatchObject([{ name: "the command 'add'", lastRunAt: 2 }])
})

test('a migration with another text counts as changed', () => {
  const second = { ...first, version: 2, previous: first, migrate: (old: object) => old }
  const machine = new RunningMachine(versionsOf(second))
  machine.apply(encodeEntry({ name: 'add', arguments: [1] }))
  machine.apply(encodeEntry({ kind: 'migrate', from: 1, to: 2, seed: 1, fingerprint: 7 }))
  expect(machine.changes.list()).toMatchObject([{ name: 'the migration to version 2' }])
})
