import { replayCommand, withDrawnSettings } from '@quorate/simulator/experiments'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { fragmentOf, type SettingText, scenarioOf, settingsOf } from './scenario-address.ts'

const scenarioAt = (fragment: string) => scenarioOf(settingsOf(fragment))

describe('a scenario in an address', () => {
  test('means the same as the flags of the command line', () => {
    expect(scenarioAt('#protocol=raft&nodes=5&network=wan&seed=7')).toEqual({
      protocol: 'raft',
      nodes: 5,
      network: 'wan',
      seed: 7,
    })
  })

  test.for([
    ['#protocol=simplex&nodes=7&fault=crash:0@1s', { nodes: 7, faults: ['crash:0@1s'] }],
    ['#protocol=praos&nodes=3&stakes=3,1,1', { nodes: 3, stakes: [3, 1, 1] }],
    [
      '#protocol=gasper&chaos&seed=7',
      { nodes: 4, for: '400s', parameters: { shuffleSeed: 563_709 } },
    ],
  ] as const)('%s means what it did in 0.3.0', ([address, meaning]) => {
    expect(scenarioAt(address)).toMatchObject(meaning)
  })

  test('draws missing settings from the seed in a chaos run, as the command line does', () => {
    const scenario = scenarioAt('#protocol=raft&nodes=5&chaos&seed=7&version=2')
    expect(scenario).toEqual(
      withDrawnSettings({ version: 2, protocol: 'raft', nodes: 5, chaos: true, seed: 7 }),
    )
    expect(Object.keys(scenario)).toContain('clients')
  })

  test('may have every setting that the command line has a flag for', () => {
    const fragment =
      '#protocol=raft+vote-not-persisted&nodes=5&seed=7&network=wan&synchrony=partial:5s&version=2' +
      '&fault=crash:leader@5s+3s&fault=partition:0,1%7C2,3,4@10s+5s&chaos&byzantine=3=silent' +
      '&for=60s&until=100&workload=key-value&clients=4&param=heartbeatMs=50&param=maxSessions=9' +
      '&passing=encoded&disk=2ms&hash-power=3,1,1,1,1&membership-changes'
    expect(replayCommand(scenarioAt(fragment))).toBe(
      'quorate run raft+vote-not-persisted --nodes 5 --seed 7 --network wan --synchrony partial:5s' +
        " --fault crash:leader@5s+3s --fault 'partition:0,1|2,3,4@10s+5s' --chaos" +
        ' --byzantine 3=silent --for 60s --until 100 --workload key-value --clients 4' +
        ' --param heartbeatMs=50 --param maxSessions=9 --passing encoded --disk 2ms' +
        ' --hash-power 3,1,1,1,1 --membership-changes',
    )
    expect(fragmentOf(settingsOf(fragment))).toBe(fragment.slice(1))
  })

  test('round-trips through the address, with arbitrary strings', () => {
    const letter = fc.constantFrom('a', 'B', '7', ...'=&%#+,:@|/? -', '\n', 'ß', '→', '🙂', '%20')
    const name = fc.string({ unit: letter, minLength: 1, maxLength: 9 })
    const text = fc.string({ unit: letter, maxLength: 9 })
    fc.assert(
      fc.property(fc.array(fc.tuple(name, text), { maxLength: 5 }), (settings: SettingText[]) => {
        expect(settingsOf(`#${fragmentOf(settings)}`)).toEqual(settings)
      }),
    )
  })

  test('is rejected with a one-line message that says how to fix it', () => {
    const refused: [string, RegExp][] = [
      ['#nodes=5', /^the scenario has no 'protocol'/],
      ['#protocol=raft&nods=5', /^there is no setting 'nods': there are protocol, nodes, /],
      ['#protocol=raft&toString', /^there is no setting 'toString'/],
      ['#protocol=raft&nodes=five', /^nodes is 'five': it must be a whole number from 1 to 10000$/],
      ['#protocol=raft&nodes=0', /^nodes is '0': it must be a whole number from 1 to 10000$/],
      ['#protocol=raft&seed=1&seed=2', /^seed is given twice: give it once$/],
      ['#protocol=raft&chaos=yes', /^chaos is 'yes': write chaos alone, or =true or =false$/],
      [
        '#protocol=raft&param=heartbeatMs',
        /^param 'heartbeatMs': expected a value like heartbeatMs=50, without a unit$/,
      ],
      [
        '#protocol=raft&hash-power=3,,1',
        /^hash-power '3,,1': write one number for each node, such as 3,1,1$/,
      ],
      ['#protocol=raft&passing=thrown', /^passing must be one of reference, frozen, encoded/],
      ['#protocol=raft&fault=loss:5%@0s', /^the address has 'loss:5%@0s': .* %25$/],
    ]
    for (const [fragment, message] of refused) {
      const refusal = (() => {
        try {
          return scenarioAt(fragment)
        } catch (error) {
          return error
        }
      })()
      expect(refusal, fragment).toBeInstanceOf(Error)
      expect((refusal as Error).message).toMatch(message)
    }
  })

  test('without settings gives no scenario: the user has to choose', () => {
    expect(settingsOf('')).toEqual([])
    expect(settingsOf('#')).toEqual([])
  })
})

test.each(['5', '[1]', 'null', '{'])(
  'exact=%s is refused, because it is not a JSON object',
  (text) => {
    expect(() => scenarioAt(`#protocol=raft&exact=${text}`)).toThrow(
      'cut short in its setting exact',
    )
  },
)
