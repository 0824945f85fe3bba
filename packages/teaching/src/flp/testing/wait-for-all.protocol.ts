import {
  bytes,
  type DefinedProtocol,
  equalBytes,
  machine,
  type NodeId,
  perNode,
  union,
} from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { paxos } from '@quorate/protocols/paxos/paxos.declaration'

/**
 * Every process broadcasts its proposal and waits for all the others. All then have the same proposals, and
 * decide the majority value. After one crash the others wait forever, so the theorem does not apply.
 */
class WaitForAll extends machine({
  state: { proposals: perNode(bytes) },
  message: union({ proposal: { value: bytes } }),
  record: union({}),
  command: union({ propose: { value: bytes } }),
  timers: [],
  parameters: {},
}) {
  start(): void {}
  apply(_record: never): void {}
  timeout(_timer: never): void {}

  propose({ value }: { readonly value: Uint8Array }): void {
    this.broadcast({ kind: 'proposal', value })
    this.receive(this.host.self, { kind: 'proposal', value })
  }

  receive(
    from: NodeId,
    { value }: { readonly kind: 'proposal'; readonly value: Uint8Array },
  ): void {
    this.proposals.set(from, value)
    const { nodes } = this.host
    if (this.proposals.size < nodes.length) return
    const first = this.proposals.get(0) as Uint8Array
    const matching = [...this.proposals.values()].filter((other) => equalBytes(first, other)).length
    const other = [...this.proposals.values()].find((one) => !equalBytes(first, one)) ?? first
    this.host.output({ kind: 'decided', value: 2 * matching > nodes.length ? first : other })
  }
}

/** `WaitForAll`, declared as a protocol that tolerates one crash. */
export const waitForAll = completeProtocol({
  ...(paxos as unknown as DefinedProtocol),
  name: 'wait-for-all',
  title: 'Waiting for all',
  node: WaitForAll as unknown as DefinedProtocol['node'],
  requests: { propose: (value) => ({ kind: 'propose', value }) },
  invariants: [],
  mutants: [],
})
