import { toHex } from '@quorate/primitives/hex'
import { sha256 } from '@quorate/primitives/sha256'
import type {
  AnyNode,
  Host,
  NodeId,
  Outcome,
  Output,
  Reply,
  RequestId,
} from '@quorate/protocol-api'
import { encode } from '@quorate/protocol-api'
import { CommandList } from '../world/command-list.ts'
import type { Envelope, NaiveNode, NaiveOptions } from './naive-world.ts'

/** The host of one node in one step, which changes the node in place and collects what it sends. */
export class NaiveHost implements Host<unknown, unknown, string> {
  readonly self: NodeId
  readonly nodes: readonly NodeId[]
  readonly peers: readonly NodeId[]
  readonly roles: readonly string[] | undefined
  readonly machine = new CommandList()
  readonly application = this.machine
  readonly arena = new Map<string, unknown>()
  readonly node: NaiveNode
  readonly sent: Envelope[] = []
  readonly outputs: Output[] = []
  readonly replies: Reply[] = []
  drewTooMuch = false
  readonly #options: NaiveOptions
  readonly #script: readonly number[]
  readonly #minted: Set<string>
  #drawn = 0

  constructor(
    options: NaiveOptions,
    self: NodeId,
    node: NaiveNode,
    script: readonly number[],
    minted: Set<string>,
  ) {
    this.self = self
    this.nodes = Array.from({ length: options.nodes }, (_, id) => id)
    this.peers = this.nodes.filter((id) => id !== self)
    this.roles = options.roles?.map(({ name }) => name)
    this.node = node
    this.#options = options
    this.#script = script
    this.#minted = minted
  }

  now(): number {
    return this.node.clock
  }

  /** If the scripted draws run out, the step is aborted and rerun once for each possible next draw. */
  random(): number {
    const draw = this.#script[this.#drawn]
    this.#drawn += 1
    if (draw !== undefined) return draw
    this.drewTooMuch = true
    throw new Error('drew too much')
  }

  send(to: NodeId, message: unknown): void {
    this.#leave(this.#envelope(to, message))
  }

  sendEagerly(to: NodeId, message: unknown): void {
    this.sent.push(this.#envelope(to, message))
  }

  setTimer(timer: string, delay: number): void {
    const { clock = 'still' } = this.#options
    this.node.deadlines[timer] = clock === 'still' ? 0 : this.node.clock + delay
  }

  cancelTimer(timer: string): void {
    delete this.node.deadlines[timer]
  }

  persist(record: unknown): number {
    this.node.unsynced.push(encode(this.#options.nodeClass.schema.record, record as never))
    this.node.position += 1
    return this.node.position
  }

  /** Makes one record durable, or all of them. */
  sync(live: AnyNode, all = false): void {
    const { node } = this
    const count = all ? node.unsynced.length : 1
    node.durable.push(...node.unsynced.splice(0, count))
    for (const waiting of node.waiting) waiting.behind -= count
    for (const { behind, item } of node.waiting) if (behind <= 0) this.#release(item)
    node.waiting = node.waiting.filter(({ behind }) => behind > 0)
    live.durable(node.position - node.unsynced.length)
    if (this.#options.positions === 'renewed' && node.unsynced.length === 0) node.position = 0
  }

  sign(): Uint8Array {
    throw new Error('nothing is signed here')
  }

  verify(): boolean {
    throw new Error('nothing is signed here')
  }

  hash(bytes: Uint8Array): Uint8Array {
    return sha256(bytes)
  }

  mine(nBits: number): void {
    this.node.mining = nBits
  }

  stopMining(): void {
    this.node.mining = -1
  }

  mint(template: Uint8Array): Uint8Array {
    this.#minted.add(toHex(sha256(sha256(template)).reverse()))
    return template.slice()
  }

  verifyWork(id: string): boolean {
    return this.#minted.has(id)
  }

  output(output: Output): void {
    this.outputs.push(output)
  }

  reply(request: RequestId, outcome: Outcome): void {
    this.#leave({ request, outcome })
  }

  replyEagerly(request: RequestId, outcome: Outcome): void {
    this.replies.push({ request, outcome })
  }

  #envelope(to: NodeId, message: unknown): Envelope {
    const type = this.#options.nodeClass.schema.message
    return { from: this.self, to, message: toHex(encode(type, message as never)) }
  }

  #leave(item: Envelope | Reply): void {
    const behind = this.node.unsynced.length
    if (behind > 0) this.node.waiting.push({ behind, item })
    else this.#release(item)
  }

  #release(item: Envelope | Reply): void {
    if ('request' in item) this.replies.push(item)
    else this.sent.push(item)
  }
}
