import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { chainDeclaration } from '../chains/chain-node.ts'
import { snowmanAttacks } from './checks/snow.attacks.ts'
import { snowmanBrokenAssumptions } from './checks/snow.broken-assumptions.ts'
import { snowmanMutants } from './checks/snow.mutants.ts'
import { snowmanSwarmSettings } from './checks/snow.swarm.ts'
import { snowmanWorlds } from './checks/snow.worlds.ts'
import { snowmanCheckers, snowmanInvariants } from './checks/snowman.invariants.ts'
import { snowmanPresentation } from './presentation/snowman.presentation.ts'
import { snowDeclaration } from './shared-declaration.ts'
import { maxClockOffsetMicros, type SnowmanParameters } from './snow.parameters.ts'
import { Snowman } from './snowman.ts'

export const snowman = completeProtocol<Snowman>({
  ...snowDeclaration,
  ...chainDeclaration,
  name: 'snowman',
  title: 'Snowman',
  summary:
    'A chain whose blocks are accepted by repeated polls of a small random sample. Avalanche runs it.',
  axes: {
    vote: 'stake',
    proposer: 'rotating leader',
    agreement: 'random sampling',
    evenSplit: 'halts',
    final: 'probabilistic',
  },
  roles: ['validator'],
  paper: {
    authors:
      'Aaron Buchwald, Stephen Buttolph, Andrew Lewis-Pye, Patrick O’Grady and Kevin Sekniqi',
    title: 'Frosty: Bringing Strong Liveness Guarantees to the Snow Family of Consensus Protocols',
    year: 2024,
  },
  defaultNodes: 10,
  node: Snowman,
  blockIntervalMicros: (parameters) => (parameters as SnowmanParameters).slotMs * 1_000,
  clocks: { largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: maxClockOffsetMicros },
  roleOf: () => 'validator',
  checkers: snowmanCheckers,
  rateBounds: [
    { property: 'finalised blocks agree', maxRate: 0.001 },
    { property: 'progress', maxRate: 0.001 },
  ],
  invariants: snowmanInvariants,
  worlds: snowmanWorlds,
  mutants: snowmanMutants,
  attacks: snowmanAttacks,
  brokenAssumptions: snowmanBrokenAssumptions,
  realChain: {
    how: 'the capacity of Avalanche’s C-Chain in 2025: a target of 2.1 million gas per second, in transfers of 21,000 gas',
    // The size of the signed transfer in EIP-155.
    transactionBytes: 110,
    // Validators vote on the gas target (ACP-176): https://build.avax.network/blog/gas-target-increase
    capacityParameters: { maxTransactionsPerBlock: (2 * 2.1e6) / 21_000, slotMs: 2_000 },
  },
  swarmSettings: snowmanSwarmSettings,
  presentation: snowmanPresentation,
})
