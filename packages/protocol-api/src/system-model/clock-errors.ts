import type { Random } from '@quorate/primitives/random'
import { extendsBuiltIn } from '../contract/built-in-parts.ts'
import type { CheckWorld, Micros, NodeId, Protocol } from '../contract/index.ts'
import { nodeName } from '../contract/roles.ts'
import { isDerived } from './derived-members.ts'
import { rolesOfNodes } from './role-assignment.ts'

/** A simulated clock cannot drift more. */
const maxDriftPpm = 500_000
/** A longer jump shows nothing more, since no search runs for so long. */
const maxJumpMicros = 86_400_000_000

/** The drift and the jump that searches try on purpose. Chaos makes smaller errors by itself. */
export function extremeClockErrors(protocol: Protocol): { driftPpm: number; jumpMicros: Micros } {
  const { node, shape, clocks } = protocol
  // A built-in protocol sets clock errors in its own worlds and swarm settings, since its bounds depend on its parameters.
  // The default bounds would soon separate the slots of a chain's nodes.
  if (extendsBuiltIn(node) || (shape === 'chain' && isDerived(protocol, 'clocks')))
    return { driftPpm: 0, jumpMicros: 0 }
  return {
    driftPpm: Math.min(Math.floor(clocks.largestDriftPpm), maxDriftPpm),
    jumpMicros: Math.min(Math.floor(clocks.largestJumpMicros), maxJumpMicros),
  }
}

/** Without roles, the first few nodes stand for all, since one of them may be a fixed leader or server. */
const maxDistinctNodes = 3

/**
 * The clock errors of the deep search's worlds. A lease breaks if its holder's clock is slow or jumps back, or if the
 * clock that ends it is fast or jumps forwards. It is not known which node is which, so each role gets each error.
 * @param firstTimeoutOf a lease may begin only then, and a jump matters only after that
 */
export function clockErrorsOfWorlds(
  protocol: Protocol,
  nodes: number,
  firstTimeoutOf: (node: NodeId) => Micros | undefined,
): WorldClockError[] {
  const { driftPpm, jumpMicros } = extremeClockErrors(protocol)
  const all = Array.from({ length: nodes }, (_, node) => node)
  const roles = rolesOfNodes(protocol, nodes)
  const distinct = roles
    ? all.filter((node) => roles[node] !== roles[node - 1])
    : all.slice(0, maxDistinctNodes)
  const only = (node: NodeId, value: number, others: number) =>
    all.map((one) => (one === node ? value : others))
  const drifts = distinct.map((node) => ({
    what: `${nodeName(roles, node)}'s clock is slow`,
    driftPpm: only(node, -driftPpm, driftPpm),
  }))
  const jumps = distinct.flatMap((node) =>
    [...new Set([0, firstTimeoutOf(node) ?? 0])].flatMap((jumpAfterMicros) =>
      [-jumpMicros, jumpMicros].map((micros) => ({
        what: `${nodeName(roles, node)}'s clock jumps ${micros < 0 ? 'back' : 'forwards'}${jumpAfterMicros > 0 ? ' later' : ''}`,
        jumpMicros: only(node, micros, 0),
        ...(jumpAfterMicros > 0 && { jumpAfterMicros }),
      })),
    ),
  )
  const allFast = { what: 'fast clocks', driftPpm: all.map(() => driftPpm) }
  return [...(driftPpm > 0 ? [...drifts, allFast] : []), ...(jumpMicros > 0 ? jumps : [])]
}

interface WorldClockError extends Pick<CheckWorld, 'driftPpm' | 'jumpMicros' | 'jumpAfterMicros'> {
  /** For the world's name. */
  readonly what: string
}

/**
 * Draws each node's drift in a simulation from the two extremes. A margin that is too small shows only near an extreme: against true
 * time if all clocks are fast or all are slow, and against another node if their clocks differ.
 */
export function drawExtremeDrifts(maxPpm: number, nodes: number, random: Random): number[] {
  const extremes = [maxPpm, -maxPpm]
  const common = random.pick([maxPpm, maxPpm, -maxPpm, undefined, undefined, undefined])
  return Array.from({ length: nodes }, () => common ?? random.pick(extremes))
}
