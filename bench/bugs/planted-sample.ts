import type { Mutant, Protocol } from '@quorate/protocol-api'
import { Random } from '@quorate/protocol-api'
import { catalogue } from 'quorate/protocols'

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
