import type { NakamotoParameters } from '../../nakamoto.parameters.ts'
import type { BranchLengths } from './secret-branch.ts'
import { type Race, type SelfishAction, SelfishMining } from './selfish-mining.ts'
import {
  optimalSelfishMining,
  type SelfishMiningModel,
  type SelfishMiningPolicy,
} from './selfish-mining-policy.ts'

/**
 * Optimal selfish mining (Sapirshtein, Sompolinsky and Zohar 2016). The action in each state comes from
 * the optimal policy for the attacker's hash power (`attackHashShare`) and the γ that it can expect.
 */
export class OptimalSelfishMining extends SelfishMining {
  override choose({ own, others }: BranchLengths, race: Race): SelfishAction {
    return this.policy.action(own, others, race)
  }

  /** A pure function of the parameters, computed once per host. */
  get policy(): SelfishMiningPolicy {
    const { arena, peers } = this.host
    const model = modelOf(this.parameters, peers.length)
    const key = policyKey(model)
    const known = arena.get(key)
    if (known !== undefined) return known as SelfishMiningPolicy
    const policy = optimalSelfishMining(model)
    arena.set(key, policy)
    return policy
  }
}

/**
 * The model that the attacker plans for. It can win only some of its peers, and never the miner of the
 * competing block.
 */
export function modelOf(
  { attackHashShare, attackGamma, attackTruncation }: NakamotoParameters,
  peers: number,
): SelfishMiningModel {
  return {
    hashShare: attackHashShare,
    gamma: peers === 0 ? 0 : (attackGamma * (peers - 1)) / peers,
    truncation: attackTruncation,
    ties: 'first seen',
  }
}

/** The key under which a host's arena caches the optimal policy. */
export function policyKey({ hashShare, gamma, truncation, ties }: SelfishMiningModel): string {
  return `optimal selfish mining ${hashShare} ${gamma} ${truncation} ${ties}`
}
