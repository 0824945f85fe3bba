import { pluralize, secondsText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import type { FinalRounds } from '../harness/final-rounds.ts'

/** How long the runs of a system have waited before they repeated the final requests. */
export function secondLookText(runs: readonly FinalRounds[]): string {
  const waits = runs.flatMap(({ waitedMicros }) => waitedMicros ?? [])
  const longest = secondsText(maxOf(waits, 0), { decimals: 0 })
  if (waits.length > 0)
    return `${pluralize(waits.length, 'run')} checked the properties again, up to ${longest} after they first held`
  return runs.some(({ cannotRepeat }) => cannotRepeat)
    ? 'none, since the final requests or a property fail if those requests are merely repeated'
    : 'none, so no run checked that the properties still hold later'
}
