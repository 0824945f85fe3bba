import type { CheckReport } from 'quorate/engines'

/** A violation that a simulation found is in none of the report's worlds, so only its properties tell. */
export function violatedProperty({ properties }: CheckReport) {
  return properties.find(({ held, undecided, kind }) => !held && !undecided && kind !== 'sometimes')
}
