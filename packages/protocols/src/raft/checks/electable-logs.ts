import { DeferredChecker } from '@quorate/properties/deferred-checker'
import type { Checker, Moment, NodeId } from '@quorate/protocol-api'
import type { Raft } from '../raft.ts'
import { electableLogs } from './configuration-invariants.ts'

/**
 * Checks in a simulated run that no server which lacks a committed entry could win an election.
 * Leader completeness shows the same bug only if such a server campaigns and wins before the
 * leader has reached it.
 */
export class ElectableLogs extends DeferredChecker implements Checker<Raft> {
  readonly property = electableLogs.property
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

  private committed(leader: Raft, { event }: Moment): void {
    const before = this.commitIndex
    this.commitIndex = leader.commitIndex
    // Within one term and one configuration, `QuorumOnDisk` already implies the property.
    if (before >= leader.termStart && before >= leader.configurationIndex) return
    const up = this.servers.flatMap((server, id) => (server ? [[id, server] as const] : []))
    const broken = electableLogs.broken(new Map(up))
    if (broken) this.report(broken.message, broken.nodes, event)
  }
}
