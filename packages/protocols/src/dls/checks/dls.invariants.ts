import { BoundedTimeouts } from '@quorate/properties/bounded-timeouts'
import { Unanimity } from '@quorate/properties/unanimity'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Goal,
  type Invariant,
  type NodeId,
} from '@quorate/protocol-api'
import type { Dls, DlsCommand } from '../dls.ts'
import { DecidedValueIsLocked } from './decided-value-is-locked.ts'
import { LocksAreProven, locksAreProven } from './locks-are-proven.ts'

/** Strong unanimity (§2.4), and what consistency rests on (lemma 3.5). */
export function dlsCheckers(context: CheckerContext): Checker<Dls>[] {
  const { roundMs = 0, roundGrowthMs = 0 } = context.parameters
  return [
    new Unanimity((command) => (command as DlsCommand).value),
    new LocksAreProven(context.nodes.length),
    new DecidedValueIsLocked(context),
    new BoundedTimeouts<Dls>(context, {
      waitingFor: roundSpent,
      timeoutMs: ({ round }) => roundMs + Math.floor(Math.max(0, round - 1) / 4) * roundGrowthMs,
    }),
  ]
}

/** The round that a processor has yet to spend before it claims the next one (§5.2). */
function roundSpent({ round, halted, claims, host }: Dls): number | undefined {
  const claimed = claims.get(host.self)?.round ?? 0
  return round === 0 || halted || claimed > round ? undefined : round
}

/** Consistency as a predicate over one state, for the model checker. */
const consistency: Invariant<Dls> = {
  property: 'agreement',
  broken(nodes) {
    let first: { readonly id: NodeId; readonly value: Uint8Array } | undefined
    for (const [id, { decision }] of nodes) {
      if (decision === undefined) continue
      if (first === undefined) first = { id, value: decision }
      else if (!equalBytes(first.value, decision)) {
        const message = `nodes ${first.id} and ${id} have decided differently`
        return { nodes: [first.id, id], message }
      }
    }
    return undefined
  },
}

export const dlsInvariants: readonly Invariant<Dls>[] = [locksAreProven, consistency]

/** Every correct processor decides. */
export const dlsTermination: Goal<Dls> = {
  property: 'termination',
  reached: (nodes) => [...nodes.values()].every(({ decision }) => decision !== undefined),
}
