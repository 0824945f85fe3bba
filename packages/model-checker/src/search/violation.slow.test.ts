import type { Invariant } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { describeStep, Exploration, type ExploreOptions, explore, replay } from '../index.ts'
import { GossipChain } from '../testing/gossip-chain.ts'
import {
  atMostOneElected,
  ForgetsItsVote,
  GrantsTooEarly,
  ThanksTheFirst,
  Throws,
  Vote,
  VotesTwice,
} from '../testing/vote.ts'

const anyTime = Number.POSITIVE_INFINITY
const election = {
  nodeClass: Vote,
  nodes: 3,
  invariants: [atMostOneElected],
  bounds: { timeouts: 2 },
} satisfies ExploreOptions<Vote>

describe('a counterexample', () => {
  const options = { ...election, nodeClass: VotesTwice }

  test('has minimal length', () => {
    const { verdict, complete, depth, violation } = explore(options)
    expect({ verdict, complete, depth }).toEqual({ verdict: 'violated', complete: false, depth: 6 })
    expect(violation).toMatchObject({
      property: 'election safety',
      nodes: [0, 2],
      message: 'nodes 0 and 2 are both elected',
    })
    // Two become candidates, each gets a vote, and each counts it: none of the six steps can be removed.
    expect(violation?.path.map(describeStep)).toEqual([
      "node 0's stand timer fires",
      'node 1 receives from 0: ask',
      'node 0 receives from 1: grant',
      "node 2's stand timer fires",
      'node 0 receives from 2: ask',
      'node 2 receives from 0: grant',
    ])
    expect(explore({ ...options, bounds: { timeouts: 2, depth: 5 } })).toMatchObject({
      verdict: 'inconclusive',
      complete: false,
      depth: 5,
    })
  })

  test('is equally short if ignored messages are consumed, but needs more states', () => {
    const kept = explore(options)
    const consumed = explore({ ...options, ignored: 'consumed' })
    expect(consumed.violation?.path).toHaveLength(kept.violation?.path.length ?? 0)
    expect(consumed.uniqueStates).toBeGreaterThan(kept.uniqueStates)
  })

  test('is deterministic', () => {
    expect(explore(options)).toEqual(explore(options))
  })

  test('can be replayed, with the messages, outputs and state of each step', () => {
    const path = explore(options).violation?.path ?? []
    const { steps, nodes, applications } = replay(options, path)
    expect(steps.map(({ sent, outputs }) => [sent.length, outputs.length])).toEqual([
      [2, 0],
      [1, 0],
      [0, 1],
      [2, 0],
      [1, 0],
      [0, 1],
    ])
    expect(steps[1]?.sent).toEqual([{ from: 1, to: 0, message: { kind: 'grant' } }])
    expect(steps[5]?.outputs).toEqual([{ kind: 'decided', value: Uint8Array.of(2) }])
    expect([...nodes.values()].map(({ role }) => role)).toEqual(['elected', 'voter', 'elected'])
    expect(steps[4]?.nodes.get(2)?.role).toBe('candidate')
    expect([...applications.keys()]).toEqual([0, 1, 2])
  })

  test('a step that cannot happen is rejected', () => {
    expect(() => replay(options, [{ kind: 'restart', node: 1 }])).toThrow(
      new RangeError('cannot happen: node 1 restarts'),
    )
  })
})

describe('a protocol that throws', () => {
  test('violates its own assertion, and the path leads there', () => {
    const options = { ...election, nodeClass: Throws }
    const { verdict, violation } = explore(options)
    expect(verdict).toBe('violated')
    expect(violation).toMatchObject({ property: 'assertion', message: 'node 1: 0 asks too late' })
    expect(violation?.path.map(describeStep).at(-1)).toBe('node 1 receives from 0: ask')
    const { steps } = replay(options, violation?.path ?? [])
    expect(steps.at(-1)?.thrown).toBe('0 asks too late')
  })

  test('may throw at startup', () => {
    class ThrowsAtOnce extends Vote {
      override start(): void {
        throw new RangeError('no')
      }
    }
    const { verdict, violation } = explore({ ...election, nodeClass: ThrowsAtOnce })
    expect(verdict).toBe('violated')
    expect(violation).toMatchObject({ property: 'assertion', message: 'node 0: no', path: [] })
  })
})

describe('a crash', () => {
  const bounds = { timeouts: 2, crashes: 1 }

  test('keeps what was persisted', () => {
    expect(explore({ ...election, bounds })).toMatchObject({ verdict: 'held', complete: true })
  })

  test('loses a vote that was not persisted, although its field is declared durable', () => {
    const options = { ...election, nodeClass: ForgetsItsVote }
    expect(explore(options).verdict).toBe('held')
    const { violation } = explore({ ...options, bounds })
    expect(violation?.property).toBe('election safety')
    expect(violation?.path.map(({ kind }) => kind).filter((kind) => kind !== 'deliver')).toEqual([
      'timeout',
      'crash',
      'restart',
      'timeout',
    ])
    expect(violation?.path).toHaveLength(8)
  })

  test('before a sync also loses the messages that wait for it, so no node votes twice', () => {
    const held = explore({ ...election, bounds, disk: 'asynchronous' })
    expect(held).toMatchObject({ verdict: 'held', complete: true })
    // A message that is sent while the disk is idle leaves at once, so each record and crash adds at most one
    // state.
    expect(held.uniqueStates).toBeGreaterThan(explore({ ...election, bounds }).uniqueStates)
  })

  test('exposes an eager send that needed the disk', () => {
    const options = { ...election, bounds, nodeClass: GrantsTooEarly }
    expect(explore(options).verdict).toBe('held')
    const { violation } = explore({ ...options, disk: 'asynchronous' })
    expect(violation?.property).toBe('election safety')
    const lines = violation?.path.map(describeStep) ?? []
    expect(lines).toHaveLength(10)
    expect(lines).toContain('node 1 crashes')
    expect(lines.filter((line) => line.endsWith('oldest write reaches the disk'))).toHaveLength(2)
  })
})

describe('bounds', () => {
  test('end the search, which is then inconclusive', () => {
    const few = explore({ ...election, bounds: { timeouts: 2, states: 10 } })
    expect(few).toMatchObject({ verdict: 'inconclusive', complete: false })
    expect(few.uniqueStates).toBeGreaterThanOrEqual(10)
    expect(explore({ ...election, bounds: { timeouts: 2, depth: 0 } })).toMatchObject({
      verdict: 'inconclusive',
      uniqueStates: 1,
      depth: 0,
    })
  })

  test('per timer equal the total bound if there is only one timer', () => {
    const named = explore({ ...election, bounds: { timeouts: { stand: 2 } } })
    expect({ ...named, bounds: election.bounds }).toEqual(explore(election))
  })

  test('disable events that they do not list', () => {
    expect(explore({ ...election, bounds: {} })).toMatchObject({ verdict: 'held', uniqueStates: 1 })
  })

  test('that are invalid are rejected with a reason', () => {
    expect(() => explore({ ...election, bounds: { timeouts: { rise: 1 } } })).toThrow(
      new RangeError("timeouts: 'rise' is not a timer: the timers are stand"),
    )
    expect(() => explore({ ...election, bounds: { crashes: -1 } })).toThrow(
      new RangeError('bounds: crashes is -1: must be a natural number or Infinity'),
    )
    expect(() => explore({ ...election, bounds: { blocks: anyTime } })).toThrow(
      new RangeError('bounds: blocks must be a finite number'),
    )
    expect(() => explore({ ...election, nodes: 0 })).toThrow(
      new RangeError('0 nodes: must be a natural number from 1'),
    )
    expect(() => explore({ ...election, commands: [{ command: {}, node: 3 }] })).toThrow(
      new RangeError('a command for node 3: must be 0 to 2'),
    )
  })
})

test('a state outside the constraint is checked but not expanded', () => {
  const constraint = (nodes: ReadonlyMap<number, Vote>): boolean =>
    ![...nodes.values()].some(({ role }) => role === 'candidate')
  // Each of the three may become a candidate, and the constraint stops there.
  const { verdict, complete, uniqueStates } = explore({ ...election, constraint })
  expect({ verdict, complete, uniqueStates }).toEqual({
    verdict: 'held',
    complete: true,
    uniqueStates: 4,
  })
  const noCandidates: Invariant<Vote> = {
    property: 'nobody stands',
    broken: (nodes) => (constraint(nodes) ? undefined : { nodes: [], message: 'somebody does' }),
  }
  expect(explore({ ...election, constraint, invariants: [noCandidates] }).verdict).toBe('violated')
})

test('settled invariants are checked only in quiescent states', () => {
  const allHaveVoted: Invariant<Vote> = {
    property: 'all have voted',
    broken: (nodes) => {
      const idle = [...nodes].filter(([, { votedFor }]) => votedFor === undefined)
      return idle.length > 0 ? { nodes: idle.map(([id]) => id), message: 'no vote' } : undefined
    },
  }
  const started = { ...election, commands: [{ command: { kind: 'stand' }, node: 0 }], bounds: {} }
  // Before any election nothing is in flight, so the initial state is quiescent.
  expect(explore({ ...started, settled: [allHaveVoted] }).violation?.path).toEqual([])
  const onceOneStands: Invariant<Vote> = {
    ...allHaveVoted,
    broken: (nodes) => (nodes.get(0)?.role === 'voter' ? undefined : allHaveVoted.broken(nodes)),
  }
  expect(explore({ ...started, settled: [onceOneStands] })).toMatchObject({
    verdict: 'held',
    complete: true,
  })
  // A message that is lost leaves its recipient without a vote.
  const losing = { ...started, bounds: { losses: 1 }, settled: [onceOneStands] }
  expect(explore(losing).violation?.path.map(({ kind }) => kind)).toEqual([
    'propose',
    'deliver',
    'deliver',
    'lose',
  ])
})

describe('the order of insertion into sets and maps', () => {
  const bounds = { timeouts: 3, duplications: 1 }

  test('does not affect a protocol that does not depend on it', () => {
    const asTheyAre = explore({ ...election, bounds })
    expect(explore({ ...election, bounds, containers: 'reversed' })).toEqual(asTheyAre)
  })

  test('changes the state count of a protocol that depends on it', () => {
    const options = { ...election, nodeClass: ThanksTheFirst, bounds }
    const asTheyAre = explore(options)
    const reversed = explore({ ...options, containers: 'reversed' })
    expect(reversed.generatedStates).not.toBe(asTheyAre.generatedStates)
  })
})

test('a protocol that stores record positions gets a hint to enable counting them', () => {
  const options = { nodeClass: GossipChain, nodes: 2, bounds: { blocks: 1 }, invariants: [] }
  expect(() => explore(options)).toThrow(
    "the protocol's state keeps the position of a record that is on disk: give its worlds positions: 'counted'",
  )
  expect(explore({ ...options, positions: 'counted' }).verdict).toBe('held')
})

describe('a settled opening', () => {
  /** Requests votes at startup. */
  class CampaignsAtStartup extends Vote {
    override start(): void {
      if (this.host.self === 0) this.stand()
    }
  }

  test('has delivered the startup messages and everything that they caused', () => {
    const { nodes } = replay({ ...election, nodeClass: CampaignsAtStartup, opening: 'settled' }, [])
    expect([...nodes.values()].map(({ role, votedFor }) => [role, votedFor])).toEqual([
      ['elected', 0],
      ['voter', 0],
      ['voter', 0],
    ])
    const options = { ...election, nodeClass: CampaignsAtStartup, bounds: {} }
    expect(explore({ ...options, opening: 'settled' }).uniqueStates).toBe(1)
    // For each of the two voters, the request is in flight, the vote is in flight, or it was counted. Once
    // one vote is counted, the other is not needed.
    expect(explore(options).uniqueStates).toBe(3 * 3 - 1)
  })

  test('is rejected if the nodes never settle', () => {
    class Echoes extends Vote {
      override start(): void {
        if (this.host.self === 0) this.broadcast({ kind: 'ask' })
      }
      override receive(from: number): void {
        this.host.send(from, { kind: 'ask' })
      }
    }
    expect(() => explore({ ...election, nodeClass: Echoes, opening: 'settled' })).toThrow(
      'the nodes have not settled after 100000 messages',
    )
  })

  test('in which a node throws is a violation', () => {
    class ThrowsWhenAsked extends CampaignsAtStartup {
      override mayVoteFor(_candidate: number): boolean {
        throw new RangeError('never')
      }
    }
    const options = { ...election, nodeClass: ThrowsWhenAsked, opening: 'settled' } as const
    expect(explore(options).violation).toMatchObject({ message: 'node 1: never', path: [] })
    expect(() => replay(options, [])).toThrow(
      new RangeError('there is no initial state: node 1 throws: never'),
    )
  })
})

test('an incremental exploration gives the same result', () => {
  const exploration = new Exploration(election)
  let pieces = 1
  while (exploration.advance(7)) pieces += 1
  expect(exploration.result()).toEqual(explore(election))
  expect(pieces).toBe(Math.ceil(exploration.result().uniqueStates / 7))
})

test('every random draw is explored', () => {
  const options = {
    nodeClass: GossipChain,
    nodes: 1,
    commands: [{ command: { kind: 'toss' } }],
    positions: 'counted',
  } satisfies Partial<ExploreOptions>
  const neverHeads: Invariant<GossipChain> = {
    property: 'never heads',
    broken: (nodes) => (nodes.get(0)?.heads ? { nodes: [0], message: 'heads' } : undefined),
  }
  const high = { ...options, invariants: [neverHeads], draws: [0.75] }
  expect(explore(high).verdict).toBe('held')
  const both = { ...options, invariants: [neverHeads], draws: [0.75, 0.25] }
  expect(explore(both).violation?.path).toEqual([
    { kind: 'propose', node: 0, place: 0, command: { kind: 'toss' }, drawn: [0.25] },
  ])
})
