import type { Channel } from '../client/channel.ts'
import { BadRequestError, RefusedError } from '../client/client-errors.ts'
import { idText } from '../client/entries.ts'
import { StoreWithMembers } from '../client/members.ts'
import type { EtcdService } from '../etcd/etcd-service.ts'
import { addressText, parseAddress } from '../network/address.ts'
import type { ClusterNode } from '../node/cluster-node.ts'
import type { InitialFields } from '../storage/backup-file.ts'
import { writeBackup } from './backup.ts'
import { DrainingChannel } from './draining-channel.ts'
import { printWarning, type Report } from './events.ts'
import { catchUpMethod, replicaClosed } from './local-route.ts'
import { type MemberView, membersOf, type ReplicaStatus, statusOf } from './status.ts'

export interface OperationParts {
  readonly node: ClusterNode
  readonly channel: Channel
  readonly report?: Report
}

/** What a replica offers whatever its machine is. */
export class ReplicaOperations extends StoreWithMembers {
  /** @internal */
  protected override readonly closedMessage: string = replicaClosed
  readonly #node: ClusterNode
  readonly #calls: DrainingChannel
  readonly #report: Report
  #closing: Promise<void> | undefined

  /** @internal */
  constructor({ node, channel, report = printWarning }: OperationParts) {
    const calls = new DrainingChannel(channel, node.host)
    super(calls)
    this.#node = node
    this.#calls = calls
    this.#report = report
  }

  /** This replica's own view of itself and the cluster. The call works without a majority. */
  status(): ReplicaStatus {
    return { ...statusOf(this.#node), ...this.machineStatus() }
  }

  /** This replica's metrics in the Prometheus text format, for a route such as `/metrics`. */
  metrics(): string {
    return (this.#node.clientSide.etcd as EtcdService).metrics()
  }

  /**
   * Removes a member for good, so that it no longer counts for the majority.
   * @param member the member's id, or its address if no other member is listed there
   */
  override async removeMember(member: string): Promise<void> {
    await super.removeMember(memberIdOf(member, membersOf(this.#node)))
  }

  /**
   * Changes the peer address of a member. Stop the member before the call, and start it at the new address afterwards.
   * @param member the member's id, or its old address
   */
  override async moveMember(member: string, address: string): Promise<void> {
    await super.moveMember(memberIdOf(member, membersOf(this.#node)), address)
  }

  /**
   * Saves the state and the keys to a file that `restoreReplica` can read. The backup includes every write that was
   * acknowledged before the call. The file is replaced atomically, and only its owner may read it. If the
   * earlier file is of another cluster, or has a higher revision or more commands, it is kept beside the new one, and a
   * warning gives its name.
   * @throws BadRequestError if the file cannot be written, or RefusedError if there is no majority
   */
  async backup(path: string): Promise<{ readonly revision: number; readonly bytes: number }> {
    if (typeof path !== 'string' || path === '')
      throw new BadRequestError('backup needs the path of the file to write')
    const { store, comparison, guard } = this.#node.clientSide.etcd as EtcdService
    const capture = async () => {
      await this.catchUp('backup')
      await comparison.compare()
      if (guard.differs) throw new RefusedError("'backup' was not done: the replicas' keys differ")
      const captured = await this.capture(() => ({
        revision: store.revision,
        snapshot: store.pieces(),
        directoryIds: this.#node.members.directoryIds(),
      }))
      await this.confirmBackup()
      return captured
    }
    const { revision, bytes, kept } = await this.track(
      writeBackup(path, this.initialFields(), capture),
    )
    if (kept) this.#report({ kind: 'storage', level: 'warning', message: kept.warning })
    return { revision, bytes }
  }

  /**
   * Stops the replica. It refuses new calls, and gives the pending calls up to 5 s to finish. Then it releases its
   * locks, transfers leadership if it is the leader, and stops. The replica keeps its data, and remains a member.
   */
  override close(): Promise<void> {
    this.#closing ??= this.#calls
      .drain()
      .then(() => super.close())
      .then(() => this.#node.stop())
    return this.#closing
  }

  /** @internal Makes `close` wait for this work, as for a pending call. */
  protected track<Result>(work: Promise<Result>): Promise<Result> {
    return this.#calls.track(work)
  }

  /** @internal */
  protected machineStatus(): Pick<ReplicaStatus, 'machine'> {
    return {}
  }

  /** @internal */
  protected initialFields(): InitialFields {
    return {}
  }

  /** @internal Calls `take` at a moment when the store can be saved. @throws RefusedError */
  protected async capture<Captured>(take: () => Captured): Promise<Captured> {
    return take()
  }

  /** @internal Called as a backup captures the state. @throws RefusedError if that state must not be saved */
  protected async confirmBackup(): Promise<void> {}

  /** @internal Resolves once this replica has applied every write that was acknowledged before the call. */
  protected async catchUp(what: string): Promise<void> {
    await this.channel.call({
      method: catchUpMethod,
      request: new Uint8Array(),
      effect: 'read',
      what,
    })
  }
}

/** The id of the member that an id or an address names. @throws BadRequestError */
export function memberIdOf(
  member: string,
  all: readonly Pick<MemberView, 'id' | 'address' | 'isReachable'>[],
): string {
  const address = parseAddress(String(member))
  const wanted = address ? addressText(address) : member
  const found = all.filter((one) => one.address === wanted || idText(one.id) === wanted)
  // A running member may have taken the address of a dead one.
  if (found.length > 1) {
    const ids = found.map(
      ({ id, isReachable }) => `${idText(id)} (${isReachable ? 'reachable' : 'unreachable'})`,
    )
    throw new BadRequestError(
      `several members are listed at ${wanted}: ${ids.join(', ')}. Pass the id of the one that you mean`,
    )
  }
  if (found[0]) return idText(found[0].id)
  const addresses = all.map((one) => one.address).join(', ')
  throw new BadRequestError(`'${member}' is not a member: the members are ${addresses}`)
}
