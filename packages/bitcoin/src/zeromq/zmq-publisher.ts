import {
  type Block,
  encodeBlock,
  encodeTransaction,
  type Identifier,
  type Transaction,
} from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { NodeEvent, RegtestNode } from '../node/regtest-node.ts'
import type { MempoolChange } from '../policy/mempool.ts'
import { int32Bytes } from '../wire-bytes.ts'
import { PubSocket } from './pub-socket.ts'

const zmqTopics = ['hashblock', 'hashtx', 'rawblock', 'rawtx', 'sequence'] as const
/** The topics of Bitcoin Core's ZeroMQ notifications. */
export type ZmqTopic = (typeof zmqTopics)[number]

/** Where to publish one topic, as Bitcoin Core's `-zmqpubTOPIC=ADDRESS` says. */
export interface ZmqNotifier {
  readonly topic: ZmqTopic
  /** `tcp://127.0.0.1:PORT` or `unix:PATH`. Notifiers with the same address share a socket. */
  readonly address: string
  /** The maximum number of messages that are queued for one subscriber (default: 1,000). 0 means no limit. */
  readonly highWaterMark?: number
}

interface OpenNotifier {
  readonly topic: ZmqTopic
  readonly socket: PubSocket
  readonly highWaterMark: number
  /** Messages are numbered, so that a subscriber can detect a loss. */
  sent: number
}

/** All topics on one port. */
export function notifiersOnPort(port: number): ZmqNotifier[] {
  return zmqTopics.map((topic) => ({ topic, address: `tcp://127.0.0.1:${port}` }))
}

/** Publishes a node's blocks and transactions as Bitcoin Core's ZeroMQ interface does. */
export class ZmqPublisher {
  readonly #node: RegtestNode
  readonly #sockets = new Map<string, PubSocket>()
  readonly #notifiers: OpenNotifier[] = []
  readonly #unwatchNode: () => void
  readonly #unwatchMempool: () => void
  /** Changes of the mempool that belong between a reorg's disconnected and connected blocks. */
  readonly #heldChanges: MempoolChange[] = []

  constructor(node: RegtestNode) {
    this.#node = node
    this.#unwatchNode = node.watch((event) => this.#follow(event))
    this.#unwatchMempool = node.machine.mempool.watch((change) => {
      this.#heldChanges.push(change)
      if (change.cause === 'submission') this.#publishMempoolChanges()
    })
  }

  /** @throws RangeError for an invalid topic or address, or the system's error if that is in use */
  async add({ topic, address, highWaterMark = 1_000 }: ZmqNotifier): Promise<void> {
    if (!zmqTopics.includes(topic))
      throw new RangeError(`the ZeroMQ topic ${topic} must be one of ${zmqTopics.join(', ')}`)
    const socket = this.#sockets.get(address) ?? (await PubSocket.bind(address, highWaterMark))
    this.#sockets.set(address, socket)
    this.#notifiers.push({ topic, socket, highWaterMark, sent: 0 })
  }

  /** The notifiers in Bitcoin Core's order, with the addresses that they are bound to. */
  get notifiers(): Required<ZmqNotifier>[] {
    return zmqTopics
      .flatMap((wanted) => this.#notifiers.filter(({ topic }) => topic === wanted))
      .map(({ topic, socket, highWaterMark }) => ({
        topic,
        address: socket.address,
        highWaterMark,
      }))
  }

  async close(): Promise<void> {
    this.#unwatchNode()
    this.#unwatchMempool()
    await Promise.all([...this.#sockets.values()].map((socket) => socket.close()))
  }

  #follow(event: NodeEvent): void {
    if (event.kind === 'reverted') this.#publishMempoolChanges()
    if (event.kind !== 'tip') return
    const { connected, disconnected } = event
    for (const entry of disconnected) this.#publishChainChange(entry, 'D')
    this.#publishMempoolChanges()
    const oldWork = disconnected[0]?.chainWork ?? 0n
    for (const entry of connected) {
      this.#publishChainChange(entry, 'C')
      // The blocks of a new branch count as a tip only once they have overtaken the old one.
      if (entry.chainWork <= oldWork && entry !== connected.at(-1)) continue
      this.#publish('hashblock', () => bytesOf(entry.id))
      this.#publish('rawblock', () => encodeBlock(this.#node.machine.bodyOf(entry) as Block))
    }
  }

  #publishMempoolChanges(): void {
    for (const { kind, transaction, sequence } of this.#heldChanges.splice(0)) {
      if (kind === 'added') this.#publishTransaction(transaction)
      this.#publish('sequence', () => {
        const suffix = Buffer.alloc(9, kind === 'added' ? 'A' : 'R')
        suffix.writeBigUInt64LE(BigInt(sequence), 1)
        return Buffer.concat([bytesOf(transaction.id), suffix])
      })
    }
  }

  /** @param label whether the block was connected or disconnected */
  #publishChainChange(entry: BlockEntry, label: 'C' | 'D'): void {
    // A revert forgets its blocks. Their transactions are gone, and must not look unconfirmed.
    for (const transaction of this.#node.machine.bodyOf(entry)?.transactions ?? [])
      this.#publishTransaction(transaction)
    this.#publish('sequence', () => Buffer.concat([bytesOf(entry.id), Buffer.from(label)]))
  }

  #publishTransaction(transaction: Transaction): void {
    this.#publish('hashtx', () => bytesOf(transaction.id))
    this.#publish('rawtx', () => encodeTransaction(transaction))
  }

  #publish(topic: ZmqTopic, body: () => Uint8Array): void {
    for (const notifier of this.#notifiers) {
      if (notifier.topic !== topic) continue
      notifier.socket.publish(topic, () => [body(), int32Bytes(notifier.sent)])
      notifier.sent += 1
    }
  }
}

/** Hashes are published in the order in which they are displayed. */
function bytesOf(id: Identifier): Uint8Array {
  return Buffer.from(id, 'hex')
}
