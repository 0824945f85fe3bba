import type { Host } from '@quorate/protocol-api'
import type { Raft } from '../raft/raft.ts'
import type { KnownMembers } from './known-members.ts'

type Timers = Pick<Host<unknown, unknown, string>, 'setTimer' | 'cancelTimer'>

/** Every running peer dials within this time, even one of release 0.8 on a busy machine. */
const minWaitMs = 2_000

/**
 * Delays the first election of a node that founds a cluster alone. It may be the first member of a cluster that
 * has grown since, restarted with its old flags and an empty directory. It knows no peer to ask, but the peers keep
 * dialling its address. So it acknowledges nothing until they have had time to do so.
 */
export class FirstElection {
  readonly #raft: Raft
  readonly #host: Timers
  readonly #known: KnownMembers

  constructor(raft: Raft, host: Timers, known: KnownMembers) {
    this.#raft = raft
    this.#host = host
    this.#known = known
    if (this.isPending) host.cancelTimer('election')
  }

  /** Starts the wait. The node must be running, and listening for peers. */
  schedule(): void {
    if (!this.isPending) return
    this.#host.setTimer('election', Math.max(1_000 * minWaitMs, this.#raft.minimumElectionTimeout))
  }

  /**
   * Whether the node must not found its cluster, since a node of the cluster with this name has dialled it. A restored
   * node may be dialled by the survivors of the cluster that it replaces.
   */
  isForbiddenBy(name: string): boolean {
    return this.isPending && this.#known.mayBeEmptiedMemberOf(name)
  }

  protected get isPending(): boolean {
    const { initialCluster, table } = this.#known.identity
    return initialCluster.nodes === 1 && table.version === 0 && this.#raft.votedFor === undefined
  }
}
