import type { Micros, ParameterValues } from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { chainDeclaration } from '../chains/chain-node.ts'
import { gasperAttacks } from './checks/gasper.attacks.ts'
import { gasperBrokenAssumptions } from './checks/gasper.broken-assumptions.ts'
import { gasperCheckers, gasperInvariants } from './checks/gasper.invariants.ts'
import { gasperMutants } from './checks/gasper.mutants.ts'
import { gasperSwarmSettings } from './checks/gasper.swarm.ts'
import { gasperWorlds } from './checks/gasper.worlds.ts'
import {
  checkGasperParameters,
  defaultGasperParameters,
  slotMicrosOf,
} from './gasper.parameters.ts'
import { Gasper } from './gasper.ts'
import { gasperPresentation } from './presentation/gasper.presentation.ts'

function epochsInMicros(epochs: number, parameters: ParameterValues): Micros {
  return epochs * (parameters.slotsPerEpoch as number) * slotMicrosOf(parameters)
}

export const gasper = completeProtocol<Gasper>({
  ...chainDeclaration,
  name: 'gasper',
  title: 'Gasper',
  summary:
    'Ethereum’s proof of stake: a chain that always grows (LMD-GHOST), and a prefix that two thirds of the stake finalise (Casper FFG).',
  family: 'proof-of-stake',
  faults:
    'less than a third of the stake is Byzantine; all nodes crash and recover; messages are lost, duplicated and reordered',
  synchrony: 'partially synchronous',
  synchronyNote: 'for finality; the chain needs synchrony',
  channels: 'lossy',
  crashes: 'recover',
  resilience: {
    bound: 'faulty stake < 1/3',
    maximumFaulty: (nodes) => Math.floor((nodes - 1) / 3),
  },
  finality: 'delayed',
  axes: {
    vote: 'stake',
    proposer: 'rotating leader',
    agreement: 'chain and 2/3 quorum',
    evenSplit: 'forks, finality halts',
    final: 'economic',
  },
  roles: ['proposer', 'attester'],
  paper: {
    authors:
      'Vitalik Buterin, Diego Hernandez, Thor Kamphefner, Khiem Pham, Zhi Qiao, Danny Ryan, Juhyeok Sin, Ying Wang and Yan X. Zhang',
    title: 'Combining GHOST and Casper',
    year: 2020,
  },
  defaultNodes: 4,
  defaultParameters: defaultGasperParameters,
  checkParameters: checkGasperParameters,
  node: Gasper,
  blockIntervalMicros: slotMicrosOf,
  // Any two clocks are then within the specification's MAXIMUM_GOSSIP_CLOCK_DISPARITY of each other.
  clocks: { largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: 250_000 },
  // Stakes are fixed until a leak has cost 1/128 of a balance. After n epochs it has cost n² / (2 × quotient).
  longestOutageMicros: (parameters) =>
    epochsInMicros(
      4 + Math.floor(Math.sqrt((parameters.inactivityPenaltyQuotient as number) / 64)),
      parameters,
    ),
  recoveryMicros: (parameters) => epochsInMicros(8, parameters) + 16 * slotMicrosOf(parameters),
  roleOf: (node) => (node.proposingNodeAt(node.slot) === node.host.self ? 'proposer' : 'attester'),
  leader: 'proposer',
  checkers: gasperCheckers,
  lemmas: ['supermajority links', 'fork choice'],
  invariants: gasperInvariants,
  worlds: gasperWorlds,
  mutants: gasperMutants,
  attacks: gasperAttacks,
  brokenAssumptions: gasperBrokenAssumptions,
  realChain: {
    how: 'Ethereum’s capacity in December 2025: a target of 30 million gas every 12 s, in transfers of 21,000 gas',
    // The size of the signed transfer in EIP-155.
    transactionBytes: 110,
    // The gas limit is 60 million (EIP-7935), and the base fee keeps the mean block at half of it (EIP-1559).
    capacityParameters: { maxTransactionsPerBlock: Math.floor(30e6 / 21_000), slotMs: 12_000 },
    otherParameters: { slotsPerEpoch: 32 },
  },
  swarmSettings: gasperSwarmSettings,
  presentation: gasperPresentation,
})
