import type { NodeId } from '@quorate/protocol-api'
import {
  directoryIdOf,
  InitialCluster,
  type MemberIdentity,
} from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { hasClientData } from './client-data.ts'
import { NotAMemberError } from './member-identity.ts'
import { activeEntries, nameOf } from './member-table.ts'
import { howToJoin, howToRestoreAlike } from './remedies.ts'

export interface RefusedPeersParts {
  readonly options: NodeOptions
  readonly host: ProcessHost
  readonly warn: (message: string) => void
  readonly stop: (error: Error) => void
}

/**
 * Decides whether the identity of a refused peer shows that this node lacks data, or that the peer is of another
 * cluster. Only a peer that this node has dialled can stop it here.
 */
export class RefusedPeers {
  readonly #parts: RefusedPeersParts
  /** The peers that this process has accepted. */
  readonly #accepted = new Set<NodeId>()
  /** For each member, the peers that know it with another directory than this node does. */
  readonly #disputers = new Map<NodeId, Set<NodeId>>()
  /** The peers that were reported as running in another cluster. */
  readonly #foreign = new Set<NodeId>()
  readonly #warnings = new Set<string>()

  constructor(parts: RefusedPeersParts) {
    this.#parts = parts
  }

  accepted(peer: NodeId): void {
    this.#accepted.add(peer)
    this.#foreign.delete(peer)
  }

  isForeign(peer: NodeId): boolean {
    return this.#foreign.has(peer)
  }

  /** A peer whose cluster has another name refuses this node before it shows its identity, so its greeting must do. */
  dialled(own: MemberIdentity, peer: NodeId, cluster: string): void {
    const isListed = own.table.entries.some(({ node }) => node === peer)
    if (isListed && cluster !== own.initialCluster.cluster)
      this.#metOtherCluster(own, peer, `its cluster has the name '${cluster}'`)
  }

  refused(own: MemberIdentity, peer: NodeId, theirs: MemberIdentity): void {
    if (own.initialCluster.backup === '' && theirs.initialCluster.backup !== '')
      return this.#metRestored(own, peer, theirs)
    if (!InitialCluster.equal(own.initialCluster, theirs.initialCluster)) {
      const reason =
        theirs.initialCluster.backup === ''
          ? 'it was not restored from a backup'
          : 'it was restored from another backup, with another --bump-revision, or with another list of members or name'
      return this.#metOtherCluster(own, peer, reason)
    }
    const agreeOn = (node: NodeId) => directoryIdOf(own, node) === directoryIdOf(theirs, node)
    const disputed = own.directories
      .map(({ node }) => node)
      .filter((node) => directoryIdOf(theirs, node) !== undefined && !agreeOn(node))
    if (agreeOn(own.self) && agreeOn(peer))
      for (const member of disputed) this.#disputed(own, peer, member)
    else if (own.initialCluster.backup !== '' && disputed.length > 0)
      this.#metOtherRestore(own, peer)
  }

  /** A restored node has no leader if its peers were not restored with it. */
  #metOtherCluster(own: MemberIdentity, peer: NodeId, reason: string): void {
    // A member that this node has met before has been emptied or replaced, and must not be restored.
    if (own.initialCluster.backup === '' || directoryIdOf(own, peer) !== undefined) return
    const { options } = this.#parts
    this.#warnOfForeign(
      peer,
      `${options.directory} was restored from a backup, but ${nameOf(own.table, peer)} belongs to another cluster: ${reason}. If this node's backup should replace that cluster, stop node ${peer}, empty its directory, and ${howToRestoreAlike}. If this node is the one that differs, stop it, empty ${options.directory}, and restore it as its peers were restored. If their cluster has a leader, you can instead start it with an empty directory and ${howToJoin(options)}`,
    )
  }

  /** The same backup was restored twice. Only a node of the earlier restore knows a directory id for the other node. */
  #metOtherRestore(own: MemberIdentity, peer: NodeId): void {
    const { directory } = this.#parts.options
    const name = nameOf(own.table, peer)
    this.#warnOfForeign(
      peer,
      directoryIdOf(own, peer) === undefined
        ? `${name} belongs to another cluster, which began with an earlier restore of the same backup. If this node's restore should replace that cluster, stop node ${peer}, empty its directory, and ${howToRestoreAlike}. Otherwise stop this node, and replace it`
        : `${name} belongs to another cluster: the backup was restored again there, but not into ${directory}. If that restore should replace this cluster, stop this node, empty ${directory}, and ${howToRestoreAlike}. Otherwise stop node ${peer}, and replace it`,
    )
  }

  /**
   * Either the restore was forgotten on this node, or the restored directory was started by mistake. Nothing tells
   * these cases apart, so only a node that has no data to serve gives way.
   */
  #metRestored(own: MemberIdentity, peer: NodeId, theirs: MemberIdentity): void {
    const { options, stop } = this.#parts
    const { directory } = options
    const found = `${nameOf(own.table, peer)} was restored or recovered from a backup, but ${directory} was not`
    const remedy =
      theirs.initialCluster.nodes === 1 || theirs.table.version > 0
        ? `start this node with an empty directory and ${howToJoin(options)}`
        : `empty ${directory}, and ${howToRestoreAlike}`
    if (own.table.version === 0 && !hasClientData(this.#parts.host))
      return stop(new NotAMemberError(`${found}, so this node would serve no data: ${remedy}`))
    this.#warnOfForeign(
      peer,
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
    if (!hasClientData(this.#parts.host)) return
    const voters = activeEntries(own.table).filter(({ role }) => role === 'voter')
    const otherPart = voters.filter(({ node }) => node === member || disputers.has(node))
    const found = `this node and ${nameOf(own.table, peer)} know node ${member} with different data directories, so node ${member} has lost its data`
    if (2 * otherPart.length <= voters.length)
      return this.#warnOnce(`${found}. The two nodes refuse each other until it is replaced`)
    const message = `${found}, and either node may lack acknowledged writes. Stop all nodes, and run 'quorate recover' on all their data directories`
    if (this.#accepted.has(member))
      this.#parts.stop(new NotAMemberError(message, { kind: 'lost data' }))
    else this.#warnOnce(message)
  }

  #warnOfForeign(peer: NodeId, message: string): void {
    if (!this.#foreign.has(peer)) this.#parts.warn(message)
    this.#foreign.add(peer)
  }

  #warnOnce(message: string): void {
    if (!this.#warnings.has(message)) this.#parts.warn(message)
    this.#warnings.add(message)
  }
}
