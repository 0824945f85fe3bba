import { foundCounterexample } from '@quorate/protocol-checker/check-counterexample'
import { checkWorlds } from '@quorate/protocol-checker/check-stages'
import { protocolSubject } from '@quorate/protocol-checker/check-subject'
import { searchChoice } from '@quorate/protocol-checker/search-choice'
import { type CaseContext, type CaseResult, nothingChecked } from './case-result.ts'
import type { FullCheckCase } from './exercise.ts'

/** Checks the student's node as `quorate check` checks any protocol file. */
export async function checkFullCase(
  { situation, check }: FullCheckCase,
  { exercise, job }: CaseContext,
): Promise<CaseResult> {
  const subject = protocolSubject(exercise.protocol, {
    world: undefined,
    isCustom: false,
    change: (world) => world,
    liveness: false,
  })
  const report = await checkWorlds(subject, searchChoice(check), job)
  const { verdict, because = '', worlds, simulations, deepSearch, uniqueStates } = report
  const found = verdict === 'violated' && foundCounterexample(report)
  if (found) {
    const failure = simulations?.failure
    const { property, message } = failure
      ? (failure.shorter?.counterexample ?? {
          property: failure.property,
          message: failure.because,
        })
      : (worlds.find(({ counterexample }) => counterexample)?.counterexample ?? {})
    return {
      kind: 'failed',
      situation,
      ...(property !== undefined && { property }),
      message: (message ?? because).replace(`${property}: `, ''),
      run: { diagram: found.diagram(), finalStates: [], replay: found.replay },
    }
  }
  if (verdict !== 'held') return { kind: 'inconclusive', because }
  return {
    kind: 'passed',
    ...nothingChecked,
    runs: simulations?.runs ?? 0,
    states: uniqueStates,
    incompleteWorlds: worlds.filter(({ complete }) => !complete).length,
    deepSteps: deepSearch?.steps ?? 0,
  }
}
