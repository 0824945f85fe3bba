import { Random } from '@quorate/primitives/random'
import type { AnyNode, Invariant, NodeId } from '@quorate/protocol-api'
import { expect } from 'vitest'
import { Exploration, type ExplorationResult, type ExploreOptions, replay } from '../index.ts'
import type { WorldView } from '../setup/options.ts'
import { type NaiveResult, type NaiveState, naiveModelCheck } from './naive-model-checker.ts'
import { AmbiguousWorld } from './naive-transitions.ts'
import { type RandomSystem, randomSystem } from './random-system.ts'
import { plainText, readings } from './readings.ts'

type Nodes = ReadonlyMap<NodeId, AnyNode>

const failure = { nodes: [], message: 'the target was reached' }
/** Each reading takes a search of its own, so a world tries only some of them. */
const readingsPerWorld = 4

/**
 * Expects the model checker to agree with the naive one on the random system of a seed. It uses only what a user can
 * see: results, counterexamples, and the arguments of properties.
 * @param maxStates a larger world is compared up to the depth at which it has this many states
 * @returns undefined if the world does not determine its states
 */
export function compareWithNaive(
  seed: number,
  maxStates: number,
): (RandomSystem & { readonly expected: NaiveResult }) | undefined {
  const system = randomSystem(seed)
  try {
    const expected = naiveModelCheck(system.naive, maxStates)
    new Comparison(seed, system, expected).run()
    return { ...system, expected }
  } catch (error) {
    if (error instanceof AmbiguousWorld) return undefined
    throw error
  }
}

class Comparison {
  readonly #seed: number
  readonly #random: Random
  readonly #system: RandomSystem
  readonly #expected: NaiveResult

  constructor(seed: number, system: RandomSystem, expected: NaiveResult) {
    this.#seed = seed
    this.#random = new Random(seed).split('comparison')
    this.#system = system
    this.#expected = expected
  }

  run(): void {
    const { violationDepth, states } = this.#expected
    if (violationDepth === undefined) {
      this.#expectCounts('no property', this.#explore({}))
      this.#compareStates()
      for (let i = 0; i < readingsPerWorld; i += 1)
        this.#compareValues(...this.#reading(readingsPerWorld * this.#seed + i))
      this.#compareSettled()
    } else this.#expectViolation('its own violation', {}, violationDepth)
    if (states.length === 0) return
    this.#compareInvariants()
    this.#compareHistoryInvariant()
  }

  /** Compares all that `sometimes` properties see of the states, and the depths of their examples. */
  #compareStates(): void {
    const { states } = this.#expected
    const seen = new Set<string>()
    const targets = [this.#lateTarget(states, viewText), this.#lateTarget(states, viewText)]
    const result = this.#explore({
      sometimes: [
        { property: 'none', holds: (view) => !seen.add(viewText(view)) },
        ...targets.map(({ value }) => ({
          property: value,
          holds: (view: WorldView<AnyNode>) => viewText(view) === value,
        })),
      ],
    })
    this.#expectCounts('sometimes', result)
    this.#expectSet('the states', seen, states.map(viewText))
    expect(
      result.sometimes.map(({ depth }) => depth),
      this.#label('the depths of examples'),
    ).toEqual([undefined, ...targets.map(({ depth }) => depth)])
  }

  /** If an invariant never computes a value that some state has, it would miss a violation in that state. */
  #compareValues(name: string, read: (nodes: Nodes) => string): void {
    const seen = new Set<string>()
    const result = this.#explore({ invariants: [recording(read, seen)] })
    const values = this.#expected.states.map(({ nodes }) => read(nodes))
    this.#expectCounts(`an invariant that reads ${name}`, result)
    this.#expectSet(`the values of an invariant that reads ${name}`, seen, values)
  }

  /** Two invariants together: the shorter counterexample wins, unless the world's own violation is shorter still. */
  #compareInvariants(): void {
    const { states, violationDepth = Number.POSITIVE_INFINITY } = this.#expected
    const chosen = Array.from({ length: 1 + this.#random.below(2) }, () => {
      const [name, read] = this.#reading()
      const { value, depth } = this.#lateTarget(states, ({ nodes }) => read(nodes))
      return { depth, invariant: avoiding(name, read, value) }
    })
    const invariants = chosen.map(({ invariant }) => invariant)
    const length = Math.min(violationDepth, ...chosen.map(({ depth }) => depth))
    const what = `invariants that read ${invariants.map(({ property }) => property).join(' and ')}`
    this.#expectViolation(what, { invariants }, length)
  }

  #compareSettled(): void {
    const quiescent = this.#expected.states.filter(({ isQuiescent }) => isQuiescent)
    const seen = new Set<string>()
    this.#expectCounts('settled', this.#explore({ settled: [recording(nodesText, seen)] }))
    this.#expectSet(
      'the quiescent states',
      seen,
      quiescent.map(({ nodes }) => nodesText(nodes)),
    )
    if (quiescent.length === 0) return
    const [name, read] = this.#reading()
    const { value, depth } = this.#lateTarget(quiescent, ({ nodes }) => read(nodes))
    const settled = [avoiding(name, read, value)]
    this.#expectViolation(`a settled invariant that reads ${name}`, { settled }, depth)
  }

  #compareHistoryInvariant(): void {
    const { history } = this.#system.options
    if (!history) return
    const { states, violationDepth = Number.POSITIVE_INFINITY } = this.#expected
    const { value, depth } = this.#lateTarget(states, (state) => plainText(state.history))
    const broken = (one: unknown) => (plainText(one) === value ? failure : undefined)
    const always = [...history.always, { property: 'history', broken }]
    const length = Math.min(depth, violationDepth)
    this.#expectViolation(
      'an invariant of the history',
      { history: { ...history, always } },
      length,
    )
  }

  /** Picks one of the values that appear last, because a faulty search most likely misses those. */
  #lateTarget(states: readonly NaiveState[], read: (state: NaiveState) => string) {
    const depths = new Map<string, number>()
    for (const state of states) {
      const value = read(state)
      if (!depths.has(value)) depths.set(value, state.depth)
    }
    const [value, depth] = this.#random.pick([...depths].slice(Math.floor(depths.size / 2)))
    return { value, depth }
  }

  #reading(index = this.#random.below(readings.length)) {
    const [name, read] = readings[index % readings.length] as (typeof readings)[number]
    return [name, (nodes: Nodes) => read(nodes, this.#system.naive.nodeClass)] as const
  }

  #optionsWith(properties: Partial<ExploreOptions>): ExploreOptions {
    const { options } = this.#system
    const { complete, depth, uniqueStates } = this.#expected
    // The bound on states ends a faulty search that would otherwise go on forever.
    const bounds = { ...options.bounds, states: 2 * uniqueStates + 10, ...(!complete && { depth }) }
    return { ...options, ...properties, bounds }
  }

  /** The search runs in increments of a random size, which must not change its result. */
  #explore(properties: Partial<ExploreOptions>): ExplorationResult {
    const exploration = new Exploration(this.#optionsWith(properties))
    const increment = this.#random.pick([1, 7, 100, Number.POSITIVE_INFINITY])
    while (exploration.advance(increment));
    return exploration.result()
  }

  #expectCounts(what: string, result: ExplorationResult): void {
    const { uniqueStates, generatedStates, depth, complete } = this.#expected
    const verdict = complete ? 'held' : 'inconclusive'
    const expected = { verdict, complete, uniqueStates, generatedStates, depth }
    expect(result, this.#label(what)).toMatchObject(expected)
  }

  #expectSet(what: string, seen: ReadonlySet<string>, values: readonly string[]): void {
    const expected = new Set(values)
    const missing = [...expected].filter((value) => !seen.has(value))
    const unexpected = [...seen].filter((value) => !expected.has(value))
    expect({ missing, unexpected }, this.#label(what)).toEqual({ missing: [], unexpected: [] })
  }

  /** The counterexample must have this length, and must lead to the violation that the search reports. */
  #expectViolation(what: string, properties: Partial<ExploreOptions>, length: number): void {
    const { verdict, violation } = this.#explore(properties)
    const label = this.#label(what)
    expect([verdict, violation?.path.length], label).toEqual(['violated', length])
    if (!violation || length === 0) return
    const { nodes, steps } = replay(this.#optionsWith(properties), violation.path)
    const { twins = [], attackers = [] } = this.#system.options
    const correct = new Map(nodes)
    for (const { node } of [...twins, ...attackers]) correct.delete(node)
    const { invariants = [], settled = [] } = properties
    const named = [...invariants, ...settled].filter((one) => one.property === violation.property)
    if (named.length > 0)
      expect(
        named.map((one) => one.broken(correct)),
        label,
      ).toContain(failure)
    expect(steps.at(-1)?.thrown !== undefined, label).toBe(violation.property === 'assertion')
  }

  #label(what: string): string {
    return `seed ${this.#seed}, ${what}`
  }
}

/** An invariant that always holds, and records each value that it computes. */
function recording(read: (nodes: Nodes) => string, seen: Set<string>): Invariant<AnyNode> {
  return { property: 'recording', broken: (nodes) => void seen.add(read(nodes)) }
}

/** An invariant that is violated where it computes this value. */
function avoiding(
  property: string,
  read: (nodes: Nodes) => string,
  value: string,
): Invariant<AnyNode> {
  return { property, broken: (nodes) => (read(nodes) === value ? failure : undefined) }
}

function nodesText(nodes: Nodes): string {
  return plainText([...nodes].map(([id, node]) => [id, node, node.host.now()]))
}

function viewText({ nodes, inFlight, history }: WorldView<AnyNode>): string {
  const envelopes = inFlight.map(({ from, to, message }) => plainText([from, to, message]))
  return [nodesText(nodes), envelopes.sort(), plainText(history)].join(' ')
}
