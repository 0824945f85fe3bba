import type { Certainty } from '@quorate/model-checker/fingerprints/certainty'
import { formatInteger, formatNumber, percentText, pluralize } from '@quorate/primitives/quantity'

/** Describes the certainty of a search; undefined if it is exact. */
export function certaintyText(certainty: Certainty): string | undefined {
  switch (certainty.kind) {
    case 'exact':
      return undefined
    case 'hashed': {
      const { bits, omissionProbability } = certainty
      return `states identified by ${bits}-bit fingerprints: the probability of missing one is below ${omissionProbability.toExponential(0)}`
    }
    case 'bitstate': {
      const { hashFactor, omittedShare } = certainty
      return `bitstate, with ${formatNumber(hashFactor)} bits per state: about ${percentText(omittedShare, { significantDigits: 2 })} of the states were missed`
    }
    case 'sampled': {
      const { walks, steps, seed } = certainty
      return `${pluralize(walks, 'random run')} of ${formatInteger(steps)} steps in all, from seed ${seed}`
    }
  }
}

/** Whether a search of this kind can prove that a property holds. */
export function canProve({ kind }: Certainty): boolean {
  return kind === 'exact' || kind === 'hashed'
}
