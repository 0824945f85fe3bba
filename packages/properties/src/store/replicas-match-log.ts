import type { AnyNode, Moment, NodeId, Output } from '@quorate/protocol-api'
import type { KeyValue } from '@quorate/state-machines/etcd/messages'
import type { EtcdStore } from '@quorate/state-machines/etcd/store'
import { StoreChecker } from './store-checker.ts'
import type { StoreModel } from './store-model.ts'
import { pairText } from './store-text.ts'

/** A replica that was not restored from a snapshot is compared once per this many entries. */
const auditInterval = 32

/**
 * A replica that has applied the whole committed log has the model's keys and leases. Clients would
 * see a wrong lease only when it ends, and a wrong snapshot only if they ask the node that restored it.
 */
export class ReplicasMatchLog extends StoreChecker {
  readonly property = 'replicas match the log'
  private readonly model: StoreModel
  private readonly nodes: (AnyNode | undefined)[] = []
  /** The nodes that have restarted or installed a snapshot since they were last compared. */
  private readonly restored = new Set<NodeId>()
  private lastIndex = 0

  constructor(model: StoreModel) {
    super()
    this.model = model
  }

  stepped(id: NodeId, node: AnyNode): void {
    this.nodes[id] = node
  }

  crashed(id: NodeId): void {
    this.nodes[id] = undefined
    this.restored.add(id)
  }

  output(id: NodeId, output: Output, { event }: Moment): void {
    if (output.kind === 'restored') this.restored.add(id)
    if (output.kind !== 'committed' || output.index < this.lastIndex) return
    this.lastIndex = output.index
    const store = this.nodes[id]?.host.application as EtcdStore | undefined
    if (!store || !(this.restored.delete(id) || output.index % auditInterval === 0)) return
    this.checks++
    const [actual, due] = [factsOfStore(store), factsOfModel(this.model)]
    const extra = actual.find((fact) => !due.includes(fact))
    const missing = due.find((fact) => !actual.includes(fact))
    if (extra === undefined && missing === undefined) return
    const message = `after entry ${output.index}, node ${id} has ${extra ?? 'nothing'} where the log has ${missing ?? 'nothing'}`
    this.fail(message, [{ node: id, event }])
  }
}

function factsOfStore({ history, leases, leaseClock }: EtcdStore): string[] {
  return [
    ...countersText(history.revision, history.compacted, leaseClock),
    ...[...history.latestFrom('', 'live')].map(pairText),
    ...[...leases.entries()].map(([id, { ttlSeconds, keys }]) =>
      leaseText(id, ttlSeconds, [...keys]),
    ),
  ]
}

function factsOfModel({ revision, compacted, clock, live, leases }: StoreModel): string[] {
  const pairs: KeyValue[] = [...live.values()]
  const keysOf = (id: bigint) => pairs.filter(({ lease }) => lease === id).map(({ key }) => key)
  return [
    ...countersText(revision, compacted, clock),
    ...pairs.map(pairText),
    ...[...leases].map(([id, ttlSeconds]) => leaseText(id, ttlSeconds, keysOf(id))),
  ]
}

function countersText(revision: number, compacted: number, clock: bigint): string[] {
  return [`revision ${revision}`, `compaction at ${compacted}`, `lease clock ${clock}`]
}

function leaseText(id: bigint, ttlSeconds: number, keys: string[]): string {
  return `lease ${id} of ${ttlSeconds} s with keys [${keys.sort().join(', ')}]`
}
