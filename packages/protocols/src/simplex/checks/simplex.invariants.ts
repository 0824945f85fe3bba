import { isByzantineQuorum } from '@quorate/properties/byzantine-quorum'
import { equalBytes } from '@quorate/protocol-api'
import { replicaChecks } from './replica.invariants.ts'

export const simplexChecks = replicaChecks({
  maximumFaulty: (nodes) => Math.ceil(nodes / 3) - 1,
  isEnough: (_kind, signers, nodes) => isByzantineQuorum(signers, nodes),
  finalisedBy: 'finalize',
  timeoutDeltas: 3,
  certificateRules: [
    {
      property: 'notarisation uniqueness',
      defect: (one, other) =>
        one.kind === 'notarisation' &&
        other.kind === one.kind &&
        !equalBytes(one.block, other.block)
          ? 'has two notarised blocks'
          : undefined,
    },
  ],
  contradiction(earlier, later) {
    const kinds = [earlier.kind, later.kind]
    const hasBoth = kinds.includes('finalize') && kinds.includes('nullify')
    return hasBoth ? 'signed both finalize and nullify' : undefined
  },
})
