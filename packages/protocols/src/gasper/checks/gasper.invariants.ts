import type { Checker, CheckerContext, Invariant } from '@quorate/protocol-api'
import type { Gasper } from '../gasper.ts'
import {
  BlocksAreAuthentic,
  FinalisedCheckpointsAgree,
  NoCorrectValidatorIsSlashable,
  SupermajorityLinks,
} from './casper-checkers.ts'
import { FinalityResumes } from './finality-resumes.ts'
import { FollowsForkChoice } from './fork-choice-checker.ts'
import { VoteLedger } from './vote-ledger.ts'

export function gasperCheckers(context: CheckerContext): Checker<Gasper>[] {
  const ledger = new VoteLedger()
  return [
    new BlocksAreAuthentic(context, ledger),
    new NoCorrectValidatorIsSlashable(context, ledger),
    new FinalisedCheckpointsAgree(context, ledger),
    new SupermajorityLinks(context, ledger),
    new FollowsForkChoice(),
    new FinalityResumes(context),
  ]
}

export const gasperInvariants: readonly Invariant<Gasper>[] = [
  {
    property: 'no correct validator is slashable',
    broken(nodes) {
      for (const [id, node] of nodes) {
        const proposers = node.proposerSlashings.map(({ first }) => first.proposer)
        for (const index of [...node.equivocatingIndices, ...proposers]) {
          const owner = node.ownerOf(index)
          const message = `node ${id} has evidence against validator ${index} of node ${owner}`
          if (nodes.has(owner)) return { nodes: [owner, id], message }
        }
      }
      return undefined
    },
  },
]
