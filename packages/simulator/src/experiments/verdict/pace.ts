import type { Chains } from '@quorate/properties/chain/finalised-blocks'
import {
  type AnyNode,
  type Checker,
  type Micros,
  type Moment,
  microsPerMillisecond,
  type NodeId,
  type Output,
  type Violation,
} from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { formatDuration, maxDurationMicros } from '@quorate/protocol-api/text/units'
import { type MinedChain, minedChains } from '@quorate/user-chains/pace/mined-chains'
import { lostPace, paceProperty, paceWindowBlocks } from '@quorate/user-chains/pace/pace-limit'
import { difficultyText, intervalText, steadyFlawText } from '@quorate/user-chains/pace/pace-text'
import { type SteadyPace, timeToShowMs } from '@quorate/user-chains/pace/steady-pace'
import type { RulesNode } from '@quorate/user-chains/rules-node'
import type { Plan } from '../plan/plan.ts'
import { replayCommand } from '../scenario/replay-command.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** What the checker needs to know beyond the events of correct nodes. */
interface PaceSources {
  readonly chains: Chains
  /** When a block was found, even if its miner is Byzantine and kept it secret. */
  minedMicros(block: string): Micros | undefined
  hasHadFault(): boolean
}

/** Undefined unless `defineChain` made the protocol, and its blocks are mined. */
export function paceCheckerOf(plan: Plan, sources: PaceSources): PaceChecker | undefined {
  const chain = minedChains.get(plan.protocol.node)
  return chain && new PaceChecker(plan, chain, sources)
}

const microsToShow = (pace: SteadyPace) =>
  Math.min(timeToShowMs(pace) * microsPerMillisecond, maxDurationMicros)

/** A run in which these miners, all honest, lose the pace as they did without a network. */
export function lostPaceScenario(
  { protocol, nodes, parameters, hashPower }: Scenario,
  pace: SteadyPace,
): Scenario {
  return {
    protocol,
    ...(nodes && { nodes }),
    network: 'lan',
    ...(parameters && Object.keys(parameters).length > 0 && { parameters }),
    ...(hashPower && { hashPower }),
    workload: 'none',
    properties: [paceProperty],
    for: formatDuration(microsToShow(pace)),
  }
}

/**
 * The highest chain of a correct node is never ten times faster or slower than its target. A finite run can violate
 * that, whoever has the majority, so it is a safety property.
 */
export class PaceChecker implements Checker {
  readonly property = paceProperty
  readonly kind = 'safety'
  violation: Violation | undefined
  /** Which way the pace was lost, once there is a violation. */
  lostDirection: 'slow' | 'fast' | undefined
  readonly #plan: Plan
  readonly #chain: MinedChain
  readonly #sources: PaceSources
  readonly #intervalMs: number
  /** The node with the highest chain. */
  #leader: NodeId | undefined
  /** By height: when its chain first got so far. */
  readonly #reachedAtMs = [0]
  #nowMs = 0
  /** Set if the pace was lost for a reason that may not lie in the rules. */
  #excuse: string | undefined
  #steady: { readonly pace: SteadyPace | undefined } | undefined

  constructor(plan: Plan, chain: MinedChain, sources: PaceSources) {
    this.#plan = plan
    this.#chain = chain
    this.#sources = sources
    this.#intervalMs = plan.parameters.intervalMs as number
  }

  /** How honest miners fare under these rules, in a far longer run without a network. */
  get steadyPace(): SteadyPace | undefined {
    this.#steady ??= { pace: this.#chain.steadyPace(this.#plan.parameters, this.#plan.hashShares) }
    return this.#steady.pace
  }

  get examined(): Examined {
    if (this.violation) return examined(Math.max(1, this.#height), 'block')
    if (this.#excuse) return { count: 0, text: this.#excuse }
    if (!this.#isStartingUp) return examined(this.#height, 'block')
    return { count: 0, text: 'the difficulty starts far from its target, and had not settled yet' }
  }

  get undecided(): string | undefined {
    const scenario = this.decidingScenario
    if (!scenario) return undefined
    const flaw = steadyFlawText(this.steadyPace as SteadyPace)
    return `${flaw}; this run shows it: ${replayCommand(scenario)}`
  }

  /** A run that shows how honest miners lose the pace, if they do and this run was too short for that. */
  get decidingScenario(): Scenario | undefined {
    const pace = this.violation ? undefined : this.steadyPace
    if (!pace?.lost) return undefined
    const micros = microsToShow(pace)
    if (!this.#excuse && (this.#nowMs + this.#intervalMs) * microsPerMillisecond >= micros)
      return undefined
    return lostPaceScenario({ ...this.#plan.scenario, nodes: this.#plan.nodes }, pace)
  }

  output(node: NodeId, output: Output, { timeMicros }: Moment): void {
    if (output.kind !== 'adopted') return
    if (node !== this.#leader && output.height <= this.#height) return
    this.#leader = node
    const reached = this.#reachedAtMs
    reached.length = Math.min(reached.length, output.height + 1)
    while (reached.length <= output.height) reached.push(timeMicros / microsPerMillisecond)
  }

  /** A node repeats its head once per interval, so this also runs while the chain stands still. */
  stepped(id: NodeId, node: AnyNode, { event, timeMicros }: Moment): void {
    this.#nowMs = timeMicros / microsPerMillisecond
    if (this.violation) return
    const direction = this.#direction()
    if (!direction || this.#isStartingUp) return
    const isFlawOfRule = this.steadyPace?.lost?.direction === direction
    if (!isFlawOfRule && this.#mayHaveLostHashPower) {
      this.#excuse ??= `the chain was too ${direction} at height ${this.#height}, but faults may explain that`
      return
    }
    const hasAttacker = this.#plan.byzantine.size > 0
    // Without a network, honest miners keep the pace under these rules.
    if (!hasAttacker && direction === 'slow' && this.steadyPace?.outcome === 'kept') {
      this.#excuse ??= `the chain was too slow at height ${this.#height}, but the network's delays may explain that`
      return
    }
    const { difficulty } = (node as unknown as RulesNode).head
    const cause =
      isFlawOfRule || !hasAttacker
        ? `this needs no attacker, so check the rule difficulty, which gave the head a difficulty of ${difficultyText(difficulty)}`
        : `the head has the difficulty ${difficultyText(difficulty)}`
    const message = `${this.#symptom(direction)}; ${cause}`
    this.violation = { property: this.property, message, nodes: [id], events: [event] }
    this.lostDirection = direction
  }

  /**
   * An attacker with a long lead publishes blocks that it found long ago, and may publish many at once. Neither changes
   * the pace. So the chain is too slow by when it grew, and too fast by when its blocks were found.
   */
  #direction(): 'slow' | 'fast' | undefined {
    const [height, intervalMs] = [this.#height, this.#intervalMs]
    if (lostPace(height, this.#reachedMs, this.#nowMs, intervalMs) === 'slow') return 'slow'
    const isFast = lostPace(height, this.#foundMs, this.#foundMs(0), intervalMs) === 'fast'
    return isFast ? 'fast' : undefined
  }

  get #height(): number {
    return this.#reachedAtMs.length - 1
  }

  readonly #reachedMs = (steps: number) => this.#reachedAtMs[this.#height - steps] as number

  readonly #foundMs = (steps: number): number => {
    const { chains, minedMicros } = this.#sources
    const block = chains.of(this.#leader ?? 0).ids[this.#height - steps] ?? ''
    return (minedMicros(block) ?? chains.adoptedMicros.get(block) ?? 0) / microsPerMillisecond
  }

  get #isStartingUp(): boolean {
    const startUp = this.steadyPace?.startUp
    return startUp ? this.#height < startUp.height && this.#nowMs < startUp.atMs : false
  }

  /** The difficulty remembers a fault, so the chain may be too fast long after the hash power has returned. */
  get #mayHaveLostHashPower(): boolean {
    const { byzantine, synchrony } = this.#plan
    if (synchrony.kind === 'partial' || synchrony.kind === 'asynchronous') return true
    return (
      this.#sources.hasHadFault() || [...byzantine.values()].some(({ kind }) => kind !== 'attack')
    )
  }

  #symptom(direction: 'slow' | 'fast'): string {
    const blocks = Math.min(this.#height, paceWindowBlocks)
    const took = intervalText(
      direction === 'fast'
        ? this.#foundMs(0) - this.#foundMs(blocks)
        : this.#nowMs - this.#reachedMs(blocks),
    )
    const target = intervalText(blocks * this.#intervalMs)
    if (blocks === 0) return `the chain is over ten times too slow: it has no block after ${took}`
    return `the chain is over ten times too ${direction}: at height ${this.#height}, its last ${blocks} blocks took ${took}, and the target is ${target}`
  }
}
