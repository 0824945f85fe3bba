import { microsPerSecond, type ParameterValues, type Signature } from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { tendermintAttacks } from './checks/tendermint.attacks.ts'
import { tendermintBrokenAssumptions } from './checks/tendermint.broken-assumptions.ts'
import {
  tendermintCheckers,
  tendermintInvariants,
  tendermintProgress,
} from './checks/tendermint.invariants.ts'
import { tendermintMutants } from './checks/tendermint.mutants.ts'
import { tendermintSwarmSettings } from './checks/tendermint.swarm.ts'
import { tendermintWorlds } from './checks/tendermint.worlds.ts'
import { tendermintPresentation } from './presentation/tendermint.presentation.ts'
import type { TendermintCommand } from './tendermint.messages.ts'
import {
  checkTendermintParameters,
  defaultTendermintParameters,
  type tendermintParameters,
  tendermintTuning,
} from './tendermint.parameters.ts'
import { Tendermint } from './tendermint.ts'
import { maximumFaulty } from './voting-power.ts'

const noSignature: Signature = new Uint8Array(0)

const ask = (body: Uint8Array, signature = noSignature): TendermintCommand => ({
  kind: 'request',
  body,
  signature,
})

export const tendermint = completeProtocol<Tendermint>({
  name: 'tendermint',
  title: 'Tendermint',
  summary:
    'Validators take turns to propose a block and vote on it twice. A lock protects a block that may be decided.',
  family: 'byzantine',
  shape: 'log',
  faults:
    'less than a third of the voting power is Byzantine; others crash and recover; messages are lost, duplicated, delayed and reordered',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: { bound: 'n > 3f', maximumFaulty },
  brokenByFaulty(faulty, nodes, { heaviestWeight = 1 }) {
    const power = faulty.length + (faulty.includes(0) ? heaviestWeight - 1 : 0)
    const isTolerated = 3 * power < nodes - 1 + heaviestWeight
    return isTolerated ? undefined : 'faulty nodes have less than a third of the voting power'
  },
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'rotating leader',
    agreement: '2/3 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['proposer', 'validator'],
  paper: {
    authors: 'Ethan Buchman, Jae Kwon and Zarko Milosevic',
    title: 'The latest gossip on BFT consensus',
    year: 2018,
  },
  defaultNodes: 4,
  node: Tendermint,
  tuning: tendermintTuning,
  defaultParameters: defaultTendermintParameters,
  checkParameters: (parameters) =>
    checkTendermintParameters(parameters as ParameterValues<typeof tendermintParameters>),
  requests: {
    write: ask,
    read: (body, _lease, signature) => ask(body, signature),
  },
  clients: {
    asks: 'all',
    matchingReplies: (nodes) => maximumFaulty(nodes) + 1,
    signs: true,
  },
  // Tendermint reads no clock. Timeouts grow until they are long enough, however fast the clocks run.
  clocks: { largestJumpMicros: 60 * microsPerSecond, largestDriftPpm: 100_000 },
  roleOf: (node) =>
    node.proposer(node.height, node.round) === node.host.self ? 'proposer' : 'validator',
  leader: 'proposer',
  statusOf(node) {
    const proposer = node.proposer(node.height, node.round)
    const isLeader = proposer === node.host.self
    // An idle validator has not begun a round, so it follows nobody.
    const leader = isLeader || node.step !== 'newHeight' ? proposer : undefined
    return { isLeader, leader, term: node.height, appliedIndex: node.index }
  },
  checkers: tendermintCheckers,
  executedBatches: ({ executed, index }) => ({ batches: executed, entries: index }),
  lemmas: ['vote durability', 'certificates have a quorum', 'leader rotation', 'snapshots agree'],
  invariants: tendermintInvariants,
  eventually: tendermintProgress,
  worlds: tendermintWorlds,
  mutants: tendermintMutants,
  attacks: tendermintAttacks,
  brokenAssumptions: tendermintBrokenAssumptions,
  swarmSettings: tendermintSwarmSettings,
  presentation: tendermintPresentation,
})
