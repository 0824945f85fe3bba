import { replicaChecks } from '../../simplex/checks/replica.invariants.ts'

const maximumFaulty = (nodes: number): number => Math.ceil(nodes / 5) - 1

/** Unlike in Simplex, a view that is not finalised may have several notarised blocks. */
export const minimmitChecks = replicaChecks({
  maximumFaulty,
  // All but f nodes finalise. Any other certificate must share a correct node with those.
  isEnough: (kind, signers, nodes) =>
    kind === 'finalisation'
      ? nodes - signers <= maximumFaulty(nodes)
      : signers > 2 * maximumFaulty(nodes),
  finalisedBy: 'vote',
  timeoutDeltas: 2,
  certificateRules: [],
  contradiction: (earlier, later) =>
    earlier.kind === 'nullify' && later.kind === 'vote' ? 'voted after nullify' : undefined,
})
