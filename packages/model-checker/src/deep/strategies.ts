import type { Random } from '@quorate/primitives/random'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import type { Preference } from './archive.ts'
import { configurationsIn } from './configurations.ts'
import {
  configurationFeatures,
  type Features,
  membershipFeatures,
  messageFeatures,
  nodeFeatures,
  pairFeatures,
  tallyFeatures,
} from './features.ts'
import { fieldPathsOf, NodeAbstractions } from './node-abstractions.ts'
import type { RoundStyle } from './round-network.ts'
import { Rounds, type Structure } from './rounds.ts'
import type { Runner } from './runner.ts'
import { ViewFeatures } from './view-features.ts'
import { inferViewFields } from './view-inference.ts'
import { Views } from './views.ts'

/** How one search explores. No strategy suits every bug, so searches take turns. */
export interface Strategy<N extends AnyNode> {
  readonly structure: Structure<N>
  /** The share of runs that begin in the initial state, and their number of rounds. */
  readonly fresh: { readonly share: number; readonly rounds: number }
  /** Each run has one of these. */
  readonly styles: readonly RoundStyle[]
  readonly features: readonly Features[]
  readonly preference: Preference
  /** Whether the archive also sees the states within a round. */
  readonly observesMoves: boolean
}

const plain = {
  joint: 0,
  partition: 0,
  sameGroup: 0,
  mute: 0,
  loss: 0,
  cut: 0,
  halt: 0,
  open: 0,
  maxRounds: 5,
}
/** Single events and their consequences: an election, a write that reaches one node. */
const singleEvents = {
  ...plain,
  joint: 0.05,
  partition: 0.25,
  mute: 0.1,
  cut: 0.15,
  halt: 0.3,
  open: 0.2,
}
/** Each phase reaches another quorum. */
const lossy = { ...plain, joint: 0.25, partition: 0.1, loss: 0.35, cut: 0.1, halt: 0.1, open: 0.4 }
/** Views in a partition, with a phase that reaches only some nodes. */
const brokenViews = {
  ...plain,
  joint: 0.5,
  partition: 0.6,
  sameGroup: 0.2,
  mute: 0.4,
  cut: 0.3,
  open: 0.6,
  maxRounds: 4,
}
/** A group stays together for many views, which fail in the same way. */
const repeatedViews = {
  ...plain,
  joint: 0.85,
  partition: 0.7,
  sameGroup: 0.85,
  mute: 0.6,
  open: 0.3,
  maxRounds: 14,
}
/** A group is left alone to decide. */
export const calmGroup = { ...plain, joint: 0.4, partition: 0.8, sameGroup: 0.9, open: 0.3 }

const stylesWithCrashes = [
  singleEvents,
  singleEvents,
  singleEvents,
  lossy,
  lossy,
  calmGroup,
  calmGroup,
  brokenViews,
]
const stylesWithTwins = [
  brokenViews,
  brokenViews,
  brokenViews,
  brokenViews,
  calmGroup,
  calmGroup,
  repeatedViews,
  singleEvents,
  lossy,
]

/** In a world with membership changes, this strategy has only the features of configurations. */
export const membershipStrategy = 3
/** With Byzantine nodes, two further strategies give each view a schedule of its own. They differ in their features. */
export const viewStrategies = { votes: 4, gaps: 5 }

/** @param index any natural number; consecutive ones give different strategies */
export function strategyOf<N extends AnyNode>(
  runner: Runner<N>,
  protocol: Protocol<N> | undefined,
  index: number,
  random: Random,
): Strategy<N> {
  const { byzantine, timing } = runner.setup
  const turn = index % (byzantine.nodes.length > 0 ? viewStrategies.gaps + 1 : viewStrategies.votes)
  const followsViews = turn >= viewStrategies.votes && timing !== 'lockstep' && !runner.broken
  const views = followsViews ? viewsIn(runner, protocol, random) : undefined
  if (!views) return byEvents(runner, protocol, turn, random)
  const { votes, gaps } = new ViewFeatures(runner, views)
  return {
    structure: { protocol, views },
    // A few views decide what the later ones can do, so their schedules need many samples.
    fresh: { share: turn === viewStrategies.gaps ? 0.1 : 0.25, rounds: 2 },
    styles: [{ ...plain, maxRounds: 2 }],
    features: [turn === viewStrategies.gaps ? gaps : votes],
    preference: { costFactor: 1.5, dampsVisits: false, drift: 0.05 },
    observesMoves: false,
  }
}

/** The views are inferred from a few runs, in which many views fail in different phases. */
const pilot = {
  runs: 8,
  rounds: 6,
  style: { ...repeatedViews, partition: 0.2, sameGroup: 0.3, open: 0.8 },
  stepsPerMove: 5,
}

function viewsIn<N extends AnyNode>(
  runner: Runner<N>,
  protocol: Protocol<N> | undefined,
  random: Random,
): Views<N> | undefined {
  const rounds = new Rounds(runner, random, { protocol }, () => {})
  const runs = Array.from({ length: pilot.runs }, () => runner.initial.copy())
  for (const run of runs) rounds.continue(run, pilot.rounds, pilot.style, () => {})
  // Other trials report a violation that is this shallow.
  runner.broken = undefined
  runner.countSteps(pilot.stepsPerMove * runner.moves)
  const fields = inferViewFields(runner.setup, protocol, runs)
  return fields && new Views(runner.setup, fields)
}

function byEvents<N extends AnyNode>(
  { setup }: Runner<N>,
  protocol: Protocol<N> | undefined,
  index: number,
  random: Random,
): Strategy<N> {
  const configurations = configurationsIn(setup, protocol)
  const common = { structure: { protocol, configurations }, fresh: { share: 0.05, rounds: 12 } }
  const { fields, durable } = setup.nodeClass.state
  const all = fieldPathsOf(fields)
  const some = random.shuffle([...all]).slice(0, 3)
  const stored = all.filter(([name]) => durable.names.includes(name as string))
  const whole = new NodeAbstractions(setup, all, false)
  const tallies = tallyFeatures(setup)
  const nodes = nodeFeatures(whole)
  const pairs = pairFeatures(whole, false)
  const messages = messageFeatures(setup, whole)
  const storedPairs = pairFeatures(
    new NodeAbstractions(setup, stored.length > 0 ? stored : some, true),
    true,
  )
  const somePairs = pairFeatures(new NodeAbstractions(setup, some, true), true)
  const inTurn = <T>(...choices: readonly T[]) => choices[index % choices.length] as T
  const ofConfigurations = configurations ? [configurationFeatures(configurations, whole)] : []
  if (configurations && setup.bounds.membershipChanges && index === membershipStrategy) {
    return {
      ...common,
      styles: stylesWithCrashes,
      features: [membershipFeatures(configurations, whole), ...ofConfigurations],
      preference: { costFactor: 1.3, dampsVisits: false, drift: 0.2 },
      observesMoves: true,
    }
  }
  if (setup.byzantine.nodes.length > 0) {
    return {
      ...common,
      styles: stylesWithTwins,
      features: inTurn(
        [pairs, tallies],
        [nodes, tallies],
        [pairs, nodes],
        [somePairs, storedPairs, tallies],
      ),
      preference: {
        costFactor: inTurn(1.3, 1.1, 2, 1.3),
        dampsVisits: inTurn(false, false, true, false),
        drift: 0.05,
      },
      observesMoves: true,
    }
  }
  return {
    ...common,
    styles: inTurn(
      stylesWithCrashes,
      [singleEvents, singleEvents, singleEvents, calmGroup],
      stylesWithCrashes,
      stylesWithCrashes,
    ),
    features: [
      ...inTurn(
        [storedPairs, tallies],
        [messages],
        [nodes, messages, tallies],
        [pairs, somePairs, tallies],
      ),
      ...ofConfigurations,
    ],
    preference: { costFactor: 1.3, dampsVisits: false, drift: 0.2 },
    observesMoves: inTurn(false, false, false, true),
  }
}
