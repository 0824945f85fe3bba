import type { BlockState } from '../wire/chain-status.ts'
import {
  /** A member of the cluster. */
  type Member as MemberMessage,
  memberAddRequest,
  memberAddResponse,
  methods,
} from '../wire/etcd-api.ts'
import {
  type BackupChoice,
  bestBackupFile,
  type EndpointChannel,
  snapshotChunks,
} from './backup.ts'
import type { Channel } from './channel.ts'
import { BadRequestError } from './client-errors.ts'
import type { Endpoint, NodeStatus } from './endpoint.ts'
import type { Value } from './entries.ts'
import { type Member, memberCall, memberOf, StoreWithMembers } from './members.ts'
import { type ReadStateOptions, readState, type StateReading } from './read-state.ts'
import { type SubmitOptions, submitTransaction, type TransactionReceipt } from './submit.ts'

/** The status of one endpoint, or the error that occurred when the status was requested. */
export type EndpointStatus =
  | ({ readonly endpoint: string; readonly error: undefined } & NodeStatus)
  | { readonly endpoint: string; readonly error: string }

/** The client that `connect` returns. It has the methods of the store, and methods to administer the cluster. */
export class Client extends StoreWithMembers {
  readonly #endpoints: readonly Endpoint[]
  readonly #channelsToEach: () => EndpointChannel[]

  /** @internal @param channelsToEach opens a channel to each single endpoint, which the caller closes */
  constructor(
    channel: Channel,
    endpoints: readonly Endpoint[],
    channelsToEach = (): EndpointChannel[] => [],
  ) {
    super(channel)
    this.#channelsToEach = channelsToEach
    this.#endpoints = endpoints
  }

  /** Requests the status of each endpoint, without retries. */
  async status(): Promise<EndpointStatus[]> {
    return await Promise.all(
      this.#endpoints.map(async (node) => {
        try {
          return { endpoint: node.name, error: undefined, ...(await node.status()) }
        } catch (error) {
          return {
            endpoint: node.name,
            error: (error as Error).message.replace(`${node.name}: `, ''),
          }
        }
      }),
    )
  }

  /**
   * @internal The ids of the blocks that the chain of one endpoint has at these heights, by height. It is empty if the
   * node does not answer.
   */
  async blockIdsAt(endpoint: string, heights: readonly number[]): Promise<Map<number, string>> {
    const node = this.#endpoints.find(({ name }) => name === endpoint)
    return (await node?.blockIdsAt(heights).catch(() => undefined)) ?? new Map()
  }

  /**
   * @internal The states that the chain of one endpoint has at these heights. It is empty if the node does not answer.
   */
  async statesAt(endpoint: string, heights: readonly number[]): Promise<readonly BlockState[]> {
    const node = this.#endpoints.find(({ name }) => name === endpoint)
    return (await node?.statesAt(heights).catch(() => undefined)) ?? []
  }

  /**
   * Sends a transaction to a chain, and waits for the block that includes it. If a node fails, the client asks another
   * node. If you submit the same transaction again, the call only reports the block that already includes it. To make
   * it count again, give it a new `nonce`.
   * @throws RangeError if the nonce is not a whole number from 1
   * @throws TransactionRefusedError if the chain's rules refuse the transaction
   * @throws UnknownOutcomeError after the timeout; the transaction may still be included
   * @throws BadRequestError if the cluster runs a key-value store instead of a chain, or if the chain cannot accept or
   * finalise the transaction
   */
  async submit(transaction: Value, options: SubmitOptions = {}): Promise<TransactionReceipt> {
    // The first answer is enough, so a hung node delays nothing. If no node answers, the retries report why.
    const status = await Promise.any(this.#endpoints.map((node) => node.status())).catch(
      () => undefined,
    )
    if (status && !status.chain) {
      throw new BadRequestError(
        'this cluster is a key-value store, and only a chain takes transactions: write to it with put',
      )
    }
    return await submitTransaction(this.channel, transaction, options)
  }

  /**
   * Reads a key from the state of a chain. One node answers from its own chain, without asking the other nodes.
   * @throws BadRequestError if the cluster does not run a chain with a state
   */
  async readState(key: string, options: ReadStateOptions = {}): Promise<StateReading> {
    return await readState(this.channel, key, options)
  }

  /** Adds a member that its peers will reach at `peerUrl`. */
  async addMember(
    peerUrl: string,
    { learner = false }: { readonly learner?: boolean | undefined } = {},
  ): Promise<{ readonly member: Member; readonly members: Member[] }> {
    const request = memberAddRequest.encode({ peerURLs: [peerUrl], isLearner: learner })
    const added = memberAddResponse.decode(
      await this.channel.call({
        method: methods.memberAdd,
        request,
        effect: 'unnamed',
        what: `add ${peerUrl}`,
      }),
    )
    return { member: memberOf(added.member as MemberMessage), members: added.members.map(memberOf) }
  }

  /** Makes a learner a voter. */
  async promoteMember(id: string): Promise<void> {
    await this.channel.call(memberCall('promote', methods.memberPromote, id))
  }

  /** Transfers leadership to a member. The current leader must be among the endpoints. */
  async moveLeader(id: string): Promise<void> {
    await this.channel.call(memberCall('move the leadership to', methods.moveLeader, id))
  }

  /**
   * A snapshot of the whole store, in chunks.
   * @throws RefusedError if the stream is interrupted; discard the chunks received so far
   */
  backup(): AsyncGenerator<Uint8Array, void> {
    return snapshotChunks(this.channel)
  }

  /**
   * A backup file for `quorate restore`, in chunks. If the cluster has no quorum, the file holds the most recent copy
   * that one of the endpoints has, which may lack the latest writes.
   * @param onChoice is told which endpoint that is, and which gave no copy, if the client has several
   * @throws RefusedError if the stream is interrupted; discard the chunks received so far
   */
  backupFile(onChoice?: (choice: BackupChoice) => void): AsyncGenerator<Uint8Array, void> {
    return bestBackupFile(this.channel, this.#channelsToEach, onChoice)
  }
}
