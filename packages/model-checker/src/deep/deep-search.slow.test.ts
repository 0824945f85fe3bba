import { type AnyNode, bool, type CheckWorld, machine, union } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols/catalogue'
import { describe, expect, test } from 'vitest'
import { replayViolation } from '../counterexample/counterexample-replay.ts'
import {
  DeepSearch,
  type DeepSearchOptions,
  type ExploreOptions,
  explore,
  replay,
  type Step,
  worldOptions,
} from '../index.ts'
import { certified } from '../testing/certified.ts'
import { randomWorld } from '../testing/random-world.ts'
import { atMostOneElected, Throws, Vote, VotesTwice } from '../testing/vote.ts'

/** Each node has two states, but many nodes have many combinations of them. */
class Toggle extends machine({
  state: { isOn: bool },
  message: union({}),
  record: union({}),
  command: union({}),
  timers: ['toggle'],
  parameters: {},
}) {
  start(): void {
    this.host.setTimer('toggle', 1)
  }

  timeout(): void {
    this.isOn = !this.isOn
    this.start()
  }

  receive(): void {}
  propose(): void {}
  apply(): void {}
}

const voting = {
  nodeClass: Vote,
  nodes: 3,
  invariants: [atMostOneElected],
  bounds: { timeouts: 3 },
}

function searched<N extends AnyNode>(
  options: ExploreOptions<N>,
  settings: Partial<DeepSearchOptions> = {},
) {
  const search = new DeepSearch(options, { seed: 1, steps: 100_000, ...settings })
  search.advance(Number.POSITIVE_INFINITY)
  return search.result()
}

function inWorld(name: string, world: string): ExploreOptions {
  const { protocol, node } = variantNamed(name)
  return worldOptions(
    protocol,
    protocol.worlds?.find((one) => one.name === world) as CheckWorld,
    node,
  )
}

function broadcast(
  parameters: { [name: string]: number },
  world: Partial<CheckWorld>,
): ExploreOptions {
  const commands = ['a', 'b'].flatMap((propose) => [
    { propose, node: 0 },
    { propose, node: 0, copy: 'second' } as const,
  ])
  return worldOptions(certified, {
    name: 'test',
    nodes: 4,
    commands,
    parameters,
    ...world,
  }) as unknown as ExploreOptions
}

describe('the deep search', () => {
  test('never claims completeness, and ends early in a world that it has used up', () => {
    const { verdict, complete, certainty } = searched(voting, { steps: 100_000_000 })
    expect({ verdict, complete }).toEqual({ verdict: 'inconclusive', complete: false })
    expect(certainty.kind === 'sampled' && certainty.steps).toBeLessThan(1_000_000)
  })

  test('is saturated in a world that it has used up, but not while it finds new states', () => {
    expect(searched(voting, { steps: 2_000_000 }).isSaturated).toBe(true)
    const large = inWorld('raft', 'an election, a write, a crash')
    expect(searched(large, { steps: 10_000 }).isSaturated).toBe(false)
  })

  test('is not saturated while known transitions lead to new states for an invariant', () => {
    const world = { nodeClass: Toggle, nodes: 16, invariants: [], bounds: { timeouts: 200 } }
    const invariants = [{ property: 'true', broken: () => undefined }]
    expect(searched(world, { steps: 60_000 }).isSaturated).toBe(true)
    expect(searched({ ...world, invariants }, { steps: 60_000 }).isSaturated).toBe(false)
  })

  test('is not saturated if timeouts still lead to a few new states', () => {
    const invariants = [{ property: 'true', broken: () => undefined }]
    const world = { nodeClass: Toggle, nodes: 9, invariants, bounds: { timeouts: 200 } }
    const steps = 60_000
    const search = new DeepSearch(world, { seed: 1, steps })
    search.advance(steps / 2)
    const early = search.result().uniqueStates
    while (search.advance(steps));
    const { uniqueStates, isSaturated } = search.result()
    expect(uniqueStates - early).toBeGreaterThan(0)
    expect(uniqueStates - early).toBeLessThan(steps / 2000)
    expect(isSaturated).toBe(false)
  })

  test('is not saturated if it was stopped early', () => {
    const search = new DeepSearch(voting, { seed: 1, steps: 2_000_000 })
    search.advance(100)
    expect(search.result().isSaturated).toBe(false)
  })

  test('depends only on its seed, even when it runs in slices', () => {
    const options = inWorld('raft', 'an election, a write, a crash')
    const once = searched(options, { seed: 4, steps: 10_000 })
    const search = new DeepSearch(options, { seed: 4, steps: 10_000 })
    while (search.advance(70));
    expect(search.result()).toEqual(once)
    expect(searched(options, { seed: 5, steps: 10_000 }).generatedStates).not.toBe(
      once.generatedStates,
    )
  })

  test('respects the depth bound and the state constraint', () => {
    expect(searched({ ...voting, bounds: { timeouts: 3, depth: 4 } }).depth).toBe(4)
    const constraint = (nodes: ReadonlyMap<number, Vote>) =>
      [...nodes.values()].every(({ role }) => role !== 'candidate')
    expect(searched({ ...voting, constraint })).toMatchObject({ uniqueStates: 1 + 3, depth: 1 })
  })

  test.for([
    ['two votes of one node', { ...voting, nodeClass: VotesTwice }],
    ['an exception', { ...voting, nodeClass: Throws }],
    ["Paxos's own value", inWorld('paxos+own-value', 'two proposers')],
  ] as [string, ExploreOptions][])('finds %s, by a path that replays', ([, options]) => {
    const { property = '', path = [], foundAfter } = searched(options).violation ?? {}
    expect(replayViolation(options, { property, steps: path }).broken).toBeDefined()
    expect(foundAfter).toBeGreaterThanOrEqual(path.length)
  })

  test('finds a violation in a random world only if the exhaustive search does', () => {
    const verdicts = Array.from({ length: 60 }, (_, seed) => {
      const options = randomWorld(seed)
      const { verdict } = explore({ ...options, bounds: { ...options.bounds, states: 2_000 } })
      return `${verdict}, ${searched(options, { seed, steps: 2_000 }).verdict}`
    })
    expect(verdicts).not.toContain('held, violated')
    expect(verdicts).toContain('violated, violated')
  })

  test('finds a second decision, which needs a duplicated message', () => {
    const { violation } = searched(broadcast({ decidesAgain: 1 }, { bounds: { duplications: 1 } }))
    expect(violation?.message).toMatch(/^node \d decided '[ab]' twice$/)
    expect(violation?.path.filter(({ kind }) => kind === 'duplicate')).toHaveLength(1)
  })
})

describe('a Byzantine node', () => {
  const twin = { twins: [{ node: 0 }] }
  const lying = { ...twin, bounds: { lies: 4 } }

  test('cannot break a correct protocol, although it equivocates', () => {
    const { violation, evidence } = searched(broadcast({}, lying))
    expect(violation).toBeUndefined()
    expect(evidence).toEqual([
      { name: 'conflicting messages from a Byzantine node', reached: true },
    ])
  })

  test('needs a lie to have its signature counted three times', () => {
    expect(
      explore(
        broadcast(
          { countsRepeats: 1 },
          {
            ...twin,
            commands: [
              { propose: 'a', node: 0 },
              { propose: 'b', node: 0, copy: 'second' },
            ],
          },
        ),
      ).verdict,
    ).toBe('held')
    const { violation } = searched(broadcast({ countsRepeats: 1 }, lying))
    expect(violation?.property).toBe('agreement')
    expect(violation?.path).toContainEqual(
      expect.objectContaining({ kind: 'lie', change: expect.stringContaining('votes') }),
    )
  })

  test('cannot forge a signature in a counterexample, nor lie in a world without lies', () => {
    const options = broadcast({ countsRepeats: 1 }, lying)
    const lie = searched(options).violation?.path.findLast(({ kind }) => kind === 'lie') as Step & {
      encoded: string
    }
    // A signature is its length, 12, and then its signer.
    const forged = { ...lie, encoded: lie.encoded.replaceAll('0c00000000', '0c01000000') }
    expect(() => replay(options, [forged])).toThrow('it forges a signature')
    expect(() => replay(broadcast({}, twin), [lie])).toThrow('the world has no such lies')
  })
})

describe('a healed network', () => {
  const bounds = { timeouts: 4 }

  test('makes progress in a correct protocol', () => {
    const { violation, healedStates } = searched(broadcast({}, { bounds }), { liveness: true })
    expect(violation).toBeUndefined()
    expect(healedStates).toBeGreaterThan(0)
  })

  test('shows a stall as a loop, although a number grows in it', () => {
    const options = broadcast({ givesUp: 1 }, { bounds })
    const { violation, isStall } = searched(options, { liveness: true })
    expect({ isStall, property: violation?.property }).toEqual({
      isStall: true,
      property: 'termination',
    })
    const { continuation } = replayViolation(options, {
      property: 'termination',
      steps: violation?.path ?? [],
    })
    const loop = continuation?.steps.slice(continuation.lasso)
    expect(loop?.map(({ step }) => step.kind)).toEqual(['timeout', 'timeout', 'timeout', 'timeout'])
  })

  test('demands termination only after a decision, if a protocol cannot outlast a silent leader', () => {
    const result = searched(broadcast({}, { twins: [{ node: 0 }] }), { liveness: true })
    expect(result.violation?.message).toMatch(
      /^node \d has decided, but .* not all of the others do/,
    )
  })
})
