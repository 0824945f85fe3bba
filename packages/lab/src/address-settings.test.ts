import fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkPageSettings, momentOf } from './address-settings.ts'
import { settingsOf } from './setting-texts.ts'
import { exactText } from './ui/time-text.ts'

const momentAt = (text: string) => momentOf(settingsOf(`#protocol=raft&at=${text}`))

test('a time accepts any scenario unit, and defaults to seconds', () => {
  expect(['400ms', '0.4s', '.4', '4e-1s', '400000us'].map(momentAt)).toEqual(Array(5).fill(400_000))
  expect(momentAt('2min')).toBe(120_000_000)
  expect(momentOf(settingsOf('#protocol=raft'))).toBeUndefined()
})

test('a time round-trips through the address', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 10 ** 14 }), (micros) => {
      expect(momentAt(exactText(micros))).toBe(micros)
    }),
  )
})

test.each(['', 'soon', '-1s', '5 s', '1,5s'])('the time %j is rejected', (text) => {
  expect(() => momentAt(text)).toThrow(`at: '${text}' is not a time`)
})

test.each([
  ['protocol=raft&at=1s&at=2s', 'at is given twice'],
  ['compare=raft,pbft&compare=paxos,raft', 'compare is given twice'],
  ['map&nodes=7', 'nodes has no effect beside map'],
  // oxlint-disable-next-line vocabulary/no-retired-words -- an address
  ['file=opened/a.trace&film=opened/b', 'film has no effect beside file'],
])('the address #%s is refused', (fragment, message) => {
  expect(() => checkPageSettings(settingsOf(fragment))).toThrow(message)
})
