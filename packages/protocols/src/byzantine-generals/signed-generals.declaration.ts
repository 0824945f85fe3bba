import { atLeastOnce } from '@quorate/protocol-api/contract/channels'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { commander, type GeneralsCommand, orders, SignedGenerals } from './byzantine-generals.ts'
import { generalsInvariants } from './checks/generals.invariants.ts'
import { signedSwarmSettings } from './checks/generals.swarm.ts'
import { signedWorlds } from './checks/generals.worlds.ts'
import { generalsCheckers } from './checks/interactive-consistency.ts'
import { signedAttacks } from './checks/signed-generals.attacks.ts'
import { signedMutants } from './checks/signed-generals.mutants.ts'
import { checkTraitors, excessOf, largestDriftPpm, roundFor } from './generals.parameters.ts'
import { signedPresentation } from './presentation/generals.presentation.ts'

/** The maximum time that a lieutenant needs to verify one signature. */
const perSignatureMicros = 200

/** With fewer than two loyal generals the problem is vacuous (§4). */
function maxTraitors(nodes: number): number {
  return Math.max(0, nodes - 2)
}

const resilience = { bound: 'n > m + 1', maximumFaulty: maxTraitors }

export const signedGenerals = completeProtocol<SignedGenerals>({
  name: 'signed-generals',
  title: 'Byzantine Generals with signed messages',
  summary: 'A commander and lieutenants agree with signed messages, however many are traitors.',
  family: 'byzantine',
  shape: 'decision',
  faults:
    'generals are traitors: they sign arbitrary orders, but cannot forge a loyal general’s signature',
  synchrony: 'synchronous',
  channels: atLeastOnce,
  crashes: 'stop',
  resilience,
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'stable leader',
    agreement: 'relayed messages',
    evenSplit: 'forks',
    final: 'certain',
  },
  roles: ['commander', 'lieutenant'],
  paper: {
    authors: 'Leslie Lamport, Robert Shostak and Marshall Pease',
    title: 'The Byzantine Generals Problem',
    year: 1982,
  },
  defaultNodes: 4,
  node: SignedGenerals,
  requests: { propose: (value): GeneralsCommand => ({ kind: 'propose', value }) },
  proposedValues: orders,
  defaultParameters(nodes, boundMicros, given) {
    const traitors = given.traitors ?? maxTraitors(nodes)
    // Everyone may send two orders, each with up to m + 1 signatures.
    const signatures = 2 * nodes * (traitors + 1)
    return { traitors, roundMs: roundFor(boundMicros, traitors, signatures, perSignatureMicros) }
  },
  checkParameters: ({ traitors = 0 }, nodes, allowExcessFaults) =>
    checkTraitors(traitors, nodes, resilience, allowExcessFaults),
  brokenByFaulty: (faulty, _nodes, { traitors = 0 }) => excessOf(faulty, traitors),
  clocks: { largestJumpMicros: 0, largestDriftPpm },
  roleOf: (node) => (node.host.self === commander ? 'commander' : 'lieutenant'),
  leader: 'commander',
  checkers: generalsCheckers,
  invariants: generalsInvariants,
  worlds: signedWorlds,
  mutants: signedMutants,
  attacks: signedAttacks,
  brokenAssumptions: [
    {
      name: 'more traitors than m',
      what: 'SM(1) against two traitors: they show a second order in the last round, to only one lieutenant',
      scenario: {
        nodes: 4,
        byzantine: ['0=reveals-late', '3=reveals-late'],
        parameters: { traitors: 1 },
        expect: { verdict: 'violated', property: 'IC1' },
      },
      seeds: 10,
    },
    {
      name: 'messages later than Δ',
      what: 'messages that take longer than a round come after the deadline, and the commander is not obeyed',
      scenario: {
        faults: ['delay:1s@5ms'],
        expect: { verdict: 'violated', property: 'IC2' },
      },
      seeds: 10,
    },
  ],
  swarmSettings: signedSwarmSettings,
  presentation: signedPresentation,
})
