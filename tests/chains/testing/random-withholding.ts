import type { MiningRace, Random } from 'quorate'
import type { DescribedPolicy } from './attacked-run.ts'

/** A fork choice may refuse a branch for ever, and may take long to compare two long branches. */
const maxRaceBlocks = 60

/** A majority controls all timestamps of the chain only if it never builds on an honest block. */
export const ownBlocksOnly: DescribedPolicy = {
  policy: {
    act({ own, others, canOverride }) {
      if (canOverride) return 'override'
      if (others > maxRaceBlocks) return 'adopt'
      return own === 0 ? 'wait' : 'match'
    },
  },
  description: 'mines only on its own blocks',
}

/** Without `act`, the attacker publishes each block at once. */
export const noWithholding: DescribedPolicy = { policy: {}, description: 'withholds nothing' }

/** A policy that keeps its blocks secret while it leads. Selfish and stubborn mining are among these policies. */
export function randomWithholding(random: Random): DescribedPolicy {
  const maxDeficit = random.weighted([6, 2, 1, 1])
  const publishLead = 1 + random.weighted([6, 2, 1])
  const publishDepth = 1 + random.weighted([6, 1, 1, 1])
  const otherwise = random.bernoulli(0.7) ? 'match' : 'wait'
  const act = ({ own, others, canOverride }: MiningRace) => {
    if (others - own > (own === 0 ? 0 : maxDeficit)) return 'adopt'
    if (others === 0) return 'wait'
    return canOverride && others >= publishDepth && own - others <= publishLead
      ? 'override'
      : otherwise
  }
  return {
    policy: { act },
    description: `overrides ${publishDepth} or more blocks at a lead of at most ${publishLead}, gives up beyond a deficit of ${maxDeficit}, and otherwise plays ${otherwise}`,
  }
}
