import { randomBytes, randomUUID } from 'node:crypto'
import { bytes, encode } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { encodeEntry, mayChangeWholeState, Settings, settingsPieces } from './formats.ts'

test.each([0, 5, 600_000])('a state of %i bytes is written in pieces as it is whole', (size) => {
  const settings = { store: Uint8Array.of(1, 2), commandsRun: 300, state: randomBytes(size) }
  const whole = encode(bytes, encode(Settings, settings))
  expect(Buffer.concat([...settingsPieces(settings)]).equals(whole)).toBe(true)
})

test('a migration and a replacement are recognised without decoding them', () => {
  const large = Number.MAX_SAFE_INTEGER
  const entries = [
    encodeEntry({
      kind: 'migrate',
      from: large - 1,
      to: large,
      timeMs: large,
      seed: large,
      fingerprint: 2 ** 32 - 1,
    }),
    encodeEntry({ kind: 'replace', id: randomUUID(), parts: large }),
    encodeEntry({ name: 'add', arguments: [1], version: 2, first: 2 }),
  ]
  expect(entries.map(mayChangeWholeState)).toEqual([true, true, false])
})
