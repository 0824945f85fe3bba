import type { ProtocolName } from './actions.ts'
import { NakamotoNetwork } from './nakamoto-network.ts'
import { PbftNetwork } from './pbft-network.ts'
import { RaftNetwork } from './raft-network.ts'
import type { RunOptions, SandboxNetwork } from './sandbox-network.ts'

const networks = { raft: RaftNetwork, pbft: PbftNetwork, nakamoto: NakamotoNetwork }

/**
 * The page always uses the same seed, so that a link needs only the actions. With this one, Sam's node is Raft's first
 * leader as it is PBFT's, and the first six blocks take close to their average of an hour.
 */
export const pageSeed = 4

export function startNetwork(
  protocol: ProtocolName,
  options: Partial<RunOptions> = {},
): SandboxNetwork {
  return new networks[protocol]({ seed: pageSeed, checkers: [], ...options })
}
