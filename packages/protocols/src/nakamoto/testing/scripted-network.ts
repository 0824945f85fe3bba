import type { Block } from '@quorate/bitcoin-rules/block'
import { BlockHeader } from '@quorate/bitcoin-rules/header'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { toHex } from '@quorate/primitives/hex'
import { Random } from '@quorate/primitives/random'
import { doubleSha256 } from '@quorate/primitives/sha256'
import {
  type Micros,
  type NodeId,
  type Outcome,
  type Output,
  parameterValues,
  type RequestId,
} from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import { ScriptedHost } from '@quorate/simulator/simulation/scripted/scripted-host'
import {
  type MessageInFlight,
  ScriptedNodes,
} from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { type NakamotoCommand, NakamotoMessage, type NakamotoRecord } from '../nakamoto.messages.ts'
import { type NakamotoParameters, nakamotoParameters } from '../nakamoto.parameters.ts'
import { Nakamoto } from '../nakamoto.ts'

export type Envelope = MessageInFlight<NakamotoMessage>
type TimerName = 'request' | 'resync' | 'refresh'

export interface NetworkOptions {
  readonly nodes: number
  readonly seed?: number
  readonly parameters?: { readonly [name: string]: number }
  /** The class of each node. */
  readonly classOf?: (node: NodeId) => typeof Nakamoto
  /** Which nodes are linked (default: all). */
  readonly linked?: (left: NodeId, right: NodeId) => boolean
  /** One shared arena, as in a simulation; one per node, as in a cluster; or none that persists. */
  readonly arenas?: 'shared' | 'own' | 'forgetful'
  /** Compare the durable fields with a replay of the records after every step (default: true). */
  readonly verifyFold?: boolean
  /** Send every message through its codec. */
  readonly encoded?: boolean
}

class MinerHost extends ScriptedHost<Nakamoto, NakamotoMessage, NakamotoRecord, TimerName> {
  /** While true nothing reaches the disk. */
  diskStuck = false
  /** The difficulty that the node mines at; undefined if it is not mining. */
  difficulty: number | undefined = undefined
  /** How far this node's clock is from the network's. */
  clockOffset: Micros = 0
  /** The difficulty of each header that has a valid nonce. All hosts share it. */
  worked = new Map<Identifier, number>()
  /** A second instance, which only replays the records, and must have the same durable fields. */
  shadow: Nakamoto | undefined = undefined

  override now(): Micros {
    return super.now() + this.clockOffset
  }

  override mine(nBits: number): void {
    this.difficulty = nBits
  }

  override stopMining(): void {
    this.difficulty = undefined
  }

  override verifyWork(id: string, nBits: number): boolean {
    return this.worked.get(id) === nBits
  }
}

/**
 * A network of Nakamoto nodes that a test drives by hand: it decides which message arrives, who mines a
 * block and when time passes. After every step the durable fields are compared with a replay of the
 * records.
 */
export class ScriptedNetwork extends ScriptedNodes<
  Nakamoto,
  NakamotoMessage,
  NakamotoRecord,
  TimerName,
  MinerHost
> {
  /** The nodes' outputs, with the number of records that each node had by then. */
  override readonly outputs: { node: NodeId; output: Output; records: number }[] = []
  readonly signatures: IdealSignatures
  /** Filters each message. Return `undefined` to drop it. */
  pass: (envelope: Envelope) => Envelope | undefined = (envelope) => envelope
  private readonly generator: Random
  private readonly worked = new Map<Identifier, number>()
  private readonly options: NetworkOptions
  private readonly parameters: NakamotoParameters
  private nonce = 0
  private sequence = 0

  constructor(options: NetworkOptions) {
    const { nodes, linked = () => true } = options
    super({
      nodes,
      messages: NakamotoMessage,
      autoSync: true,
      createHost: (environment, self) => new MinerHost(environment, self),
    })
    this.options = options
    this.parameters = parameterValues(nakamotoParameters, options.parameters)
    this.generator = new Random(options.seed ?? 1)
    this.signatures = new IdealSignatures(this.generator.split('signatures'))
    for (const host of this.hosts) {
      host.peers = host.peers.filter((peer) => linked(host.self, peer))
      host.worked = this.worked
      if (options.arenas === 'shared') host.arena = this.host(0).arena
    }
    for (const id of this.nodes) this.start(id)
  }

  protected override create(host: MinerHost): Nakamoto {
    const nodeClass = this.options.classOf?.(host.self) ?? Nakamoto
    host.shadow = new nodeClass(host, this.parameters)
    for (const record of host.records) host.shadow.apply(record)
    return new nodeClass(host, this.parameters)
  }

  // Callbacks from the hosts.

  random(): number {
    return this.generator.next()
  }

  recorded(node: NodeId, record: NakamotoRecord): void {
    this.host(node).shadow?.apply(record)
  }

  override output(node: NodeId, output: Output): void {
    this.outputs.push({ node, output, records: this.host(node).records.length })
  }

  override sent(from: NodeId, to: NodeId, message: NakamotoMessage): void {
    if (!this.host(from).peers.includes(to)) throw new Error(`node ${from} has no link to ${to}`)
    if (this.options.encoded) super.sent(from, to, message)
    else this.inFlight.push({ from, to, message })
  }

  // Steps.

  /** Starts a node from the records on its disk. */
  start(id: NodeId): void {
    this.boot(id)
  }

  override crash(id: NodeId): void {
    super.crash(id)
    this.host(id).stopMining()
    this.drop(({ to }) => to === id)
  }

  override step(id: NodeId, act: (node: Nakamoto) => void): void {
    const { arena, shadow } = this.host(id)
    if (this.options.arenas === 'forgetful') arena.clear()
    super.step(id, (node) => {
      act(node)
      const { durable } = Nakamoto.state
      const [left, right] = [node as never, shadow as never]
      if (this.options.verifyFold === false || durable.equal(left, right)) return
      throw new Error(
        `node ${id} changed ${durable.differing(left, right).join(', ')} without a record`,
      )
    })
  }

  override sync(id: NodeId): void {
    if (!this.host(id).diskStuck) super.sync(id)
  }

  override deliverAt(index: number): Envelope {
    const [sent] = this.inFlight.splice(index, 1) as [Envelope]
    const passed = this.pass(sent)
    if (passed !== undefined) this.hand(passed)
    return sent
  }

  /** Advances time. Timers fire in order, and the messages that they send arrive at once. */
  advance(micros: Micros): void {
    const end = this.now + micros
    for (let next = this.nextTimer(end); next; next = this.nextTimer(end)) {
      this.now = next.at
      this.timeout(next.node, next.timer)
      this.deliverAll()
    }
    this.now = end
  }

  /** Sends a client request to a node, and returns the reply if it is immediate. */
  ask(id: NodeId, command: NakamotoCommand, request = this.newRequest()): Outcome | undefined {
    this.step(id, (node) => node.propose(command, request))
    return this.answer(request)
  }

  newRequest(): RequestId {
    this.sequence += 1
    return { client: 0, sequence: this.sequence }
  }

  /** Returns the latest reply to a request. */
  answer({ client, sequence }: RequestId): Outcome | undefined {
    return this.replies.findLast(
      ({ request }) => request.client === client && request.sequence === sequence,
    )?.outcome
  }

  // Mining.

  /** Lets a node find the block that it is mining, and announce it. Returns the block's id. */
  mine(id: NodeId): Identifier {
    const host = this.host(id)
    if (host.difficulty === undefined) throw new Error(`node ${id} does not mine`)
    this.step(id, (node) => {
      const header = this.workOn(node.template(), host.difficulty as number)
      node.mined(header)
    })
    return this.node(id).tip.id
  }

  /** Mines consecutive blocks, one target spacing apart. Each reaches all nodes before the next is mined. */
  mineChain(id: NodeId, blocks: number): void {
    for (let i = 0; i < blocks; i += 1) {
      this.now += 10_000_000
      this.mine(id)
      this.deliverAll()
    }
  }

  private workOn(template: Uint8Array, bits: number): Uint8Array {
    const header = template.slice()
    this.nonce += 1
    new DataView(header.buffer).setUint32(76, this.nonce, true)
    this.worked.set(toHex(doubleSha256(header).reverse()), bits)
    return header
  }

  /** Finds a valid nonce for a forged header. */
  work(header: BlockHeader): BlockHeader {
    this.nonce += 1
    const worked = new BlockHeader({ ...fieldsOf(header), nonce: this.nonce })
    this.worked.set(worked.id, worked.bits)
    return worked
  }

  // Inspection.

  /** Returns the distinct tip ids of all running nodes. */
  tips(): Identifier[] {
    return [...new Set(Array.from(this.living.values(), (node) => node.tip.id))]
  }

  block(id: Identifier): Block {
    for (const node of this.living.values()) {
      const block = node.blockOf(id)
      if (block !== undefined) return block
    }
    throw new Error(`nobody has block ${id}`)
  }
}

function fieldsOf({ version, previous, merkleRoot, time, bits, nonce }: BlockHeader) {
  return { version, previous, merkleRoot, time, bits, nonce }
}
