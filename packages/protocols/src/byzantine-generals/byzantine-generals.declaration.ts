import { atLeastOnce } from '@quorate/protocol-api/contract/channels'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { commander, type GeneralsCommand, OralGenerals, orders } from './byzantine-generals.ts'
import { generalsInvariants } from './checks/generals.invariants.ts'
import { oralSwarmSettings } from './checks/generals.swarm.ts'
import { oralWorlds } from './checks/generals.worlds.ts'
import { generalsCheckers } from './checks/interactive-consistency.ts'
import { oralAttacks } from './checks/oral-generals.attacks.ts'
import { oralMutants } from './checks/oral-generals.mutants.ts'
import { checkTraitors, excessOf, largestDriftPpm, roundFor } from './generals.parameters.ts'
import { oralPresentation } from './presentation/generals.presentation.ts'

/** The maximum time that a general needs to handle one message. */
const perMessageMicros = 20

function maxTraitors(nodes: number): number {
  return Math.max(0, Math.floor((nodes - 1) / 3))
}

/** An upper limit on the messages per lieutenant and round, above what any run can carry. */
const maxMessages = 1_000_000

/** How many messages reach a lieutenant in the last round: (n - 2)(n - 3)...(n - m - 1). */
function lastRoundMessages(nodes: number, traitors: number): number {
  let messages = 1
  for (let hops = 1; hops <= traitors; hops += 1) messages *= nodes - 1 - hops
  return Math.min(messages, maxMessages)
}

const resilience = { bound: 'n > 3m', maximumFaulty: maxTraitors }

export const byzantineGenerals = completeProtocol<OralGenerals>({
  name: 'byzantine-generals',
  title: 'Byzantine Generals',
  summary:
    'A commander and lieutenants agree with oral messages, if fewer than a third are traitors.',
  family: 'byzantine',
  shape: 'decision',
  faults: 'generals are traitors: they send arbitrary messages, or none',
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
  defaultNodes: 7,
  node: OralGenerals,
  requests: { propose: (value): GeneralsCommand => ({ kind: 'propose', value }) },
  proposedValues: orders,
  defaultParameters(nodes, boundMicros, given) {
    const traitors = given.traitors ?? maxTraitors(nodes)
    const messages = lastRoundMessages(nodes, traitors)
    return { traitors, roundMs: roundFor(boundMicros, traitors, messages, perMessageMicros) }
  },
  checkParameters: ({ traitors = 0 }, nodes, allowExcessFaults) =>
    checkTraitors(traitors, nodes, resilience, allowExcessFaults),
  brokenByFaulty: (faulty, _nodes, { traitors = 0 }) => excessOf(faulty, traitors),
  clocks: { largestJumpMicros: 0, largestDriftPpm },
  roleOf: (node) => (node.host.self === commander ? 'commander' : 'lieutenant'),
  leader: 'commander',
  checkers: generalsCheckers,
  invariants: generalsInvariants,
  worlds: oralWorlds,
  mutants: oralMutants,
  attacks: oralAttacks,
  brokenAssumptions: [
    {
      name: 'three generals, one traitor',
      what: 'with n = 3 and m = 1 a lieutenant cannot tell a lying commander from a lying lieutenant (figures 1 and 2)',
      scenario: {
        nodes: 3,
        byzantine: ['2=relays-opposite'],
        allowExcessFaults: true,
        parameters: { traitors: 1 },
        expect: { verdict: 'violated', property: 'IC2' },
      },
      seeds: 10,
    },
    {
      name: 'n = 3m',
      what: 'two traitors among six generals: OM(2) has no loyal majority to rely on',
      scenario: {
        nodes: 6,
        byzantine: ['4=relays-opposite', '5=relays-opposite'],
        allowExcessFaults: true,
        parameters: { traitors: 2 },
        expect: { verdict: 'violated', property: 'IC2' },
      },
      seeds: 10,
    },
    {
      name: 'messages later than Δ',
      what: 'messages that take longer than a round count as not sent, and the commander is not obeyed',
      scenario: {
        faults: ['delay:1s@5ms'],
        expect: { verdict: 'violated', property: 'IC2' },
      },
      seeds: 10,
    },
  ],
  swarmSettings: oralSwarmSettings,
  presentation: oralPresentation,
})
