import type { Mutant, Protocol } from '@quorate/core/model'
import { Random } from '@quorate/core/model'
import { catalogue } from '@quorate/core/protocols'

const livenessProperties = new Set([
  'timely election',
  'chain growth',
  'convergence',
  'eventual strong accuracy',
  'finality resumes',
  'no honest peer is banned',
  'progress',
  'strong completeness',
  'termination',
  'bounded timeouts',
])

/** The planted bugs that break safety, in a random order that is always the same. */
export function shuffledSafetyBugs(): { readonly protocol: Protocol; readonly mutant: Mutant }[] {
  const all = catalogue.flatMap((protocol) =>
    protocol.mutants.map((mutant) => ({ protocol, mutant })),
  )
  const ofSafety = all.filter(({ mutant }) =>
    mutant.breaks.some((name) => !livenessProperties.has(name)),
  )
  return new Random(1).shuffle(ofSafety)
}
