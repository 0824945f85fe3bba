import {
  type DeclaredFault,
  declaredFaultsOf,
} from '@quorate/protocol-api/system-model/declared-faults'
import type { CheckSubject } from './check-subject.ts'

/** What one search, or one batch of simulations, was seen to do. */
export interface TriedFaults {
  readonly faults?: readonly DeclaredFault[] | undefined
}

/** Without a crash, these need no mention of their own. */
const kindsOfCrash: readonly DeclaredFault[] = ['restart', 'lostWrite', 'lostWithSender']

/** The faults that the subject's protocol declares, minus those that the searches were seen to make. */
export function untriedFaults(
  { protocol, deep }: CheckSubject,
  searches: readonly TriedFaults[],
): DeclaredFault[] {
  if (!protocol) return []
  const tried = new Set(searches.flatMap(({ faults = [] }) => faults))
  const untried = declaredFaultsOf(protocol, deep?.inputs.nodes).filter((one) => !tried.has(one))
  return untried.includes('crash') ? untried.filter((one) => !kindsOfCrash.includes(one)) : untried
}

/**
 * Adds the losses that a search of the model checker covers without a step of their own, as long as only safety is
 * checked: a message that stays in flight for ever is as good as lost, unless it holds up later messages.
 */
export function withLossesByDelay({ faults = [] }: TriedFaults): TriedFaults {
  const has = (fault: DeclaredFault) => faults.includes(fault)
  if (!has('delay')) return { faults }
  const withSender = has('crash') && (has('reordering') || !has('restart'))
  return {
    faults: [
      ...faults,
      ...(has('reordering') ? (['loss'] as const) : []),
      ...(withSender ? (['lostWithSender'] as const) : []),
    ],
  }
}
