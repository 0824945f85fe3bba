import type { Random } from '@quorate/primitives/random'
import type { AnyNode } from '@quorate/protocol-api'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { Preference } from './archive.ts'
import { Configurations, hasConfigurations } from './configurations.ts'
import {
  configurationFeatures,
  type Features,
  messageFeatures,
  nodeFeatures,
  pairFeatures,
  tallyFeatures,
} from './features.ts'
import { fieldPathsOf, NodeAbstractions } from './node-abstractions.ts'
import type { RoundStyle } from './round-network.ts'

/** How one search explores. No strategy suits every bug, so searches take turns. */
export interface Strategy {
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

/** @param index any natural number; consecutive ones give different strategies */
export function strategyOf<N extends AnyNode>(
  setup: SearchSetup<N>,
  index: number,
  random: Random,
): Strategy {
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
  if (setup.byzantine.nodes.length > 0) {
    return {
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
  const ofConfigurations = hasConfigurations(setup.nodeClass)
    ? [configurationFeatures(new Configurations(setup), whole)]
    : []
  return {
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
