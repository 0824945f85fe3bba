import { planOf, type Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { Recorder } from './recorder.ts'
import type { Recording } from './recording.ts'

/** Records a run, and returns its windows. */
function recordRun(scenario: Scenario, eventsInWindow?: number): Recording[] {
  const recorder = new Recorder(planOf(scenario), eventsInWindow ? { eventsInWindow } : {})
  const recordings: Recording[] = []
  while (recordings.at(-1)?.isOver !== true) {
    while (!recorder.advance(1_000));
    recordings.push(recorder.takeWindow())
  }
  return recordings
}

test('all phases of a height are kept after it is decided', () => {
  const [recording] = recordRun({
    protocol: 'tendermint',
    network: 'wan',
    seed: 2,
    for: '1s',
    clients: 2,
  })
  const heights = recording?.family.votes?.[1]?.filter(({ votes }) => votes.subject.number === 0)
  const phases = heights?.at(-1)?.votes.phases.map(({ name, outcome }) => `${name}: ${outcome}`)
  expect(phases).toEqual([
    'propose: valid',
    'prevote: prevote quorum',
    'precommit: precommit quorum',
    'decide: decided',
  ])
  expect(recording?.family.ballots).toBeUndefined()
})

test('each ballot records who promised and who accepted it', () => {
  const scenario = {
    protocol: 'paxos',
    network: 'wan',
    seed: 5,
    clients: 2,
    parameters: { backoffMs: 300 },
  }
  const [recording] = recordRun({ ...scenario, faults: ['crash:0@130ms+2s'] })
  const ballots = recording?.family.ballots?.map(({ accepted, promised, ...ballot }) => ({
    ...ballot,
    promised: promised.map(({ node }) => node),
    accepted: accepted.map(({ node }) => node),
  }))
  expect(ballots).toMatchInlineSnapshot(`
    [
      {
        "accepted": [
          0,
        ],
        "needed": 3,
        "number": 5,
        "promised": [
          0,
          2,
          1,
          4,
          3,
        ],
        "proposer": 0,
        "value": "value 0",
      },
      {
        "accepted": [
          1,
          2,
          4,
          3,
        ],
        "needed": 3,
        "number": 11,
        "promised": [
          1,
          2,
          0,
          3,
          4,
        ],
        "proposer": 1,
        "value": "value 0",
      },
    ]
  `)
})

test('every window contains the tips of all nodes, and their ancestors', () => {
  const scenario = { protocol: 'nakamoto', nodes: 4, network: 'lan', seed: 2, until: 20 }
  const attack = {
    byzantine: ['0=double-spend'],
    hashPower: [60, 20, 20, 0],
    parameters: { attackConfirmations: 3 },
  }
  const recordings = recordRun({ ...scenario, ...attack }, 150)
  expect(recordings.length).toBeGreaterThan(2)
  for (const { family } of recordings) {
    const { blocks = [], tips = [], risk } = family.chain ?? {}
    expect(tips.map(([first]) => blocks[first?.tip ?? -1]?.height)).not.toContain(undefined)
    for (const [index, { height, parent }] of blocks.entries()) {
      if (parent === undefined) continue
      expect(parent).toBeLessThan(index)
      expect(blocks[parent]?.height).toBe(height - 1)
    }
    expect(risk).toMatchObject({ isReal: true, share: 0.6 })
  }
  const secret = recordings.flatMap(({ family }) => family.chain?.tips[0] ?? [])
  expect(secret.some(({ minesOn, tip }) => minesOn !== tip)).toBe(true)
})

test('the orders that a general receives are recorded as they arrive', () => {
  const [recording] = recordRun({
    protocol: 'byzantine-generals',
    nodes: 4,
    seed: 2,
    byzantine: ['3=relays-opposite'],
  })
  const orders = recording?.family.relayedOrders?.[1]?.filter(({ said }) => said !== undefined)
  expect(
    orders?.map(({ path, said, taken }) => [path.join(' says '), said, taken]),
  ).toMatchInlineSnapshot(`
    [
      [
        "0",
        "attack",
        undefined,
      ],
      [
        "0 says 3",
        "retreat",
        undefined,
      ],
      [
        "0 says 2",
        "attack",
        undefined,
      ],
      [
        "0",
        "attack",
        "attack",
      ],
      [
        "0 says 2",
        "attack",
        "attack",
      ],
      [
        "0 says 3",
        "retreat",
        "retreat",
      ],
    ]
  `)
})
