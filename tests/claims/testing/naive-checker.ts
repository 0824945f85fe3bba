// A breadth-first search of the runs that a claim includes, without any reduction of interleavings.

import { type State, stateKey } from './cluster.ts'
import { type Claim, NotModelled, Runs } from './runs.ts'
import { breaksInvariant, type Cluster, clusterKey, invariant, type Table } from './table.ts'

const maxStates = 50_000

/** An invariant sees only the nodes that are up, so it cannot know the size of a cluster that is entirely down. */
const clusterOf = ({ nodes }: State): Cluster =>
  nodes.some((node) => node.up) ? nodes.map((node) => (node.up ? node : undefined)) : []

const violations: { readonly [property: string]: (state: State, table: Table) => boolean } = {
  agreement: ({ decisions }) => decisions.length > 1,
  validity: ({ decisions, proposed }) => decisions.some((value) => !proposed.includes(value)),
  integrity: ({ decidedTwice }) => decidedTwice,
  [invariant]: (state, table) => breaksInvariant(table, clusterOf(state)),
}

export interface Refutation {
  /** `unexamined` means that Quorate never evaluated the invariant in the last state of the run. */
  readonly kind: 'violation' | 'unexamined'
  readonly property: string
  readonly run: string
}

/**
 * Returns a shortest run that violates a property of the claim, or else a shortest run to a state that is not among
 * the `examined` ones. An invariant that fails only in that state would have got the same claim.
 * @throws NotModelled
 */
export function refute(
  table: Table,
  claim: Claim,
  examined: ReadonlySet<string>,
): Refutation | undefined {
  const unknown = claim.safety.find((property) => !(property in violations))
  if (unknown) throw new NotModelled(unknown)
  const runs = new Runs(table, claim)
  const seen = new Set<string>()
  const queue = [{ state: runs.initial(), run: 'start' }]
  let unexamined: Refutation | undefined
  for (const { state, run } of queue) {
    if (!runs.meetsConstraints(state)) continue
    const property = claim.safety.find((name) => violations[name]?.(state, table))
    if (property) return { kind: 'violation', property, run }
    if (claim.safety.includes(invariant) && !examined.has(clusterKey(clusterOf(state))))
      unexamined ??= { kind: 'unexamined', property: invariant, run }
    if (seen.size > maxStates) {
      if (unexamined) break
      throw new NotModelled(`more than ${maxStates} states`)
    }
    for (const [event, next] of runs.moves(state)) {
      const key = stateKey(next, table.channels.reorder)
      if (!seen.has(key)) queue.push({ state: next, run: `${run}; ${event}` })
      seen.add(key)
    }
  }
  return unexamined
}
