import { longestOutageSpacings } from '@quorate/properties/chain/longest-outage'
import type { ParameterValues } from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { chainDeclaration } from '../chains/chain-node.ts'
import { praosAttacks } from './checks/praos.attacks.ts'
import { praosBrokenAssumptions } from './checks/praos.broken-assumptions.ts'
import { praosCheckers, praosInvariants } from './checks/praos.invariants.ts'
import { praosMutants } from './checks/praos.mutants.ts'
import { praosSwarmSettings } from './checks/praos.swarm.ts'
import { praosWorlds } from './checks/praos.worlds.ts'
import {
  blockIntervalMicrosOf,
  defaultEpochSlots,
  type PraosParameters,
} from './praos.parameters.ts'
import { Praos } from './praos.ts'
import { praosPresentation } from './presentation/praos.presentation.ts'
import { safeDepth } from './settlement.ts'

const intervalOf = (parameters: ParameterValues) =>
  blockIntervalMicrosOf(parameters as PraosParameters)
const kOf = (parameters: ParameterValues) => (parameters as PraosParameters).k

export const praos = completeProtocol<Praos>({
  ...chainDeclaration,
  name: 'praos',
  title: 'Ouroboros Praos',
  summary: 'The longest chain, with a secret lottery by stake instead of mining. Cardano runs it.',
  family: 'proof-of-stake',
  faults: 'any node may crash or be Byzantine; correct nodes have most of the stake that is online',
  synchrony: 'synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: {
    bound: 'honest stake > half',
    maximumFaulty: (nodes) => Math.ceil(nodes / 2) - 1,
    faultyStakeBelow: 1 / 2,
  },
  finality: 'probabilistic',
  axes: {
    vote: 'stake',
    proposer: 'secret lottery',
    agreement: 'heaviest chain',
    evenSplit: 'forks',
    final: 'probabilistic',
  },
  roles: ['stakeholder'],
  paper: {
    authors: 'Bernardo David, Peter Gaži, Aggelos Kiayias and Alexander Russell',
    title: 'Ouroboros Praos: An Adaptively-Secure, Semi-synchronous Proof-of-Stake Blockchain',
    year: 2018,
  },
  defaultNodes: 6,
  defaultParameters: (_nodes, _boundMicros, given) => defaultEpochSlots(given),
  node: Praos,
  blockIntervalMicros: intervalOf,
  safeDepth: (share, maxRisk, parameters) => ({
    ...safeDepth(share, maxRisk, kOf(parameters)),
    note: 'assumes no network delay, and counts slots with a leader as blocks',
  }),
  longestOutageMicros: (parameters) =>
    Math.round(longestOutageSpacings(kOf(parameters)) * intervalOf(parameters)),
  // Cardano's stability window: k blocks are all but certain within 3k/f slots.
  recoveryMicros: (parameters) => Math.round((3 * kOf(parameters) + 30) * intervalOf(parameters)),
  clocks: { largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: 50_000 },
  roleOf: () => 'stakeholder',
  leader: undefined,
  checkers: praosCheckers,
  rateBounds: [
    { property: 'finalised blocks agree', maxRate: 0.001 },
    { property: 'chain quality', maxRate: 0.001 },
  ],
  invariants: praosInvariants,
  worlds: praosWorlds,
  mutants: praosMutants,
  attacks: praosAttacks,
  brokenAssumptions: praosBrokenAssumptions,
  realChain: {
    how: 'Cardano’s capacity since 2022: 90,112 bytes every 20 s, in payments of 200 bytes',
    // A typical transaction, according to the documentation of Cardano SL ("Transaction Fees").
    transactionBytes: 200,
    capacityParameters: {
      // Mainnet's `maxBlockBodySize` is 90,112 bytes.
      maxTransactionsPerBlock: Math.floor(90_112 / 200),
      slotMs: 1_000,
      activeSlotCoefficient: 0.05,
    },
  },
  swarmSettings: praosSwarmSettings,
  presentation: praosPresentation,
})
