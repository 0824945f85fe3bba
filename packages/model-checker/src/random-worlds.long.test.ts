import type { AnyNode, Invariant, NodeId } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import {
  checkLiveness,
  DeepSearch,
  Exploration,
  type ExplorationResult,
  type ExploreOptions,
  explore,
  replay,
} from './index.ts'
import { argumentOf, kindOf } from './node/local-event.ts'
import { bitstate } from './search/bitstate.ts'
import { DepthFirst } from './search/depth-first.ts'
import { endsAndHistories } from './testing/ends-and-histories.ts'
import { countOrbits } from './testing/orbits.ts'
import { isCalm, randomWorld } from './testing/random-world.ts'

const everything = Number.POSITIVE_INFINITY
/** Worlds with more states are skipped. */
const maxStates = 500

interface Explored {
  readonly seed: number
  readonly options: ExploreOptions
  readonly exploration: Exploration<AnyNode>
  readonly result: ExplorationResult
}

/**
 * Yields the small worlds of the first seeds, each explored breadth first. Worlds whose initial state is
 * already a violation are skipped.
 */
function* worldsOf(
  count: number,
  optionsOf: (seed: number) => ExploreOptions = randomWorld,
): Generator<Explored> {
  for (let seed = 0; seed < count; seed += 1) {
    const options = optionsOf(seed)
    const bounds = { ...options.bounds, states: maxStates }
    const exploration = new Exploration({ ...options, bounds })
    exploration.advance(everything)
    const result = exploration.result()
    if (result.verdict === 'inconclusive' || result.violation?.path.length === 0) continue
    yield { seed, options, exploration, result }
  }
}

/** Returns all terminal states and histories, and the counts of local states and steps. */
function preserved(exploration: Exploration<AnyNode>): object {
  const { nodeStates, runs, verdict } = exploration.result()
  return verdict === 'held'
    ? { verdict, ...endsAndHistories(exploration), nodeStates, runs }
    : { verdict }
}

const phaseOf = (nodes: ReadonlyMap<NodeId, AnyNode>, node: NodeId) =>
  (nodes.get(node) as { phase: number } | undefined)?.phase

const neverCalm: Invariant<AnyNode> = {
  property: 'node 1 is never calm',
  broken: (nodes) =>
    phaseOf(nodes, 1) === 2 ? { nodes: [1], message: 'node 1 is calm' } : undefined,
}

describe('in random worlds', () => {
  test('partial-order reduction loses no terminal state, history, step or error', () => {
    let smaller = 0
    let threw = 0
    for (const { seed, options, exploration, result } of worldsOf(700)) {
      const bounds = { ...options.bounds, states: 20 * maxStates }
      const reduced = new Exploration({ ...options, bounds, reduction: 'partial-order' })
      reduced.advance(everything)
      expect([seed, preserved(reduced)]).toEqual([seed, preserved(exploration)])
      if (reduced.result().uniqueStates < result.uniqueStates) smaller += 1
      if (result.violation) threw += 1
    }
    expect(Math.min(smaller, threw)).toBeGreaterThan(30)
  })

  test('symmetry reduction counts the orbits, and finds violations at the same depth', () => {
    let whole = 0
    let broken = 0
    const symmetric = (seed: number): ExploreOptions => ({
      ...randomWorld(seed, { symmetric: true }),
      invariants: seed % 2 === 0 ? [neverCalm] : [],
    })
    for (const { seed, options, result } of worldsOf(500, symmetric)) {
      const { verdict, uniqueStates, violation, symmetry } = explore({
        ...options,
        symmetry: 'nodes',
      })
      expect([seed, verdict]).toEqual([seed, result.verdict])
      expect([seed, violation?.path.length]).toEqual([seed, result.violation?.path.length])
      if (violation) {
        const { nodes, steps } = replay(options, violation.path)
        const shown = neverCalm.broken(nodes) ?? steps.at(-1)?.thrown
        expect([seed, shown]).not.toEqual([seed, undefined])
        broken += 1
      } else if (symmetry?.group === factorial(options.nodes)) {
        const all = Array.from({ length: options.nodes }, (_, node) => node)
        expect([seed, uniqueStates]).toEqual([seed, countOrbits(options, all).orbits])
        whole += 1
      }
    }
    expect(Math.min(whole, broken)).toBeGreaterThan(20)
  })

  test('depth-first matches breadth-first at any depth bound, and its counterexamples replay', () => {
    const watched = (seed: number): ExploreOptions => ({
      ...randomWorld(seed),
      invariants: seed % 3 === 0 ? [neverCalm] : [],
      sometimes: [{ property: 'calm', holds: ({ nodes }) => isCalm(nodes) }],
      ...(seed % 5 === 0 ? { constraint: (nodes) => phaseOf(nodes, 0) !== 1 } : {}),
    })
    let cut = 0
    for (const { seed, options, result } of worldsOf(300, watched)) {
      const bounds = { ...options.bounds, states: 20 * maxStates }
      const search = new DepthFirst({ ...options, bounds })
      while (search.advance(50));
      const found = search.result()
      if (!result.violation) expect([seed, seenIn(found)]).toEqual([seed, seenIn(result)])
      else if (found.violation) {
        const { path } = found.violation
        expect(path.length).toBeGreaterThanOrEqual(result.violation.path.length)
        expect(replay(options, path).steps).toHaveLength(path.length)
      } else expect(found.verdict).toBe('inconclusive')
      const near = { ...options, bounds: { ...options.bounds, depth: seed % 7 } }
      const nearby = new DepthFirst(near)
      while (nearby.advance(7));
      expect([seed, seenIn(nearby.result())]).toEqual([seed, seenIn(explore(near))])
      if (nearby.result().verdict === 'inconclusive') cut += 1
    }
    expect(cut).toBeGreaterThan(30)
  })

  test('lossy searches never claim a proof, and visit only reachable states', () => {
    let passedOver = 0
    for (const { seed, options, result } of worldsOf(300)) {
      if (result.violation) continue
      const bits = bitstate(options, { bytes: 64 * (1 + (seed % 20)) })
      const walks = new DeepSearch(options, { seed, steps: 2_000 })
      for (const search of [bits, walks]) {
        while (search.advance(100));
        const { verdict, complete, uniqueStates } = search.result()
        expect({ seed, verdict, complete }).toEqual({
          seed,
          verdict: 'inconclusive',
          complete: false,
        })
        expect(uniqueStates).toBeLessThanOrEqual(result.uniqueStates)
        if (uniqueStates < result.uniqueStates) passedOver += 1
      }
    }
    expect(passedOver).toBeGreaterThan(30)
  })

  test('liveness: the states without a goal are those from which a plain search finds none', () => {
    let hopeless = 0
    let lassos = 0
    for (const { seed, options, exploration, result } of worldsOf(400)) {
      if (result.violation) continue
      const { verdict, statesWithoutGoal, violation } = checkLiveness(
        exploration,
        { property: 'calm', reached: isCalm },
        1_000,
      )
      const expected = statesWithout(exploration)
      expect([seed, statesWithoutGoal]).toEqual([seed, expected])
      if (expected === 0) expect(verdict).toBe('held')
      else hopeless += 1
      if (!violation || violation.cycle.length === 0) continue
      const round = replay(options, [...violation.path, ...violation.cycle]).steps
      const before = violation.path.length === 0 ? 0 : round[violation.path.length - 1]?.state
      expect([seed, round.at(-1)?.state]).toEqual([seed, before])
      lassos += 1
    }
    expect(hopeless).toBeGreaterThan(30)
    expect(lassos).toBeGreaterThan(3)
  })
})

function seenIn({ verdict, complete, uniqueStates, generatedStates, ...rest }: ExplorationResult) {
  if (rest.violation) return { verdict }
  const shown = rest.sometimes.map(({ depth }) => depth !== undefined)
  return { verdict, complete, uniqueStates, generatedStates, shown }
}

function factorial(count: number): number {
  return count <= 1 ? 1 : count * factorial(count - 1)
}

/**
 * Finds the states from which no state that satisfies `isCalm` is reachable, by a backward fixed-point
 * search. A Byzantine node may fall silent, so its steps and its messages do not count.
 */
function statesWithout(exploration: Exploration<AnyNode>): number {
  const { setup, space } = exploration.graph()
  const states = Array.from({ length: space.states.count }, (_, state) => state)
  const needsTwin = () => {
    const [slot, event] = space.localStep()
    if (typeof event === 'string') return false
    const sender =
      kindOf(event) === 'deliver' ? setup.world.envelopes.from(argumentOf(event)) : undefined
    return [setup.nodes[slot]?.self, sender].some(
      (node) => node !== undefined && setup.twins.isTwin(node),
    )
  }
  const successors = states.map((state) => {
    const found: number[] = []
    const reached = (next: number) => {
      if (!needsTwin()) found.push(next)
    }
    space.expand(state, { reached, threw: () => {} })
    return found
  })
  const hopeful = states.map((state) => {
    const live = new Map<NodeId, AnyNode>()
    for (const [index, node] of setup.nodes.entries()) {
      const fields = node.node(space.local(state, index))
      if (fields && !setup.twins.isTwin(node.self)) live.set(node.self, fields)
    }
    return isCalm(live)
  })
  for (let moved = true; moved; ) {
    moved = false
    for (const state of states) {
      if (hopeful[state] || !successors[state]?.some((next) => hopeful[next])) continue
      hopeful[state] = true
      moved = true
    }
  }
  return hopeful.filter((isHopeful) => !isHopeful).length
}
