import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { normalizeSettings } from './normalize-settings.ts'
import { settingFields } from './settings.ts'

describe('a hand-written scenario', () => {
  test.each<[unknown, unknown]>([
    [
      { Protocol: 'RAFT', Network: ' LAN ' },
      { protocol: 'raft', network: 'lan' },
    ],
    [{ 'protocol\u00a0': 'ｒａｆｔ' }, { protocol: 'raft' }],
    [{ 'think-time': '20 MS', Hash_Power: null }, { thinkTime: '20ms' }],
    [
      { nodes: '7', reads: ' 0.5 ', clients: 3 },
      { nodes: 7, reads: 0.5, clients: 3 },
    ],
    [
      { chaos: 'yes', allowExcessFaults: 'Off' },
      { chaos: true, allowExcessFaults: false },
    ],
    [{ 'random-faults': ['Crash', 'partition'] }, { randomFaults: 'crash,partition' }],
    [{ fault: 'crash:leader@5s' }, { faults: ['crash:leader@5s'] }],
    [
      { faults: [{ crash: 'leader@5s + 3s' }, 'Loss:5 %@0s'] },
      { faults: ['crash:leader@5s+3s', 'loss:5%@0s'] },
    ],
    [{ hashPower: '3,1,1' }, { hashPower: [3, 1, 1] }],
    [{ param: { heartbeatMs: '50', maxSessions: null } }, { parameters: { heartbeatMs: 50 } }],
    [{ title: 2024, seed: null, faults: null }, { title: '2024' }],
    [{ title: ' Two  Words ' }, { title: ' Two  Words ' }],
    [{ network: './My Net.csv' }, { network: './My Net.csv' }],
  ])('%j means %j', (typed, meant) => {
    expect(normalizeSettings(typed)).toEqual(meant)
  })

  test('normalization is idempotent for any input', () => {
    const key = fc.oneof(
      fc.constantFrom(...settingFields, 'Fault', 'think-time', 'param'),
      fc.string(),
    )
    const value = fc.oneof(
      fc.jsonValue({ maxDepth: 2 }),
      fc.constantFrom('7', ' LAN', 'yes', '3,1', ['Heal@5s'], { Crash: ' 0@5s' }, { a: '1' }),
    )
    fc.assert(
      fc.property(fc.dictionary(key, value, { maxKeys: 4 }), (typed) => {
        try {
          const meant = normalizeSettings(typed)
          expect(normalizeSettings(meant)).toEqual(meant)
        } catch (error) {
          expect(error).toBeInstanceOf(RangeError)
        }
      }),
      { numRuns: 1_000 },
    )
  })

  test('is left unchanged if it is ambiguous', () => {
    for (const data of [
      null,
      5,
      [1],
      { remarks: 1 },
      { nodes: '10,000' },
      { chaos: 'maybe' },
      { faults: [{ a: 1, b: 2 }] },
    ])
      expect(normalizeSettings(data)).toEqual(data)
  })

  test('is rejected if a setting appears twice or a boolean is empty', () => {
    expect(() => normalizeSettings({ nodes: 3, Nodes: 5 })).toThrow(
      "'Nodes' appears twice, also as 'nodes': give it once",
    )
    expect(() => normalizeSettings({ chaos: null })).toThrow(
      "'chaos' is empty: write true or false",
    )
  })
})
