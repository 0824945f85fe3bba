import { EtcdStore } from '@quorate/core/machines/etcd'
import {
  directoryIdOf,
  InitialCluster,
  type MemberIdentity,
} from '@quorate/core/members/member-identity'
import type { NodeId } from '@quorate/core/model'
import type { NodeOptions } from '../config/node-options.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { NotAMemberError } from './member-identity.ts'
import { activeEntries } from './member-table.ts'
import { howToJoin } from './remedies.ts'

export interface RefusedPeersParts {
  readonly options: NodeOptions
  readonly host: ProcessHost
  readonly warn: (message: string) => void
  readonly stop: (error: Error) => void
}

/**
 * Decides whether the identity of a refused peer shows that this node lacks data. Only peers that this node has dialled
 * count, so a stray connection can cause neither a stop nor a warning.
 */
export class RefusedPeers {
  readonly #parts: RefusedPeersParts
  /** The peers that this process has accepted. */
  readonly #accepted = new Set<NodeId>()
  /** For each member, the peers that know it with another directory than this node does. */
  readonly #disputers = new Map<NodeId, Set<NodeId>>()
  readonly #warnings = new Set<string>()

  constructor(parts: RefusedPeersParts) {
    this.#parts = parts
  }

  accepted(peer: NodeId): void {
    this.#accepted.add(peer)
  }

  refused(own: MemberIdentity, peer: NodeId, theirs: MemberIdentity): void {
    if (own.initialCluster.backup === '' && theirs.initialCluster.backup !== '')
      return this.#metRestored(own, peer, theirs)
    const agreeOn = (node: NodeId) => directoryIdOf(own, node) === directoryIdOf(theirs, node)
    const isSameCluster =
      InitialCluster.equal(own.initialCluster, theirs.initialCluster) &&
      agreeOn(own.self) &&
      agreeOn(peer)
    if (!isSameCluster) return
    for (const { node } of own.directories)
      if (directoryIdOf(theirs, node) !== undefined && !agreeOn(node))
        this.#disputed(own, peer, node)
  }

  /**
   * Either the restore was forgotten on this node, or the restored directory was started by mistake. Nothing tells
   * these cases apart, so only a node that has no data to serve gives way.
   */
  #metRestored(own: MemberIdentity, peer: NodeId, theirs: MemberIdentity): void {
    const { options, stop } = this.#parts
    const { directory } = options
    const found = `${nameOf(own, peer)} was restored or recovered from a backup, but ${directory} was not`
    const remedy =
      theirs.initialCluster.nodes === 1 || theirs.table.version > 0
        ? `start this node with an empty directory and ${howToJoin(options)}`
        : `empty ${directory}, and restore the same backup into it`
    if (own.table.version === 0 && !this.#hasData)
      return stop(new NotAMemberError(`${found}, so this node would serve no data: ${remedy}`))
    this.#warnOnce(
      `${found}, so this node does not have that backup's data. If the backup should replace this cluster, stop this node, and ${remedy}. Otherwise stop node ${peer}, and replace it`,
    )
  }

  /**
   * The member has run with two directories, and each has met a part of the cluster. This node stops if it has worked
   * with one of them, while the other part was large enough to commit. The peers keep running, so that the member is
   * refused at each start.
   */
  #disputed(own: MemberIdentity, peer: NodeId, member: NodeId): void {
    const disputers = (this.#disputers.get(member) ?? new Set()).add(peer)
    this.#disputers.set(member, disputers)
    if (!this.#hasData) return
    const voters = activeEntries(own.table).filter(({ role }) => role === 'voter')
    const otherPart = voters.filter(({ node }) => node === member || disputers.has(node))
    const found = `this node and ${nameOf(own, peer)} know node ${member} with different data directories, so node ${member} has lost its data`
    if (2 * otherPart.length <= voters.length)
      return this.#warnOnce(`${found}. The two nodes refuse each other until it is replaced`)
    const message = `${found}, and either node may lack acknowledged writes. Stop all nodes, and run 'quorate recover' on all their data directories`
    if (this.#accepted.has(member)) this.#parts.stop(new NotAMemberError(message))
    else this.#warnOnce(message)
  }

  /** Whether the node may have a client's data: in its store, or in entries that it has not applied yet. */
  get #hasData(): boolean {
    const { application, protocol, node, status } = this.#parts.host
    if (!(application instanceof EtcdStore && application.isUnused)) return true
    const log = protocol.storedLogOf?.(node)
    const unapplied = log?.entries.slice(status.appliedIndex - log.snapshotIndex)
    return unapplied?.some((write) => write !== undefined) ?? true
  }

  #warnOnce(message: string): void {
    if (!this.#warnings.has(message)) this.#parts.warn(message)
    this.#warnings.add(message)
  }
}

function nameOf({ table }: MemberIdentity, peer: NodeId): string {
  const entry = table.entries.find(({ node }) => node === peer)
  return entry ? `node ${peer} at ${entry.address}` : `node ${peer}`
}
