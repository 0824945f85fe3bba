import { addAll } from '@quorate/primitives/long-lists'
import { Random } from '@quorate/primitives/random'
import { goalsOf } from '@quorate/properties/specification/goals'
import { hasOnlyOwnCommands } from '@quorate/properties/specification/own-commands'
import type { Micros, NodeId, Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import {
  drawExtremeDrifts,
  extremeClockErrors,
} from '@quorate/protocol-api/system-model/clock-errors'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { crashModelsOf, mustOutlast } from '@quorate/protocol-api/system-model/node-faults'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { variantNamed } from '@quorate/protocols'
import { planOf, type Scenario, ScenarioError } from '@quorate/simulator/experiments'
import { faultsEndOf } from '@quorate/simulator/experiments/plan/derived-settings'
import { driftFaults } from '@quorate/simulator/experiments/scenario/extreme-settings'
import type { SentMessage } from '@quorate/simulator/simulation/causes'
import {
  type AimedCrash,
  crashAfter,
  drawMessage,
  outageFrom,
  type SenderLoss,
} from './aimed-faults.ts'
import { type PilotRun, pilotRun } from './pilot-run.ts'
import {
  givenSettings,
  plainSettings,
  type SimulationSubject,
  withChaos,
  withOtherValues,
} from './scenarios.ts'
import { hasStateInvariants, stateRuns } from './state-runs.ts'

/** The number of runs with aimed faults that share one pilot run. */
const aimsPerPilot = 6
/** The events of a pilot run: enough for several rounds of a small cluster. */
const shortPilotEvents = 600
/** A protocol may do its real work only after many heartbeats, so some pilot runs are longer. */
const longPilotEvents = 6_000
const longPilotShare = 0.15
/** The first batch has only short ones, so that it finds the shallow bugs. */
const firstLongPilot = 1_000
/** After this many pilot runs in a row without a target, the protocol is taken to have none. */
const maxFruitlessPilots = 6
/** Most wrong timeouts show with the first pattern. A race needs one of the many orders that only `mixed` gives. */
const delayPatterns = ['slow', 'mixed', 'links', 'mixed', 'fast', 'mixed']
/** By network: about two Δ, and much longer. */
const thinkTimes = { lan: ['1ms', '100ms'], zones: ['10ms', '100ms'], wan: ['1s', '100ms'] }
const senderLosses: readonly SenderLoss[] = ['none', 'all', 'some links', 'some messages']
/** The share of runs in which each crash leaves one node with the news, and the next crash hits that node. */
const cascadeShare = 0.4

/** A run without aimed faults, and what it has shown. */
interface Base {
  readonly scenario: Scenario & { readonly nodes: number }
  readonly endMicros: Micros
  readonly messages: readonly SentMessage[]
  /** The limit of its pilot run. */
  readonly pilotEvents: number
}

/**
 * The simulations for the faults that chaos hardly ever hits: a crash or an outage while certain messages are in
 * flight, and delays at both ends of a synchronous network's range. A pilot run shows when the nodes send, and the
 * faults are then written with those times.
 */
export class AimedRuns {
  /** The number of pilot runs so far, and of their events. */
  readonly pilots = { runs: 0, events: 0 }
  readonly #subject: SimulationSubject
  readonly #protocol: Protocol
  readonly #onRefused: ((error: ScenarioError) => void) | undefined

  /** @param onRefused is called for each pilot run that cannot start */
  constructor(subject: SimulationSubject, onRefused?: (error: ScenarioError) => void) {
    this.#onRefused = onRefused
    this.#subject = subject
    this.#protocol = variantNamed(subject.protocol).protocol
  }

  /**
   * Their work, relative to that of the other simulations. No other engine tries the delays of a synchronous network, or
   * long sequences of transactions.
   */
  get share(): number {
    return hasDelayBound(this.#protocol) || hasStateInvariants(this.#protocol) ? 1 : 0.4
  }

  /**
   * Yields nothing for a protocol whose verdict these faults cannot change. A chain's invariants get runs that aim at them.
   * @param first the index of the first simulation, which gives the seeds
   */
  *scenarios(first: number): Generator<Scenario, undefined> {
    if (hasStateInvariants(this.#protocol)) yield* stateRuns(this.#subject, first)
    if (!needsAimedRuns(this.#protocol)) return
    for (let index = first, fruitless = 0; fruitless < maxFruitlessPilots; index++) {
      fruitless += 1
      try {
        for (const scenario of this.#scenariosOfPilot(index)) {
          fruitless = 0
          yield scenario
        }
      } catch (error) {
        // The protocol need not accept every size and network.
        if (!(error instanceof ScenarioError)) throw error
        this.#onRefused?.(error)
      }
    }
  }

  *#scenariosOfPilot(index: number): Generator<Scenario> {
    const protocol = this.#protocol
    const given = givenSettings(this.#subject, index)
    const random = new Random(given.seed).split('aimed')
    const base = this.#base(given, index, random)
    if (hasDelayBound(protocol)) {
      yield base.scenario
      yield withChaos(base.scenario, protocol, random)
    }
    const maxOutageMicros = protocol.longestOutageMicros?.(planOf(base.scenario).parameters)
    for (let aim = 0; aim < aimsPerPilot && base.messages.length > 0; aim++) {
      const faults =
        channelFaultsOf(protocol).lose && aim % 3 === 0
          ? [
              outageFrom(
                drawMessage(base.messages, random),
                base.endMicros,
                maxOutageMicros,
                random,
              ),
            ]
          : this.#crashes(base, random)
      if (faults.length === 0) continue
      const scenario = withFaults(base.scenario, faults)
      const endsEarly = goalsOf(protocol).length > 0 && random.bernoulli(0.5)
      yield endsEarly ? untilLastFault(scenario) : scenario
    }
  }

  #base(given: Scenario, index: number, random: Random): Base {
    const protocol = this.#protocol
    const sizes = new ClusterSizes(protocol, given.nodes)
    const nodes = random.pick(random.bernoulli(0.5) ? sizes.declared : sizes.simulated)
    const mayFail =
      channelFaultsOf(protocol).lose ||
      crashModelsOf(protocol, nodes).some((one) => one !== 'never')
    const plain = {
      ...given,
      ...plainSettings(protocol, given, false),
      nodes,
      // What one client's request has left undone, another's may repair.
      ...(hasOnlyOwnCommands(protocol) && mayFail && random.bernoulli(0.5) && { clients: 1 }),
      network: 'zones',
      ...(hasDelayBound(protocol) && extremeTiming(protocol, nodes, index, random)),
      nodeStart: 'after-faults',
    }
    const scenario = random.bernoulli(0.5) ? withOtherValues(plain, this.#subject, random) : plain
    const pilotEvents =
      index >= firstLongPilot && random.bernoulli(longPilotShare)
        ? longPilotEvents
        : shortPilotEvents
    const { messages, stoppedMicros } = this.#pilot(scenario, pilotEvents)
    if (stoppedMicros === undefined)
      return { scenario, messages, pilotEvents, endMicros: planOf(scenario).endMicros }
    // The second half leaves time for the effects of a late fault.
    const endMicros = Math.min(2 * stoppedMicros + 1, planOf(scenario).endMicros)
    const shortened = { ...scenario, for: formatDuration(endMicros) }
    return { scenario: shortened, messages, pilotEvents, endMicros }
  }

  /** One crash after another, of which no more are permanent than the protocol tolerates. Each is aimed in a run with the earlier ones. */
  #crashes({ scenario, messages: first, pilotEvents }: Base, random: Random): string[] {
    const protocol = this.#protocol
    const { nodes } = scenario
    const models = crashModelsOf(protocol, nodes)
    const isCascade = !protocol.messagesSurviveSender && random.bernoulli(cascadeShare)
    const faults: string[] = []
    const down: NodeId[] = []
    const { parameters } = planOf(scenario)
    const mayStayDown = (node: NodeId) => mustOutlast(protocol, nodes, [...down, node], parameters)
    const crashed = new Set<NodeId>()
    const mayCrash = (node: NodeId) =>
      !crashed.has(node) &&
      (models[node] === 'recover' || (models[node] === 'stop' && mayStayDown(node)))
    let last: AimedCrash | undefined
    while (models.some((_, node) => mayCrash(node))) {
      const messages = last
        ? this.#pilot(withFaults(scenario, faults), pilotEvents).messages
        : first
      const candidates = messages.filter(
        ({ from, leavesMicros }) => mayCrash(from) && leavesMicros + 1 >= (last?.atMicros ?? 0),
      )
      if (candidates.length === 0) break
      const message =
        (isCascade && last && nextInCascade(last, candidates)) || drawMessage(candidates, random)
      const anyLoss = protocol.messagesSurviveSender ? 'none' : random.pick(senderLosses)
      const loss = isCascade ? 'all but one link' : anyLoss
      last = crashAfter(message, messages, { loss, down }, random)
      const restarts =
        models[last.node] === 'recover' && (!mayStayDown(last.node) || random.bernoulli(0.25))
      const duration = restarts ? `+${random.pick([1, 200])}ms` : ''
      faults.push(`crash:${last.node}@${formatDuration(last.atMicros)}${duration}`)
      addAll(faults, last.losses)
      crashed.add(last.node)
      if (!restarts) down.push(last.node)
      const isExhausted = !models.some((_, node) => !crashed.has(node) && mayStayDown(node))
      if (random.bernoulli(isExhausted ? 0.8 : isCascade ? 0.1 : 0.4)) break
    }
    return faults
  }

  #pilot(scenario: Scenario, maxEvents: number): PilotRun {
    const pilot = pilotRun(scenario, maxEvents)
    this.pilots.runs += 1
    this.pilots.events += pilot.events
    return pilot
  }
}

/** On lossy channels, chaos loses messages anyway, and the standard properties need no crash at a certain moment. */
function needsAimedRuns(protocol: Protocol): boolean {
  if (protocol.shape === 'chain') return false
  const mayLoseWithSender = !channelFaultsOf(protocol).lose && !protocol.messagesSurviveSender
  return hasDelayBound(protocol) || goalsOf(protocol).length > 0 || mayLoseWithSender
}

function extremeTiming(
  protocol: Protocol,
  nodes: number,
  index: number,
  random: Random,
): Partial<Scenario> {
  // Fixed rounds cannot suit every network. A large Δ shows a timeout that only its rounding or a constant saves.
  const network = protocol.defaultParameters ? random.pick(['zones', 'wan'] as const) : 'lan'
  const { driftPpm } = extremeClockErrors(protocol)
  const drifts = driftPpm > 0 && random.bernoulli(0.7)
  return {
    synchrony: `sync:${delayPatterns[index % delayPatterns.length]}`,
    network,
    ...(network === 'wan' && { for: '60s' }),
    // Requests race only if they come within a few Δ of each other.
    ...(hasOnlyOwnCommands(protocol) && { thinkTime: random.pick(thinkTimes[network]) }),
    ...(drifts && { faults: driftFaults(drawExtremeDrifts(driftPpm, nodes, random)) }),
  }
}

/** The first message in which a node can pass on what it has heard from the crashed one. */
function nextInCascade(
  { survivors }: AimedCrash,
  candidates: readonly SentMessage[],
): SentMessage | undefined {
  const news = survivors.at(-1)
  return (
    news &&
    candidates.find(({ from, name }) => from === news.to && name.sentMicros >= news.arrivesMicros)
  )
}

/** The run then goes on only for its goals, which must be reached without the help of further requests. */
function untilLastFault(scenario: Scenario): Scenario {
  return { ...scenario, for: formatDuration(faultsEndOf(planOf(scenario)) + 1) }
}

function withFaults(scenario: Scenario, faults: readonly string[]): Scenario {
  return { ...scenario, faults: [...(scenario.faults ?? []), ...faults] }
}
