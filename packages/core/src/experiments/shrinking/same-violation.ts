import type { Experiment } from '../experiment.ts'
import type { PropertyReport } from '../report.ts'
import { mainViolation } from '../verdict/verdict.ts'

/**
 * The violation in a run that counts as the same as `original`; without an original, the one that the
 * verdict names. All exceptions violate the same property, so they must also come from the same line.
 * Otherwise shrinking could replace one bug of a user's protocol by another.
 */
export function violatedIn(
  experiment: Experiment,
  original: PropertyReport | undefined,
): PropertyReport | undefined {
  if (!original) return mainViolation(experiment.properties())
  const isSame = (property: PropertyReport) =>
    property.name === original.name && locationOf(property) === locationOf(original)
  return mainViolation(experiment.properties(original.name === 'linearizability').filter(isSame))
}

/** The file and line with which `thrownText` ends the message of an exception. */
function locationOf({ name, witness }: PropertyReport): string | undefined {
  return name === 'assertion' ? /, at [^,]+:\d+$/.exec(witness?.message ?? '')?.[0] : undefined
}
