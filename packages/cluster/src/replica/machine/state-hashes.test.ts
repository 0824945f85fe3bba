import { withoutPauses } from '@quorate/state-machines/pieces'
import { expect, test } from 'vitest'
import { encodeEntry } from './formats.ts'
import { RunningMachine } from './running-machine.ts'
import { hashingState, StateHashes } from './state-hashes.ts'
import { StateReader } from './state-readers.ts'
import { versionsOf } from './versions.ts'

test('an offered hash is used once, and only if no command has run since', () => {
  const add = (state: { total: number }) => (state.total += 1)
  const machine = new RunningMachine(versionsOf({ state: { total: 0 }, commands: { add } }))
  const hashes = new StateHashes(machine)
  const offer = () => {
    const reader = new StateReader(hashingState(machine.state, machine.version))
    hashes.offer(reader, withoutPauses(reader.finishing()))
    return reader
  }
  const first = offer()
  expect(hashes.take().reader).toBe(first)
  expect(hashes.take().reader).not.toBe(first)
  const outdated = offer()
  machine.apply(encodeEntry({ name: 'add', arguments: [] }))
  expect(hashes.take().reader).not.toBe(outdated)
})
