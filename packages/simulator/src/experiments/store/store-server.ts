import type { NodeId } from '@quorate/protocol-api'
import type { Answer } from '@quorate/state-machines/etcd/answer'
import { calls, encodeCall } from '@quorate/state-machines/etcd/calls'
import { LeaseClock } from '@quorate/state-machines/etcd/lease-clock'
import { type Event, leaseExpiry } from '@quorate/state-machines/etcd/messages'
import { EtcdStore } from '@quorate/state-machines/etcd/store'
import { nextEvents, type WatchCursor } from '@quorate/state-machines/etcd/watch'
import type { Simulator } from '../../simulation/simulator.ts'
import type { Script, ScriptClient } from './script.ts'
import type { FireStoreTrigger } from './store.triggers.ts'

const pollMicros = 50_000

/**
 * The server side of the store, outside the protocol: it serves watches from the node's own store, and times
 * leases while the node leads. The store, `nextEvents` and `LeaseClock` are the code that real nodes run.
 */
export class StoreServer {
  static readonly Store = EtcdStore
  private readonly simulator: Simulator
  private readonly node: NodeId
  private readonly fire: FireStoreTrigger
  /** The lease clock that this node has announced in the log, in the incarnation that had this store. */
  private kept:
    | { readonly id: bigint; readonly store: EtcdStore; readonly clock: LeaseClock }
    | undefined

  constructor(simulator: Simulator, node: NodeId, fire: FireStoreTrigger) {
    this.simulator = simulator
    this.fire = fire
    this.node = node
  }

  /** Undefined while the node is down or paused. */
  get store(): EtcdStore | undefined {
    const { node, paused, application } = this.simulator.hostOf(this.node)
    return node && !paused ? (application as EtcdStore) : undefined
  }

  protected get nowMs(): number {
    return this.simulator.nowMicros / 1_000
  }

  *read(
    requester: ScriptClient,
    question: Uint8Array,
    attempts: number,
  ): Script<Answer | undefined> {
    return yield* requester.read(question, attempts)
  }

  /** Takes over a watch that another node has served until now. */
  resume(cursor: WatchCursor): WatchCursor {
    return cursor
  }

  events(cursor: WatchCursor): Event[] | 'compacted' {
    const { store } = this
    return store ? nextEvents(store.history, cursor) : []
  }

  /**
   * Renews a lease. A linearizable read must have been served by this node just before.
   * @returns the lease's seconds, 0 if it is over; undefined if this node does not keep the clock
   */
  renew(lease: bigint): number | undefined {
    return this.clock?.renew(this.store?.leases.get(lease), this.nowMs)
  }

  /**
   * A new leader announces its lease clock in the log. It then expires leases with commands that are valid
   * only for that clock.
   * @param expiryAttempts with more than one, such a command may reach a later leader
   */
  *keepLeases(requester: ScriptClient, expiryAttempts: number): Script {
    for (;;) {
      yield { micros: pollMicros }
      const { store, clock } = this
      if (store === undefined || !this.leads) continue
      requester.node = this.node
      if (clock === undefined) {
        const id = BigInt(this.simulator.nowMicros * this.simulator.options.nodes + this.node)
        const request = leaseExpiry.encode({ clock: id })
        const answer = yield* requester.write(encodeCall({ call: calls.leaseClock, request }), 1)
        if (answer) this.kept = { id, store, clock: this.newClock() }
        continue
      }
      const leases = clock.expired(store.leases, this.nowMs)
      if (leases.length === 0) continue
      this.fire('lease-expired', this.node)
      const request = leaseExpiry.encode({ clock: store.leaseClock, leases })
      yield* requester.write(encodeCall({ call: calls.leaseExpiry, request }), expiryAttempts)
    }
  }

  protected newClock(): LeaseClock {
    return new LeaseClock()
  }

  private get clock(): LeaseClock | undefined {
    const { kept, store } = this
    return kept && kept.store === store && kept.id === store.leaseClock ? kept.clock : undefined
  }

  private get leads(): boolean {
    const { protocol } = this.simulator.options
    const { node } = this.simulator.hostOf(this.node)
    return node !== undefined && protocol.roleOf(node) === protocol.leader
  }
}
