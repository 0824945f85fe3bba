import type { Chains } from '@quorate/properties/chain/finalised-blocks'
import { compared } from '@quorate/properties/compared'
import type { PropertyName } from '@quorate/properties/standard-properties'
import { mayGrowOnDemand } from '@quorate/properties/standard-properties'
import type { LastRequest, Waits } from '@quorate/properties/waits'
import {
  type Micros,
  microsPerSecond,
  minOf,
  type NodeId,
  type Output,
} from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { nodesText } from '@quorate/protocol-api/text/caption-text'
import { defaultDelayBound } from '../../simulation/network/synchrony.ts'
import type { Simulator } from '../../simulation/simulator.ts'
import type { Clients } from '../clients/clients.ts'
import type { Decisions } from '../metrics/decisions.ts'
import type { Plan } from '../plan/plan.ts'
import { LaggingReplicas, maxCommitGapMicros } from './lagging-replicas.ts'
import type { Liveness, Progress, Stall } from './progress.ts'
import { standardPropertiesIn } from './properties.ts'

// Somebody is always waiting when a run ends. That is a stall only if the wait is much longer than the others
// were, and longer than two timeouts of a client or than chance allows between two blocks.
const stallFactor = 3
const minStallMicros = 4_000_000
const minStallIntervals = 12

const minExtensionMicros = 100_000
const extensionsPerInterval = 300

/** A workload whose clients must all get answers once the faults are over. */
interface ProgressingClients {
  readonly unanswered: Waits
  readonly completedSinceMark: readonly number[]
  /** Whether clients may have nothing to send for any length of time. */
  readonly mayRest?: boolean
  /** Without it, the report of a stall names the client but not its request. */
  lastRequestOf?(client: number): LastRequest | undefined
  /** Whether the protocol's specification lets the client wait for ever. */
  mustWait?(client: number): boolean
  /** A quick guess at `mustWait`. */
  seemsToWait?(client: number): boolean
}

/** Watches a run for stalls, which are violations of the standard liveness properties. */
export class StallDetector {
  readonly #plan: Plan
  readonly #simulator: Simulator
  readonly #clients: Clients
  readonly #chains: Chains | undefined
  readonly #decided: Decisions
  readonly #progress: Progress
  /** Undefined unless the replicas must catch up. */
  readonly #replicas: LaggingReplicas | undefined

  constructor(
    plan: Plan,
    simulator: Simulator,
    clients: Clients,
    chains: Chains | undefined,
    decided: Decisions,
    progress: Progress,
  ) {
    this.#plan = plan
    this.#simulator = simulator
    this.#clients = clients
    this.#chains = chains
    this.#decided = decided
    this.#progress = progress
    const hasReplicas = standardPropertiesIn(plan).some(({ name }) => name === 'replicas catch up')
    this.#replicas =
      hasReplicas && !changesMembers(plan) ? new LaggingReplicas(simulator) : undefined
  }

  output(node: NodeId, output: Output): void {
    if (output.kind !== 'committed' && output.kind !== 'restored') return
    const { byzantine } = this.#plan
    if (byzantine.size === 0 || !byzantine.has(node)) this.#replicas?.reached(node, output.index)
  }

  /** Starts to measure all waits, now that the faults are over. */
  demandProgress(): void {
    const { nowMicros } = this.#simulator
    this.#clients.progressing?.markProgress()
    this.#clients.progressing?.unanswered.restart(nowMicros)
    this.#chains?.growth.restart(nowMicros)
    this.#replicas?.restart()
    this.#progress.mark(nowMicros)
  }

  /**
   * The state of each standard liveness property. A run that lists its steps has none.
   * @param isComplete whether the run has reached the scenario's `until`
   * @param mustCatchUp whether a lagging replica counts as a stall
   * @param isFinal false if a stall only extends the run, so that it may be one that the model excuses
   */
  liveness(isComplete: boolean, mustCatchUp: boolean, isFinal = true): [name: string, Liveness][] {
    const checks: { readonly [name in PropertyName<'liveness'>]: () => Liveness } = {
      termination: () => this.#termination(isComplete),
      progress: () => this.#clientProgress(isComplete, isFinal),
      'replicas catch up': () => this.#catchUp(mustCatchUp),
      'chain growth': () => this.#chainGrowth(isComplete),
      convergence: () => this.#convergence(),
    }
    const rows = this.#plan.steps ? [] : standardPropertiesIn(this.#plan)
    return rows.flatMap(({ kind, name }) => (kind === 'liveness' ? [[name, checks[name]()]] : []))
  }

  /** How much longer a run must go on, while a stall is undecided. One stall may follow another, so there is a limit. */
  extensionMicros(limitMicros: Micros, isComplete: boolean): Micros {
    const { sinceMicros, boundMicros, marked } = this.#progress
    if (!marked || limitMicros >= Math.max(this.#plan.endMicros, sinceMicros) + 2 * boundMicros)
      return 0
    const stalls = this.liveness(isComplete, false, false).flatMap(([, { stall }]) => stall ?? [])
    if (stalls.length === 0 || stalls.some(({ micros }) => micros >= boundMicros)) return 0
    return Math.max(
      minExtensionMicros,
      Math.round((blockIntervalOf(this.#plan) ?? 0) / extensionsPerInterval),
    )
  }

  #termination(isComplete: boolean): Liveness {
    const correct = [...this.#simulator.correct().keys()]
    const waiting = isComplete ? 0 : correct.filter((id) => !this.#decided.has(id)).length
    const symptom = `${waiting} of ${correct.length} correct nodes had not decided`
    const stall =
      waiting > 0 ? this.#progress.stall(symptom, 0, this.#simulator.nowMicros) : undefined
    return { examined: examined(this.#decided.count, 'decision'), stall }
  }

  #clientProgress(isComplete: boolean, isFinal: boolean): Liveness {
    const progress = this.#progress
    const clients = this.#clients.progressing as ProgressingClients
    const { unanswered } = clients
    const symptom = (count: number) =>
      `${this.#plan.clients === 1 ? 'the only client' : `${count} of ${this.#plan.clients} clients`} had no answer`
    const unserved = this.#unservedAmong(clients)
    const stall =
      unserved > 0 && !isComplete
        ? progress.stall(symptom(unserved), 0, this.#simulator.nowMicros)
        : this.#stallAmong(unanswered, symptom, isComplete)
    // A run is extended many times, and each `mustWait` searches the whole history.
    const mustWait = (client: number) =>
      (isFinal || clients.seemsToWait?.(client)) && clients.mustWait?.(client)
    const isExcused = () =>
      [...unanswered.sinceMicros].every(
        (micros, client) => !Number.isFinite(micros) || mustWait(client),
      ) && unanswered.sinceMicros.some(Number.isFinite)
    return {
      examined:
        this.#clients.transactions?.examinedIfRefused ?? examined(unanswered.ended, 'answer'),
      stall: stall && !isExcused() ? withWaitingClient(stall, clients, this.#roles) : undefined,
    }
  }

  /** The number of clients that have had no answer since the faults, and should have had one. */
  #unservedAmong({ unanswered, completedSinceMark, mayRest }: ProgressingClients): number {
    if (mayRest) return 0
    if (!this.#progress.marked) return completedSinceMark.length
    const { operationsPerSecond, chaos } = this.#plan
    // Some of an open loop's many clients have had no request yet, or only just. A chaos run goes on until they have.
    const mayBeIdle = operationsPerSecond !== undefined && !chaos && unanswered.ended > 0
    const hasWaitedLong = (client: number) =>
      this.#simulator.nowMicros - (unanswered.sinceMicros[client] as Micros) >= minStallMicros
    return completedSinceMark.filter(
      (count, client) => count === 0 && (!mayBeIdle || hasWaitedLong(client)),
    ).length
  }

  get #roles(): NodeRoles {
    return rolesOfNodes(this.#plan.protocol, this.#plan.nodes)
  }

  /** A replica may be behind for good reasons, so a run in which it need not catch up is not even inconclusive. */
  #catchUp(mustCatchUp: boolean): Liveness {
    const progress = this.#progress
    const { nowMicros } = this.#simulator
    const replicas = this.#replicas
    if (!replicas) return { examined: { count: 0, text: 'the members change in this run' } }
    const lag = replicas.longest()
    const halfMicros = Math.min((nowMicros - progress.sinceMicros) / 2, progress.boundMicros / 2)
    if (!lag || lag.micros <= Math.max(2 * maxCommitGapMicros, halfMicros))
      return { examined: replicas.examined }
    const symptom = `${nodeName(this.#roles, lag.node)} stayed at index ${lag.index} while others committed`
    // To decide this, a chaos run would have to go on, and its seed would get another trace hash.
    const isTooShort = this.#plan.chaos && lag.micros < progress.boundMicros
    if (!mustCatchUp || isTooShort)
      return {
        examined: {
          count: 0,
          text: `${nodeName(this.#roles, lag.node)} was still behind at the end`,
        },
      }
    const stall = progress.stall(symptom, nowMicros - lag.micros, nowMicros)
    return { examined: replicas.examined, stall: { ...stall, node: lag.node } }
  }

  #chainGrowth(isComplete: boolean): Liveness {
    const { growth, height } = this.#chains as Chains
    const { protocol, clients } = this.#plan
    const hasInterval = blockIntervalOf(this.#plan) !== undefined
    const symptom = () =>
      `the chain of height ${height} ${hasInterval ? '' : '(it declares no blockIntervalMicros) '}did not grow`
    const mayRest = clients === 0 && mayGrowOnDemand(protocol)
    return {
      examined: examined(growth.ended, 'block'),
      stall: mayRest ? undefined : this.#stallAmong(growth, symptom, isComplete),
    }
  }

  #convergence(): Liveness {
    const simulator = this.#simulator
    const chains = this.#chains as Chains
    const nodes = [...simulator.correct().keys()].filter((id) => !simulator.hosts[id]?.paused)
    const all = nodes.map((node) => chains.of(node).ids)
    const differing = (height: number) => all.findIndex((ids) => ids[height] !== all[0]?.[height])
    let common = all.reduce((min, { length }) => Math.min(min, length - 1), chains.height)
    while (common > 0 && differing(common) >= 0) common--
    const sinceMicros = minOf(
      all.map((ids) => chains.adoptedMicros.get(ids[common + 1] ?? '') ?? simulator.nowMicros),
    )
    const other = nodes[differing(common + 1)]
    const isStalled =
      simulator.nowMicros - sinceMicros > stallMicrosOf(this.#plan) ||
      (common === 0 && chains.height > 1)
    const evidence = compared(
      nodes.map(() => common),
      'common block',
    )
    if (other === undefined || !isStalled) return { examined: evidence }
    const symptom = `${nodesText([nodes[0] as number, other])} did not agree on a block at height ${common + 1}`
    return {
      examined: evidence,
      stall: this.#progress.stall(symptom, sinceMicros, simulator.nowMicros),
    }
  }

  /** @param symptom takes the number of parties that have stalled */
  #stallAmong(
    waits: Waits,
    symptom: (count: number) => string,
    isComplete: boolean,
  ): Stall | undefined {
    const progress = this.#progress
    const { nowMicros } = this.#simulator
    if (waits.maxMicros >= progress.boundMicros)
      return { symptom: symptom(1), micros: waits.maxMicros }
    const isChain = this.#plan.protocol.shape === 'chain'
    // Finality takes so long that a chain's few waits may all have begun during the faults.
    const normalMicros = stallFactor * (isChain ? waits.maxMicros : waits.maxUndisturbedMicros)
    const waitingFor = (minMicros: Micros) => {
      const micros = Math.min(Math.max(minMicros, normalMicros), progress.boundMicros)
      return [...waits.sinceMicros].filter((since) => nowMicros - since >= micros)
    }
    // A short run has also stalled if all of its clients wait throughout its second half.
    const late =
      isChain || !progress.marked ? [] : waitingFor((nowMicros - progress.sinceMicros) / 2)
    const stalled =
      late.length === waits.sinceMicros.length && !isComplete
        ? late
        : waitingFor(stallMicrosOf(this.#plan))
    if (stalled.length === 0) return undefined
    return progress.stall(symptom(stalled.length), minOf(stalled), nowMicros)
  }
}

/** Adds the client that has waited longest, unless the stall has ended. */
function withWaitingClient(stall: Stall, clients: ProgressingClients, roles: NodeRoles): Stall {
  const starts = [...clients.unanswered.sinceMicros]
  const sinceMicros = minOf(starts)
  if (stall.sinceMicros === undefined || !Number.isFinite(sinceMicros)) return stall
  const client = starts.indexOf(sinceMicros)
  return {
    ...stall,
    waiting: { client, sinceMicros, last: clients.lastRequestOf?.(client), roles },
  }
}

/** A removed member may still get answers from the others, so it would look like a replica that is stuck. */
function changesMembers({ membershipChanges, requests = [] }: Plan): boolean {
  return membershipChanges || requests.some(({ command }) => command.startsWith('configure'))
}

function stallMicrosOf(plan: Plan): Micros {
  if (plan.protocol.shape !== 'chain') return minStallMicros
  const intervalMicros = blockIntervalOf(plan) ?? microsPerSecond
  return minStallIntervals * Math.max(intervalMicros, defaultDelayBound(plan.network))
}
