import { Numbering } from './numbering.ts'
import { named } from './parts.ts'
import type { Steps } from './steps.ts'
import { Walk } from './walk.ts'

/** How often a value has what reading an absent property leads to. An invalid `Date` counts as NaN. */
export interface MissingValues {
  notANumber: number
  undefined: number
}

/** It skips whatever is not plain data, and so also the read-only views of a state. */
export function* countingMissingValues(value: object): Steps<MissingValues> {
  const counts = { notANumber: 0, undefined: 0 }
  const seen = new Numbering<object>()
  const walk = new Walk(value, 'state', {
    primitive(item) {
      if (item === undefined) counts.undefined += 1
      else if (Number.isNaN(item)) counts.notANumber += 1
      return undefined
    },
    repeats: (object) => seen.numberOf(object) >= 0,
    notPlain: (object) => named(object, 'Object', [], []),
    open: ({ object }) => void seen.add(object),
    close() {},
  })
  while (walk.step()) yield
  return counts
}
