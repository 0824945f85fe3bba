import type { Reproduction } from '../reproduction.ts'
import { messageComplexity } from './message-complexity.ts'
import { messageDelays } from './message-delays.ts'
import { raftElections } from './raft-elections.ts'

/** The published results on quorum protocols. */
export const quorumReproductions: readonly Reproduction[] = [
  messageComplexity,
  messageDelays,
  raftElections,
]
