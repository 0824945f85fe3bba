import type { Micros, NodeId } from '@quorate/protocol-api'
import { crashModelsOf } from '@quorate/protocol-api/system-model/node-faults'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { MessageName } from '../in-flight/message-name.ts'
import type { CutId } from '../network/link.ts'
import type { Simulator } from '../simulator.ts'
import type { TriggerChain } from '../triggers/chain-spec.ts'
import type { TriggerWatcher } from '../triggers/trigger-watcher.ts'
import type { Fault, FaultAction, MessageAction } from './fault.ts'
import { formatFault } from './fault-spec.ts'
import { definitionOf, type FaultControls, isNetworkFault } from './fault-table.ts'
import { isInitialFault } from './initial-faults.ts'
import { OldMessages } from './old-messages.ts'
import { nodesOf, sidesOf } from './target-nodes.ts'

/** A fault that was injected, with the nodes that its target resolved to. */
export interface InjectedFault extends Fault {
  readonly nodes: readonly NodeId[]
  /**
   * For a message fault: the message's new arrival time, or when it was dropped. Undefined if it was not in
   * flight.
   */
  readonly arrivesMicros?: Micros | undefined
  /** If the message was not in flight, some that were, the most similar first. */
  readonly otherMessages?: readonly MessageName[]
  /** For `reset` and `drop-sent`: the number of messages in flight that were lost. */
  readonly lostMessages?: number
  /** Why the fault changed nothing, such as `its target was running` for a restart. */
  readonly redundancy?: string
}

/** The options that a driver needs for triggered faults and for `redeliver`. */
export interface FaultDriverOptions {
  readonly triggers?: TriggerWatcher | undefined
  /** Called when a triggered fault is injected, with the time at which it ends. */
  readonly onTriggered?: (endMicros: Micros) => void
  readonly keepsOldMessages?: boolean
  /** Injects the faults from time 0 at once where possible, so that they are in force when the simulator starts. */
  readonly precedesStart?: boolean
}

/** The number that fits on one line. */
const maxSimilarMessages = 3

/** A fault that has been injected and has not ended. */
interface ActiveFault {
  readonly action: FaultAction
  /** The nodes that the target resolved to when the fault was injected. */
  nodes: readonly NodeId[]
  readonly endMicros: Micros
  /** The partition, if the fault cuts links. */
  cut?: CutId | undefined
}

/**
 * Fault injection: starts each fault of a scenario at its time, and ends it.
 *
 * Faults may overlap. Whenever one starts or ends, the network, clocks and disks are recomputed from all
 * active faults. If two conflict, the worse one applies (of two drifts, the later). A node stays down or
 * paused until every fault that keeps it so has ended.
 */
export class FaultDriver {
  /** The faults that have been injected so far. */
  readonly injected: InjectedFault[] = []
  /** The faults that are still waiting for their triggers. */
  readonly untriggered = new Set<Fault>()
  /** The partitions and cuts that were skipped because one side was empty. */
  readonly oneSided: Fault[] = []
  private readonly simulator: Simulator
  private readonly options: FaultDriverOptions
  private readonly oldMessages: OldMessages | undefined
  private active: ActiveFault[] = []
  /** Each clock's drift without faults. */
  private readonly ownDriftPpm: readonly number[]
  /** Set by `healForGood`. No scheduled fault is injected after that. */
  private over = false

  constructor(simulator: Simulator, faults: readonly Fault[], options: FaultDriverOptions = {}) {
    this.simulator = simulator
    this.options = options
    this.oldMessages = options.keepsOldMessages ? new OldMessages(simulator) : undefined
    options.triggers?.attach(simulator)
    this.ownDriftPpm = simulator.hosts.map((host) => host.driftPpm)
    // A loss with the sender follows a crash at the same time, in whichever order the two are written.
    const rank = ({ action }: Fault) => Number(action.kind === 'drop-sent')
    const roles = rolesOfNodes(simulator.options.protocol, simulator.options.nodes)
    for (const fault of faults.toSorted((one, other) => rank(one) - rank(other)))
      if (options.precedesStart && isInitialFault(fault, roles)) this.inject(fault)
      else this.schedule(fault)
  }

  schedule(fault: Fault): void {
    const { simulator } = this
    const { action, chain, forMicros } = fault
    if (!chain) {
      simulator.at(fault.atMicros, () => {
        if (!this.over) this.inject(fault)
      })
      return
    }
    this.untriggered.add(fault)
    this.follow(chain, (it) => {
      this.untriggered.delete(fault)
      this.inject({ action, atMicros: simulator.nowMicros, forMicros }, it)
      this.options.onTriggered?.(simulator.nowMicros + (forMicros ?? 0))
    })
  }

  /** Calls `act` when a chain of triggers completes, until `healForGood` is called. */
  follow(chain: TriggerChain, act: (it: NodeId | undefined) => void): void {
    const { triggers } = this.options
    if (!triggers) throw new Error('a chain of triggers needs a driver with a TriggerWatcher')
    triggers.follow(this.simulator, chain, (it) => {
      if (!this.over) act(it)
      return !this.over
    })
  }

  /** Whether a network fault is active. */
  get networkBroken(): boolean {
    return this.active.some(({ action }) => isNetworkFault(action))
  }

  /**
   * Injects a fault now.
   * @param it the node that fired the fault's trigger
   */
  inject(given: Fault, it?: NodeId): void {
    const action = this.withResolvedSides(given.action, it)
    if (!action) {
      this.oneSided.push(given)
      return
    }
    const fault = { ...given, action }
    if ('message' in action) return this.applyMessageFault(fault, action)
    const nodes = 'target' in action ? nodesOf(this.simulator, action.target, it) : []
    this.simulator.noteFault(`${formatFault(fault)} ${nodes.join(',')}`)
    const endMicros = this.simulator.nowMicros + (fault.forMicros ?? Number.POSITIVE_INFINITY)
    const begun = { action, nodes, endMicros }
    const redundancy = this.redundancyOf(begun)
    const injection = {
      ...fault,
      atMicros: this.simulator.nowMicros,
      nodes,
      ...(redundancy && { redundancy }),
    }
    const lostMessages = definitionOf(action).drops?.(this.simulator, nodes, action)
    this.injected.push(lostMessages === undefined ? injection : { ...injection, lostMessages })
    if (lostMessages !== undefined) return
    this.begin(begun)
    if (fault.forMicros === undefined) return
    this.simulator.at(endMicros, () => {
      if (!this.active.includes(begun)) return
      this.simulator.noteFault(`end of ${formatFault(fault)}`)
      this.end(begun)
    })
  }

  /** Why a fault that is about to begin will change nothing, or undefined. */
  private redundancyOf(fault: ActiveFault): string | undefined {
    const hosts = fault.nodes.flatMap((node) => this.simulator.copiesOf(node))
    switch (fault.action.kind) {
      case 'heal':
        return this.networkBroken ? undefined : 'the network had no fault'
      case 'restart':
        return hosts.every((host) => host.node) ? 'its target was running' : undefined
      case 'crash':
        return this.isCovered(fault, 'down') ? 'its target was already down' : undefined
      case 'pause': {
        if (hosts.every((host) => !host.node)) return 'its target was down'
        // A crash ends a node's pause, although the fault that paused it is still active.
        const isPaused = hosts.every((host) => host.paused) && this.isCovered(fault, 'paused')
        return isPaused ? 'its target was already paused' : undefined
      }
      default:
        return undefined
    }
  }

  /** Whether active faults keep all of a fault's nodes in this state at least until the fault ends. */
  private isCovered({ nodes, endMicros }: ActiveFault, state: 'down' | 'paused'): boolean {
    const outlasting = this.keeping(state).filter((other) => other.endMicros >= endMicros)
    return nodes.every((node) => outlasting.some((other) => other.nodes.includes(node)))
  }

  /** A partition or a cut with its sides resolved to node ids; undefined if it would separate no nodes. */
  private withResolvedSides(action: FaultAction, it: NodeId | undefined): FaultAction | undefined {
    if (!('sides' in action && action.sides)) return action
    const { simulator } = this
    const all = simulator.hosts.map((host) => host.self)
    const groups = sidesOf(action.sides, all, (target, free) =>
      nodesOf(simulator, target, it, free),
    ).filter((side) => side.length > 0)
    const [from, to] = groups
    if (!from || !to) return undefined
    return action.kind === 'cut' ? { kind: 'cut', from, to } : { kind: 'partition', groups }
  }

  /** Applies a fault to one message, if that message is in flight. */
  private applyMessageFault(fault: Fault, action: MessageAction): void {
    const { simulator } = this
    const { nowMicros } = simulator
    simulator.noteFault(formatFault(fault))
    const { onMessage } = definitionOf(action)
    const arrivesMicros = onMessage?.(simulator, action.message, fault.forMicros ?? 0)
    const injection = { ...fault, atMicros: nowMicros, nodes: [], arrivesMicros }
    if (arrivesMicros !== undefined) this.injected.push(injection)
    else {
      const otherMessages = simulator.flights.similarTo(action.message).slice(0, maxSimilarMessages)
      this.injected.push({ ...injection, otherMessages })
    }
  }

  /**
   * Ends all faults permanently: heals the network, restarts every node that may restart, and repairs clocks
   * and disks.
   */
  healForGood(): void {
    this.over = true
    this.simulator.noteFault('heal for good')
    const { protocol, nodes } = this.simulator.options
    const crashModels = crashModelsOf(protocol, nodes)
    const permanent = this.keeping('down').filter((fault) =>
      fault.nodes.some((node) => crashModels[node] === 'stop'),
    )
    for (const fault of this.active.slice()) if (!permanent.includes(fault)) this.end(fault)
  }

  private begin(fault: ActiveFault): void {
    const { action, nodes } = fault
    const { simulator } = this
    const { once, begin, cut } = definitionOf(action)
    if (once) return once(this.controls, nodes, action)
    for (const node of nodes)
      for (const host of simulator.copiesOf(node)) begin?.(host, action, simulator.nowMicros)
    this.active.push(fault)
    fault.cut = cut?.(simulator, action, nodes)
    this.setConditions(fault)
  }

  private end(fault: ActiveFault): void {
    const { action, nodes } = fault
    const { simulator } = this
    const { keeps, end } = definitionOf(action)
    this.active = this.active.filter((other) => other !== fault)
    if (fault.cut !== undefined) simulator.network.heal(fault.cut)
    this.setConditions(fault)
    for (const node of nodes) {
      if (keeps && this.keeping(keeps).some((other) => other.nodes.includes(node))) continue
      for (const host of simulator.copiesOf(node)) end?.(host, action, simulator.nowMicros)
    }
  }

  private get controls(): FaultControls {
    const { simulator } = this
    return {
      simulator,
      restart: (nodes) => {
        for (const fault of this.keeping('down'))
          fault.nodes = fault.nodes.filter((node) => !nodes.includes(node))
        for (const node of nodes) for (const host of simulator.copiesOf(node)) host.restart()
      },
      heal: () => {
        this.active = this.active.filter(({ action }) => !isNetworkFault(action))
        simulator.network.heal()
        this.setNetwork()
      },
      redeliver: (nodes) => {
        for (const node of nodes) this.oldMessages?.redeliver(node)
      },
    }
  }

  /** The active faults that keep their nodes in this state. */
  private keeping(state: 'down' | 'paused'): ActiveFault[] {
    return this.active.filter(({ action }) => definitionOf(action).keeps === state)
  }

  /** After a fault starts or ends, recomputes the conditions that it affects from all active faults. */
  private setConditions({ action, nodes }: ActiveFault): void {
    if (isNetworkFault(action)) this.setNetwork()
    else for (const node of nodes) this.setNode(node)
  }

  private setNode(node: NodeId): void {
    const all = this.active
      .filter(({ nodes }) => nodes.includes(node))
      .flatMap(({ action }) => definitionOf(action).node?.(action) ?? [])
    const drifts = all.flatMap(({ driftPpm }) => driftPpm ?? [])
    const driftPpm = drifts.at(-1) ?? (this.ownDriftPpm[node] as number)
    for (const { cpu, disk, clock } of this.simulator.copiesOf(node)) {
      cpu.slowness = worst(all, 'slowness', 1)
      disk.slowness = worst(all, 'diskSlowness', 1)
      disk.lying = all.some(({ lying }) => lying)
      if (clock.driftPpm !== driftPpm) clock.setDrift(this.simulator.nowMicros, driftPpm)
    }
  }

  private setNetwork(): void {
    const { network } = this.simulator
    const all = this.active.flatMap(({ action }) => definitionOf(action).network?.(action) ?? [])
    network.setLoss(worst(all, 'loss', 0))
    network.setDuplication(worst(all, 'duplication', 0))
    network.setReordering(worst(all, 'reordering', 0))
    network.setExtraDelay(worst(all, 'extraMicros', 0))
  }
}

/** The largest value that any of the conditions has for `name`, and at least `normal`. */
function worst<Name extends string>(
  conditions: readonly { [name in Name]?: number }[],
  name: Name,
  normal: number,
): number {
  return conditions.reduce((most, condition) => Math.max(most, condition[name] ?? normal), normal)
}
