import { maxOf } from '@quorate/primitives/long-lists'
import { Random } from '@quorate/primitives/random'
import type { Micros, NodeId, Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { crashModelsOf } from '@quorate/protocol-api/system-model/node-faults'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { isCount } from '@quorate/protocol-api/worlds/small-counts'
import { variantNamed } from '@quorate/protocols'
import { type Plan, planOf, type Scenario, ScenarioError } from '@quorate/simulator/experiments'
import { counterTimes, type Reached } from './counter-times.ts'
import {
  givenSettings,
  mayPartition,
  plainSettings,
  type SimulationSubject,
  withOtherValues,
} from './scenarios.ts'

/** The number of runs that share one pilot run. */
const aimsPerPilot = 4
/** The protocol is taken to have no counters after this many pilot runs in a row without one. */
const maxFruitlessPilots = 3
/** A number needs another byte at 256. A run takes too long to reach a higher boundary. */
const maxBoundary = 256
const highBoundaryShare = 0.4
/** The nodes pass smaller numbers while they are still starting. */
const minBoundary = 5
/** A partition begins when a counter is at most this far from the boundary. */
const maxDistance = 3
const pilotEventsPerCount = 60
const duplicatesAll = 'duplicate:100%'

/**
 * The simulations for the partitions that chaos hardly ever draws, and that need more requests than a world has: two in
 * a row around a boundary of a counter, and one in which every message arrives twice.
 */
export class PartitionRuns {
  /** The number of pilot runs so far, and of their events. */
  readonly pilots = { runs: 0, events: 0 }
  readonly #subject: SimulationSubject
  readonly #protocol: Protocol

  constructor(subject: SimulationSubject) {
    this.#subject = subject
    this.#protocol = variantNamed(subject.protocol).protocol
  }

  /** Their work, relative to that of the chaos runs. Logs get more, since most batches and snapshots are theirs. */
  get share(): number {
    return this.#protocol.shape === 'log' ? 0.4 : 0.2
  }

  /** @param first the index of the first simulation, which gives the seeds */
  *scenarios(first: number): Generator<Scenario, undefined> {
    const { simulated } = new ClusterSizes(this.#protocol, this.#subject.nodes)
    const sizes = simulated.filter((nodes) => nodes > 1)
    if (sizes.length === 0 || !needsPartitionRuns(this.#protocol)) return
    for (let index = first, fruitless = 0; fruitless < maxFruitlessPilots; index++) {
      fruitless += 1
      try {
        const given = givenSettings(this.#subject, index)
        const random = new Random(given.seed).split('partitions')
        if (index === first && channelFaultsOf(this.#protocol).duplicate) {
          // In an even cluster, both halves are as near to a quorum as they can be.
          const nodes = sizes.find((one) => one % 2 === 0 && one > 2) ?? maxOf(sizes)
          yield splitWithDuplicates(this.#plan(given, nodes, random), random)
        }
        // A chain's steps get slower with its height, and its chaos runs already fork at many heights.
        if (this.#protocol.shape === 'chain') return
        // A minority of two nodes can do more than a single node.
        const nodes = random.bernoulli(0.5) ? maxOf(sizes) : random.pick(sizes)
        const plan = this.#plan(given, nodes, random)
        // The pilot run for a high boundary takes so much work that only the first leaves some for its runs.
        const isHigh = index === first && random.bernoulli(highBoundaryShare)
        const boundary = isHigh ? maxBoundary : drawBoundary(plan, random)
        for (const scenario of this.#aroundBoundary(plan, boundary, random)) {
          fruitless = 0
          yield scenario
        }
      } catch (error) {
        // The chaos runs report the sizes and the parameters that the protocol refuses.
        if (!(error instanceof ScenarioError)) throw error
      }
    }
  }

  /** The plan of a run without faults. */
  #plan(given: Scenario, nodes: number, random: Random): Plan {
    const { until: _, ...plain }: Scenario = {
      ...given,
      ...plainSettings(this.#protocol, given, false),
      nodes,
    }
    return planOf(random.bernoulli(0.5) ? withOtherValues(plain, this.#subject, random) : plain)
  }

  *#aroundBoundary(plan: Plan, boundary: number, random: Random): Generator<Scenario> {
    const highest = boundary + maxDistance + 1
    const pilot = { ...plan.scenario, for: formatDuration(highest * partitionMicrosOf(plan)) }
    const { counters, events } = counterTimes(pilot, highest, highest * pilotEventsPerCount)
    this.pilots.runs += 1
    this.pilots.events += events
    const crossing = counters.filter(({ length }) => length > boundary)
    for (let aim = 0; aim < aimsPerPilot && crossing.length > 0; aim++)
      yield partitionsAround(plan, random.pick(crossing), boundary, random)
  }
}

/** A single decision has no long run, and the deep search tries its partitions and duplicates. */
function needsPartitionRuns(protocol: Protocol): boolean {
  return mayPartition(protocol) && protocol.shape !== 'decision'
}

/** Long enough for the nodes on one side to replace their leader, and to decide something. */
function partitionMicrosOf(plan: Plan): Micros {
  return plan.protocol.shape === 'chain' ? 12 * (blockIntervalOf(plan) ?? 1_000_000) : 4_000_000
}

/** A number gets another digit at 10. A count among the parameters may end a batch or a snapshot. */
function drawBoundary({ protocol, parameters }: Plan, random: Random): number {
  const counts = Object.entries(protocol.node.schema.parameters)
    .flatMap(([name, declaration]) => (isCount(declaration) ? (parameters[name] ?? []) : []))
    .filter((count) => count > 0 && count <= maxBoundary)
    .map((count) => count * Math.ceil(minBoundary / count))
  return counts.length > 0 && random.bernoulli(0.5) ? random.pick(counts) : 10
}

/**
 * A minority is cut off just before a counter reaches the boundary. Just after that, it returns, and another minority
 * is cut off with the node that got there first. The remaining nodes must then go on from both sides of the boundary.
 */
function partitionsAround(
  plan: Plan,
  counter: readonly Reached[],
  boundary: number,
  random: Random,
): Scenario {
  const { protocol, nodes } = plan
  const at = (value: number) => counter[Math.min(value, counter.length - 1)] as Reached
  const whileAt = (value: number) =>
    Math.round(random.uniform(at(value).atMicros, at(value + 1).atMicros))
  const lagMicros = whileAt(boundary - 1 - random.below(maxDistance))
  const swapMicros = whileAt(boundary + random.pick([0, random.below(maxDistance + 1)])) + 1
  const { node: first } = at(boundary)
  const others = shuffledNodes(plan, random).filter((node) => node !== first)
  const minority = Math.max(1, Math.min(protocol.resilience.maximumFaulty(nodes), (nodes - 1) >> 1))
  const behind = others.splice(0, minority)
  const ahead = [first, ...others.slice(0, minority - 1)]
  const forMicros = partitionMicrosOf(plan)
  // A node that restarts forgets how far it has come, and so gets old entries again.
  const restarts = crashModelsOf(protocol, nodes)[first] === 'recover' && random.bernoulli(0.5)
  return withRecovery(plan, swapMicros + forMicros, [
    `partition:${behind.join()}|rest${during(lagMicros, swapMicros - lagMicros)}`,
    `partition:${ahead.join()}|rest${during(swapMicros, forMicros)}`,
    ...(restarts ? [`crash:${first}${during(swapMicros + Math.round(forMicros / 2), 1_000)}`] : []),
  ])
}

/** A node that counts messages instead of their senders finds a quorum in its own half of the cluster. */
function splitWithDuplicates(plan: Plan, random: Random): Scenario {
  const half = shuffledNodes(plan, random).slice(0, plan.nodes >> 1)
  const forMicros = partitionMicrosOf(plan)
  const when = during(0, forMicros)
  const faults = [`partition:${half.join()}|rest${when}`, `${duplicatesAll}${when}`]
  return withRecovery(plan, forMicros, faults)
}

/** In such a run, the messages of any long exchange double at each hop, so a storm says nothing about the protocol. */
export function doublesEveryMessage({ faults = [] }: Scenario): boolean {
  return faults.some((fault) => typeof fault === 'string' && fault.startsWith(duplicatesAll))
}

/** The run goes on after its faults, until the two sides have met again. */
function withRecovery(plan: Plan, healedMicros: Micros, faults: string[]): Scenario {
  return {
    ...plan.scenario,
    faults,
    for: formatDuration(healedMicros + partitionMicrosOf(plan) / 2),
  }
}

function shuffledNodes({ nodes }: Plan, random: Random): NodeId[] {
  return random.shuffle(Array.from({ length: nodes }, (_, node) => node))
}

function during(atMicros: Micros, forMicros: Micros): string {
  return `@${formatDuration(atMicros)}+${formatDuration(forMicros)}`
}
