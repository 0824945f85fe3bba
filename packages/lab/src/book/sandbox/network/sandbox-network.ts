import {
  type AnyNode,
  type AnyNodeClass,
  type Micros,
  microsPerSecond,
  type NodeId,
  type Protocol,
} from '@quorate/protocol-api'
import { wan } from '@quorate/simulator/simulation/network/profiles'
import { noCosts } from '@quorate/simulator/simulation/node/costs'
import { instantDisk } from '@quorate/simulator/simulation/node/disk'
import { Simulator, type SimulatorOptions } from '@quorate/simulator/simulation/simulator'
import { type Value, values } from '../../kit/values.ts'
import { type Action, allNodes, type ProtocolName, samsNode, sides } from './actions.ts'
import { Bank } from './bank.ts'
import type { Cheating, NodeView, Snapshot } from './snapshot.ts'

/** The time that passes after an action. It is enough to replace a leader twice. */
export const actionMicros = 10 * microsPerSecond

/** Each of Sam's two payments has a client of its own, and so has the probe that tells whether the bank works. */
export const clients = { A: 0, B: 1, probe: 2 }

export type RunOptions = Pick<SimulatorOptions, 'seed' | 'checkers'>

/**
 * What the simulator reads of a protocol's declaration. The whole declaration would bring every checker, attack and
 * planted bug into the page.
 */
type Declaration = Pick<Protocol, 'shape' | 'expectedHashes'> & { readonly name: ProtocolName }

/** The reader's six nodes in the simulator. A subclass adds what depends on the protocol. */
export abstract class SandboxNetwork<Node extends AnyNode = AnyNode> {
  readonly simulator: Simulator
  protected isCheating = false
  protected stranger: Snapshot['stranger'] = 'unheard'
  protected readonly reverted = new Set<Value>()
  #isHandedOver = false
  #startMicros = 0
  #isCut = false
  #hasEverStopped = false
  readonly #sentMicros: Partial<Record<Value, Micros>> = {}
  readonly #microsUntilFinal: Partial<Record<Value, Micros>> = {}

  constructor(
    options: RunOptions &
      Pick<SimulatorOptions, 'node' | 'parameters' | 'hashesPerSecond'> & {
        readonly protocol: Declaration
      },
  ) {
    // A payment can become final and be undone within one action, so every step is observed.
    const observer = {
      property: 'sandbox',
      kind: 'safety' as const,
      violation: undefined,
      stepped: (id: NodeId, node: AnyNode) => this.#isHandedOver && this.observe(id, node as Node),
    }
    const protocol: Partial<Protocol> = { ...options.protocol, channels: 'lossy', attacks: [] }
    this.simulator = new Simulator({
      ...options,
      protocol: protocol as Protocol,
      checkers: [observer, ...options.checkers],
      nodes: allNodes.length,
      clients: Object.keys(clients).length,
      network: wan,
      synchrony: { kind: 'measured' },
      costs: noCosts,
      disk: instantDisk,
      clockOffsetMicros: 0,
      clockDriftPpm: 0,
      passing: 'reference',
      machine: () => new Bank(),
      byzantine: new Map(),
      recordTrace: false,
      checksSchema: false,
    })
  }

  protected abstract pay(payee: Value, id: NodeId): void
  protected abstract cheat(percent: number): void
  protected abstract passTimeAfter(action: Action): void
  protected abstract isFinal(payee: Value, node: Node): boolean
  protected abstract viewOf(id: NodeId, node: Node): NodeView
  protected abstract get cheating(): Cheating
  protected abstract get bank(): Snapshot['bank']
  protected abstract get leader(): NodeId | undefined

  /** Ends the setup. The reader's clock starts here. */
  protected handOver(): void {
    this.#isHandedOver = true
    this.#startMicros = this.simulator.nowMicros
  }

  /** Carries out an action, and lets a bounded time pass. */
  act(action: Action): void {
    this.#begin(action)
    this.passTimeAfter(action)
    this.#hasEverStopped ||= this.bank === 'stopped'
  }

  #begin(action: Action): void {
    const { simulator } = this
    switch (action.kind) {
      case 'pay':
        if (!this.nodeAt(action.node)) return
        this.#noteSent(action.payee)
        return this.pay(action.payee, action.node)
      case 'off':
        return simulator.hostOf(action.node).crash()
      case 'on':
        return simulator.hostOf(action.node).restart()
      case 'cheat':
        return this.cheat(action.percent)
      case 'cut':
      case 'heal':
        this.#isCut = action.kind === 'cut'
        simulator.network.heal()
        if (this.#isCut) simulator.network.partition([sides.left, sides.right])
        return
      case 'wait':
    }
  }

  snapshot(): Snapshot {
    return {
      protocol: this.simulator.options.protocol.name as ProtocolName,
      elapsedMicros: this.simulator.nowMicros - this.#startMicros,
      isCut: this.#isCut,
      nodes: allNodes.map((id) => {
        const node = this.nodeAt(id)
        return node && this.viewOf(id, node)
      }),
      leader: this.leader,
      cheating: this.isCheating ? this.cheating : undefined,
      microsUntilFinal: { ...this.#microsUntilFinal },
      reverted: values.filter((payee) => this.reverted.has(payee)),
      bank: this.bank,
      hasEverStopped: this.#hasEverStopped,
      stranger: this.stranger,
    }
  }

  /** Called after each step of a node. */
  protected observe(id: NodeId, node: Node): void {
    if (!this.isHonest(id)) return
    for (const payee of values) {
      const sentMicros = this.#sentMicros[payee]
      if (sentMicros === undefined || this.#microsUntilFinal[payee] !== undefined) continue
      if (this.isFinal(payee, node))
        this.#microsUntilFinal[payee] = this.simulator.nowMicros - sentMicros
    }
  }

  #noteSent(payee: Value): void {
    this.#sentMicros[payee] ??= this.simulator.nowMicros
  }

  /** Restarts Sam's node from its disk, with a class that cheats. From then on, that node has both payments. */
  protected corruptSamsNode(nodeClass: AnyNodeClass): void {
    this.isCheating = true
    for (const payee of values) this.#noteSent(payee)
    this.simulator.hostOf(samsNode).turnByzantine(nodeClass, this.simulator.observers)
  }

  protected isHonest(id: NodeId): boolean {
    return id !== samsNode || !this.isCheating
  }

  /** Undefined while the node is switched off. */
  protected nodeAt(id: NodeId): Node | undefined {
    return this.simulator.hostOf(id).node as Node | undefined
  }

  protected fireTimer(id: NodeId, timer: string): void {
    this.simulator.hostOf(id).timeout(this.simulator.options.node.schema.timers.indexOf(timer))
  }

  protected advance(micros: Micros): void {
    const { simulator } = this
    if (simulator.advance(simulator.nowMicros + micros) === 'stopped')
      throw new Error(
        `the simulation stopped: ${simulator.violation?.message ?? 'too many messages'}`,
      )
  }
}
