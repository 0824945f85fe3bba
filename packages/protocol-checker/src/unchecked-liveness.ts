import { type CheckSubject, hasLimit } from './check-subject.ts'
import type { DeepOutcome } from './random-searches.ts'
import type { SearchChoice } from './search-choice.ts'
import type { CheckedProperty } from './world-report.ts'

/** Why the check is inconclusive, if `--liveness` asks for a standard property that the deep search has not checked. */
export function uncheckedLiveness(
  subject: CheckSubject,
  choice: SearchChoice,
  properties: readonly CheckedProperty[],
  deep: DeepOutcome | undefined,
): string | undefined {
  const open = properties.find(({ undecided, searched }) => undecided && searched)
  if (!open) return undefined
  const reason = deep
    ? 'the deep search found no run that makes progress from the initial state; try quorate run'
    : `it needs the deep search, which ${whyNoDeepSearch(subject, choice)}`
  return `${open.name} was not checked: ${reason}`
}

function whyNoDeepSearch({ worlds }: CheckSubject, choice: SearchChoice): string {
  const { name, isDefault, steps, symmetry, reduction } = choice
  if (symmetry !== 'none' || reduction !== 'none')
    return 'does not run with --symmetry or --reduction. Leave out those flags and --search'
  if (!isDefault) {
    // Only the breadth-first search keeps the state graph that a goal needs.
    const goal =
      name === 'breadth-first'
        ? '. Or declare a goal for the model checker to prove, and leave out --liveness'
        : ''
    return `does not run with --search ${name}. Leave out --search${goal}`
  }
  if (steps === 0) return '--steps 0 turns off. Leave out --steps'
  if (worlds.some(hasLimit))
    return 'does not run by default with --states or --depth. Leave out the limit, or add --steps'
  return 'does not run by default in a world with this many nodes. Use fewer nodes'
}
