import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploreOptions } from '../setup/options.ts'
import { searchSetupOf } from '../setup/search-setup.ts'
import { initialStateOf } from '../states/initial-state.ts'
import { envelopeView } from '../states/step-view.ts'
import { type EnvelopeView, envelopeKey } from '../world/step.ts'
import type { ReplayedStep } from './replay.ts'

/**
 * The steps that deliver a message more often than it was sent, counted from 1. Only a set network has them, since any
 * other network needs a step that duplicates the message.
 */
export function redeliveriesIn(
  options: ExploreOptions,
  steps: readonly ReplayedStep<AnyNode>[],
): number[] {
  if (options.network !== 'set') return []
  const undelivered = new Map<string, number>()
  const add = (envelope: EnvelopeView, copies: number) =>
    undelivered.set(envelopeKey(envelope), (undelivered.get(envelopeKey(envelope)) ?? 0) + copies)
  // A set forgets how often a message was sent before the first step.
  const setup = searchSetupOf({ ...options, network: 'multiset' })
  const initial = initialStateOf(setup)
  for (const id of 'inFlight' in initial ? initial.inFlight : []) add(envelopeView(setup, id), 1)
  const numbers: number[] = []
  for (const [index, { step, sent }] of steps.entries()) {
    if (step.kind === 'deliver') {
      if (undelivered.get(envelopeKey(step))) add(step, -1)
      else numbers.push(index + 1)
    }
    for (const envelope of sent) add(envelope, 1)
  }
  return numbers
}
