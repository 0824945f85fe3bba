import type { ConnectionOptions } from 'node:tls'
import { type BlockState, chainStatus, chainStatusRequest } from '../wire/chain-status.ts'
import { headerOnly, methods, statusResponse } from '../wire/etcd-api.ts'
import { CallError, codes } from '../wire/method.ts'
import type { EndpointAddress } from './endpoint-address.ts'
import { idText } from './entries.ts'
import { Link } from './link.ts'

export interface EndpointOptions {
  readonly tls?: ConnectionOptions | undefined
  readonly attemptTimeoutMs: number
  readonly maxAnswerBytes: number
}

/** The status that a node reports. */
export interface NodeStatus {
  /** The member id, in hexadecimal. */
  readonly id: string
  /** The member id of the leader, as far as this node knows. */
  readonly leader: string | undefined
  readonly isLeader: boolean
  readonly isLearner: boolean
  /** Its term, ballot or view. */
  readonly term: number
  readonly revision: number
  readonly appliedIndex: number
  readonly sizeBytes: number
  /** Present while the alarm CORRUPT is raised, which means that the members' stores were found to differ. */
  readonly hasCorruptAlarm?: true
  /** The node's role and id, such as `store 2`, if the protocol declares roles with counts. */
  readonly nodeName?: string
  /** Only a node of a chain has this. A block is null until the node has adopted or finalised one. */
  readonly chain?: {
    readonly head: { readonly id: string; readonly height: number } | null
    readonly finalised: { readonly id: string; readonly height: number } | null
    /** How many final blocks reorgs have undone since the node started. */
    readonly undoneFinalBlocks?: number
    /**
     * The hash of the state after the block `finalised`, or of the genesis state while that is null. A chain without a
     * state omits it.
     */
    readonly finalStateHash?: string
  }
}

/** One address of the cluster. It connects lazily, and reconnects after a lost connection. */
export class Endpoint {
  readonly name: string
  readonly #address: EndpointAddress
  readonly #options: EndpointOptions
  #connection: { readonly link: Link; readonly ready: Promise<Link> } | undefined
  #isClosed = false

  constructor(address: EndpointAddress, options: EndpointOptions) {
    this.name = address.name
    this.#address = address
    this.#options = options
  }

  get hasStreams(): boolean {
    return this.#connection?.link.hasStreams ?? false
  }

  /** @throws CallError */
  async link(): Promise<Link> {
    if (this.#isClosed) throw new CallError(codes.unavailable, 'the client is closed')
    if (this.#connection === undefined || this.#connection.link.isLost) {
      const link = new Link(this.#address, this.#options.tls)
      this.#connection = { link, ready: this.#prepare(link) }
    }
    return await this.#connection.ready
  }

  /** @throws CallError */
  async status(): Promise<NodeStatus> {
    return statusOf(await this.#callStatus(new Uint8Array()))
  }

  /** The ids of the blocks that the node's chain has at these heights, by height. @throws CallError */
  async blockIdsAt(heights: readonly number[]): Promise<Map<number, string>> {
    const response = await this.#callStatus(chainStatusRequest.encode({ heights }))
    const blocks = chainStatus.decode(response).chain?.blocks ?? []
    return new Map(blocks.map(({ height, id }) => [height, id]))
  }

  /** The states that the node's chain has at these heights. @throws CallError */
  async statesAt(stateHeights: readonly number[]): Promise<readonly BlockState[]> {
    const response = await this.#callStatus(chainStatusRequest.encode({ stateHeights }))
    return chainStatus.decode(response).chain?.states ?? []
  }

  async #callStatus(request: Uint8Array): Promise<Uint8Array> {
    const { attemptTimeoutMs } = this.#options
    const link = await this.link()
    try {
      return await link.call(methods.status, request, attemptTimeoutMs)
    } catch (error) {
      if (link.silentMs >= attemptTimeoutMs) link.close('no answer in time')
      throw error
    }
  }

  close(): void {
    this.#isClosed = true
    this.#connection?.link.close('the client is closed')
  }

  async #prepare(link: Link): Promise<Link> {
    try {
      await link.greet(this.#options.attemptTimeoutMs, this.#options.maxAnswerBytes)
      return link
    } catch (error) {
      link.close((error as Error).message)
      throw error
    }
  }
}

/** Decodes the response of the status method. */
export function statusOf(response: Uint8Array): NodeStatus {
  const { memberId = 0n, revision = 0 } = headerOnly.decode(response).header ?? {}
  const { leader, isLearner, raftTerm, raftAppliedIndex, dbSize, nodeName, errors } =
    statusResponse.decode(response)
  const { chain } = chainStatus.decode(response)
  return {
    id: idText(memberId),
    leader: leader === 0n ? undefined : idText(leader),
    isLeader: leader === memberId,
    isLearner,
    term: raftTerm,
    revision,
    appliedIndex: raftAppliedIndex,
    sizeBytes: dbSize,
    ...(errors.some((line) => line.includes('alarm:CORRUPT')) && { hasCorruptAlarm: true }),
    ...(nodeName && { nodeName }),
    ...(chain && {
      chain: {
        head: chain.head ?? null,
        finalised: chain.finalised ?? null,
        ...chain.counts,
        ...(chain.finalStateHash && { finalStateHash: chain.finalStateHash }),
      },
    }),
  }
}
