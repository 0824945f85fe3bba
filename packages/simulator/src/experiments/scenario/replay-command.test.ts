import { describe, expect, test } from 'vitest'
import { withDrawnSettings } from './drawn-settings.ts'
import { replayCommand } from './replay-command.ts'
import type { Scenario } from './scenario.ts'

describe('the replay command', () => {
  test('has a flag for every setting of a scenario', () => {
    const scenario: Scenario = {
      protocol: 'raft+two-votes-in-a-term',
      title: 'is for people',
      seed: 7,
      nodes: 5,
      network: 'wan',
      synchrony: 'partial:5s',
      faults: ['crash:leader@5s+3s', 'partition:0,1|2,3,4@10s+5s'],
      byzantine: ['3=silent', '2=delayed:500ms'],
      for: '60s',
      until: 100,
      workload: 'key-value',
      clients: 3,
      thinkTime: '20ms',
      parameters: { heartbeatMs: 50, snapshotEntries: 10 },
      passing: 'frozen',
      disk: '2ms',
      membershipChanges: true,
      expect: { verdict: 'held' },
    }
    expect(replayCommand(scenario)).toBe(
      [
        'quorate run raft+two-votes-in-a-term --nodes 5 --seed 7 --network wan',
        "--synchrony partial:5s --fault crash:leader@5s+3s --fault 'partition:0,1|2,3,4@10s+5s'",
        '--byzantine 3=silent --byzantine 2=delayed:500ms --for 60s --until 100',
        '--workload key-value --clients 3 --think-time 20ms --param heartbeatMs=50',
        '--param snapshotEntries=10 --passing frozen --disk 2ms --membership-changes',
      ].join(' '),
    )
    expect(replayCommand({ protocol: 'nakamoto', nodes: 2, hashPower: [1, 0.5] })).toBe(
      'quorate run nakamoto --nodes 2 --hash-power 1,0.5',
    )
  })

  test('omits settings that a chaos run draws from its seed', () => {
    const given = { protocol: 'ben-or', seed: 4, chaos: true, parameters: { commonCoin: 1 } }
    for (const wanted of [given, { ...given, for: '3s' }, { ...given, network: 'lan', nodes: 6 }]) {
      const drawn = withDrawnSettings(wanted)
      // Nothing is drawn for a scenario that is passed as data, so that command would have to list every
      // setting.
      expect(replayCommand(drawn).length).toBeLessThan(JSON.stringify(drawn).length / 1.5)
    }
    expect(replayCommand(withDrawnSettings(given))).toBe(
      'quorate run ben-or --seed 4 --chaos --param commonCoin=1',
    )
    // A scenario without drawn settings must be passed as data, because flags would draw them.
    const base = { version: 2, protocol: 'raft', chaos: true, seed: 7 }
    expect(replayCommand(base)).toBe(`quorate run '${JSON.stringify(base)}'`)
  })

  test('omits settings that are absent or have their default value', () => {
    expect(replayCommand({ protocol: 'raft' })).toBe('quorate run raft')
    const plain = { protocol: 'raft', chaos: false, membershipChanges: false, faults: [] }
    expect(replayCommand(plain)).toBe('quorate run raft')
  })

  test('includes the whole scenario if flags cannot express it', () => {
    const interventions = [{ event: 5, fault: 'crash:0@0s' }]
    expect(replayCommand({ protocol: 'raft', title: "it's", interventions })).toBe(
      `quorate run '{"version":2,"protocol":"raft","title":"it'\\''s","interventions":[{"event":5,"fault":"crash:0@0s"}]}'`,
    )
    // The planted bug would bring membership changes otherwise.
    const planted = {
      version: 2,
      protocol: 'raft+joint-consensus-skipped',
      membershipChanges: false,
    }
    expect(replayCommand(planted)).toBe(`quorate run '${JSON.stringify(planted)}'`)
    const network = { regions: ['a'], roundTripMs: [[1]] }
    expect(replayCommand({ protocol: 'raft', network })).toContain('"roundTripMs":[[1]]')
  })
})
