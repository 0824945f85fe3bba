import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Nakamoto } from '../nakamoto.ts'

/**
 * A node ignores only peers that sent something that no correct node would send. An attacker that could
 * make one correct node ignore another would partition them permanently.
 */
export class NoHonestPeerIsBanned implements Checker<Nakamoto> {
  readonly property = 'no honest peer is banned'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly byzantine: ReadonlySet<NodeId>

  constructor(byzantine: ReadonlySet<NodeId>) {
    this.byzantine = byzantine
  }

  finished(nodes: ReadonlyMap<NodeId, Nakamoto>, moment: Moment): void {
    for (const [id, { misbehaving }] of nodes) {
      const shunned = misbehaving.find((peer) => !this.byzantine.has(peer))
      if (shunned === undefined) continue
      this.violation ??= {
        property: this.property,
        message: `node ${id} ignores node ${shunned}, which is a correct node`,
        nodes: [id, shunned],
        events: [moment.event],
      }
    }
  }
}
