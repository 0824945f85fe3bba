import type { AnyNode, CheckWorld, Mutant, Protocol } from '@quorate/protocol-api'
import { DeepSearch, sampleSettings } from '../deep/deep-search.ts'
import { checkLiveness, Exploration, explore, type LivenessResult, worldOptions } from '../index.ts'

/** The counts of an exploration, for comparison. */
export interface WorldCounts {
  readonly uniqueStates: number
  readonly generatedStates: number
  readonly depth: number
}

/** Larger worlds are checked only for safety, because liveness doubles the time. */
const maxStatesForLiveness = 400_000

/**
 * Explores one of the protocol's worlds in full.
 * @throws Error if safety or liveness is violated, or the search is incomplete
 */
export function exploreWorld<N extends AnyNode>(protocol: Protocol<N>, name: string): WorldCounts {
  const world = protocol.worlds?.find((known) => known.name === name)
  if (world === undefined) throw new Error(`${protocol.title} has no world '${name}'`)
  const exploration = new Exploration(worldOptions(protocol, world))
  exploration.advance(Number.POSITIVE_INFINITY)
  const { violation, complete, uniqueStates, generatedStates, depth } = exploration.result()
  if (violation) throw new Error(`${violation.property}: ${violation.message}`)
  if (!complete) throw new Error('not everything was seen')
  const isSmall = uniqueStates <= maxStatesForLiveness
  if (protocol.eventually && world.liveness !== false && isSmall) {
    const { verdict, violation: never } = checkLiveness(exploration, protocol.eventually)
    if (verdict !== 'held') throw new Error(`${protocol.eventually.property}: ${never?.message}`)
  }
  return { uniqueStates, generatedStates, depth }
}

/**
 * The result for a planted bug in the first world that exposes it: the bug's own world, or one of the
 * protocol's.
 */
export interface ExposedBug {
  readonly property: string
  readonly steps: number
}

/**
 * The shortest counterexample of a planted bug.
 * @throws Error if no world shows it, or if the correct protocol violates the same property at that depth
 */
export function shortestCounterexample<N extends AnyNode>(
  protocol: Protocol<N>,
  name: string,
): ExposedBug {
  const mutant = protocol.mutants.find((known) => known.name === name)
  if (mutant === undefined) throw new Error(`${protocol.title} has no planted bug '${name}'`)
  for (const world of worldsOf(protocol, mutant)) {
    const { violation } = explore(worldOptions(protocol, world, mutant.node))
    if (!violation) continue
    const { property, path } = violation
    const options = worldOptions(protocol, world)
    const honest = explore({ ...options, bounds: { ...options.bounds, depth: path.length } })
    if (honest.violation) throw new Error(`the honest protocol breaks ${honest.violation.property}`)
    return { property, steps: path.length }
  }
  throw new Error('no world shows it')
}

/** The property that a planted bug breaks in one of the protocol's worlds, searched as `quorate check` does. */
export function propertyBrokenBy(
  protocol: Protocol,
  bug: string,
  worldName: string,
): string | undefined {
  const mutant = protocol.mutants.find(({ name }) => name === bug)
  const world = protocol.worlds?.find(({ name }) => name === worldName)
  if (!mutant || !world) throw new Error(`${protocol.title}: no '${bug}', or no '${worldName}'`)
  const options = worldOptions(protocol, world, mutant.node)
  const search = world.large ? new DeepSearch(options, sampleSettings) : new Exploration(options)
  search.advance(Number.POSITIVE_INFINITY)
  return search.result().violation?.property
}

/** The results of the liveness check with a planted bug, in one of the protocol's worlds after the other. */
export function* livenessWith<N extends AnyNode>(
  protocol: Protocol<N>,
  name: string,
): Generator<LivenessResult> {
  const mutant = protocol.mutants.find((known) => known.name === name)
  if (!mutant || !protocol.eventually)
    throw new Error(`${protocol.title}: no '${name}', or no goal`)
  for (const world of smallWorlds(protocol)) {
    const exploration = new Exploration(worldOptions(protocol, world, mutant.node))
    exploration.advance(Number.POSITIVE_INFINITY)
    yield checkLiveness(exploration, protocol.eventually)
  }
}

/**
 * The depth at which a planted bug makes the goal unreachable, in the first of the protocol's worlds in which
 * it does; undefined if there is none.
 */
export function stepsToHopeless<N extends AnyNode>(
  protocol: Protocol<N>,
  name: string,
): number | undefined {
  for (const { violation } of livenessWith(protocol, name)) {
    if (violation) return violation.path.length
  }
  return undefined
}

function smallWorlds({ worlds = [] }: Protocol): CheckWorld[] {
  return worlds.filter(({ large }) => !large)
}

function worldsOf(protocol: Protocol, { world }: Pick<Mutant, 'world'>): readonly CheckWorld[] {
  return world ? [world] : smallWorlds(protocol)
}
