import type { Checker, Moment, NodeId, Violation } from '../../model/index.ts'
import { electableLogs } from './configuration-invariants.ts'
import type { Raft } from './raft.ts'

/**
 * Checks in a simulated run that no server which lacks a committed entry could win an election.
 * Leader completeness shows the same mistake only if such a server does stand, and wins, before the
 * leader has reached it.
 *
 * The violation is reported when the run ends, so that a run in which the election does take place
 * goes on to show it.
 */
export class ElectableLogs implements Checker<Raft> {
  readonly property = electableLogs.property
  readonly kind = 'safety'
  violation: Violation | undefined
  private found: Violation | undefined
  /** The servers that are up. */
  private readonly servers: (Raft | undefined)[] = []
  private commitIndex = 0

  stepped(id: NodeId, server: Raft, moment: Moment): void {
    if (this.servers[id] !== server) this.servers[id] = server
    if (server.commitIndex > this.commitIndex) this.committed(server, moment)
  }

  crashed(id: NodeId): void {
    this.servers[id] = undefined
  }

  finished(): void {
    this.violation = this.found
  }

  private committed(leader: Raft, { event }: Moment): void {
    const before = this.commitIndex
    this.commitIndex = leader.commitIndex
    // Within one term and one configuration, `QuorumOnDisk` already implies the property.
    if (this.found || (before >= leader.termStart && before >= leader.configurationIndex)) return
    const up = this.servers.flatMap((server, id) => (server ? [[id, server] as const] : []))
    const broken = electableLogs.broken(new Map(up))
    this.found = broken && { ...broken, property: this.property, events: [event] }
  }
}
