import { utf8Bytes } from '@quorate/primitives/utf8'
import {
  type Host,
  type Outcome,
  type Protocol,
  parameterValues,
  toHex,
} from '@quorate/protocol-api'
import { type Content, digestOf, idOfHeader, SealedBlock } from '../../messages.ts'
import { Miner } from '../../miner.ts'
import type { StateNode } from '../state-node.ts'

/**
 * One node of a chain, to which the caller hands blocks and transactions. Every seal counts as valid, so the caller can
 * make any tree of blocks. Unlike in a simulation, a restart empties the arena, as it does in a real process.
 */
export class LoneNode {
  node: StateNode
  readonly warnings: string[] = []
  /** The latest reply to each client. */
  readonly replies = new Map<number, Outcome>()
  readonly #protocol: Protocol
  readonly #records: unknown[] = []
  #blocks = 0

  constructor(protocol: Protocol) {
    this.#protocol = protocol
    this.node = this.#started(protocol)
  }

  restart(protocol = this.#protocol): void {
    this.node = this.#started(protocol)
  }

  submit(transaction: string | Uint8Array, client = 0): Outcome | undefined {
    const bytes = typeof transaction === 'string' ? utf8Bytes(transaction) : transaction
    this.replies.delete(client)
    this.node.propose(
      { kind: 'submit', transaction: bytes, awaits: 'final' },
      { client, sequence: 1 },
    )
    return this.replies.get(client)
  }

  /** A block of node 1, which differs from all others by its timestamp. */
  blockOn(parent: SealedBlock, texts: readonly string[]): SealedBlock {
    this.#blocks += 1
    const content: Content = {
      parent: parent.id,
      height: parent.height + 1,
      maker: 1,
      timeMs: this.#blocks,
      uncles: [],
      transactions: texts.map(utf8Bytes),
    }
    const seal = new Uint8Array(80)
    seal.set(digestOf(content))
    const id = this.node instanceof Miner ? idOfHeader(seal) : toHex(digestOf(content))
    return SealedBlock({ id, ...content, seal })
  }

  /** Returns whether the node has stored the block. */
  deliver(block: SealedBlock): boolean {
    this.node.receive(1, { kind: 'publish', blocks: [block] })
    return this.node.blocks.has(block.id)
  }

  makeBlock(): void {
    const node: StateNode = this.node
    if (node instanceof Miner) node.mined(node.template())
    else node.timeout('sign')
  }

  #started({ node: nodeClass }: Protocol): StateNode {
    const ignore = () => undefined
    const host: Partial<Host<unknown, unknown, string>> = {
      self: 0,
      nodes: [0, 1],
      peers: [1],
      arena: new Map(),
      now: () => 1_000 * this.#records.length,
      persist: (record) => this.#records.push(record),
      reply: ({ client }, outcome) => this.replies.set(client, outcome),
      warn: (_source, message) => this.warnings.push(message),
      sign: (bytes) => bytes,
      verify: () => true,
      verifyWork: () => true,
      send: ignore,
      output: ignore,
      mine: ignore,
      setTimer: ignore,
      cancelTimer: ignore,
    }
    const node = new nodeClass(host as never, parameterValues(nodeClass.schema.parameters) as never)
    for (const record of this.#records) node.apply(record)
    node.start()
    return node as unknown as StateNode
  }
}
