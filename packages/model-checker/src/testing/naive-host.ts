import { toHex } from '@quorate/primitives/hex'
import { sha256 } from '@quorate/primitives/sha256'
import type { AnyNode, AnyNodeClass, Host, NodeId, Outcome, RequestId } from '@quorate/protocol-api'
import { encode } from '@quorate/protocol-api'
import { CommandList } from '../world/command-list.ts'
import { type Envelope, type NaiveNode, type NaiveWorld, text } from './naive-world.ts'

/** The exploration options that a host needs. */
interface HostOptions {
  readonly nodeClass: AnyNodeClass
  readonly positions: 'renewed' | 'counted'
  readonly roles?: readonly { readonly name: string }[]
}

/** The host of one node in one step, writing straight into the world. */
export class NaiveHost implements Host<unknown, unknown, string> {
  readonly self: NodeId
  readonly nodes: readonly NodeId[]
  readonly peers: readonly NodeId[]
  readonly roles: readonly string[] | undefined
  readonly machine = new CommandList()
  readonly application = this.machine
  readonly arena = new Map<string, unknown>()
  readonly node: NaiveNode
  drewTooMuch = false
  readonly #options: HostOptions
  readonly #world: NaiveWorld
  readonly #script: readonly number[]
  readonly #minted: Set<string>
  #drawn = 0

  constructor(
    options: HostOptions,
    world: NaiveWorld,
    self: NodeId,
    script: readonly number[],
    minted: Set<string>,
  ) {
    this.self = self
    this.nodes = world.nodes.map((_, node) => node)
    this.peers = this.nodes.filter((node) => node !== self)
    this.roles = options.roles?.map(({ name }) => name)
    this.node = world.nodes[self] as NaiveNode
    this.#options = options
    this.#world = world
    this.#script = script
    this.#minted = minted
  }

  now(): number {
    return 0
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
    this.#world.envelopes.push(this.#envelope(to, message))
  }

  setTimer(timer: string): void {
    if (!this.node.timers.includes(timer)) this.node.timers.push(timer)
  }

  cancelTimer(timer: string): void {
    this.node.timers = this.node.timers.filter((armed) => armed !== timer)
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
    for (const { behind, envelope } of node.waiting) {
      if (behind <= 0 && typeof envelope !== 'string') this.#world.envelopes.push(envelope)
    }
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

  output(): void {}

  reply(request: RequestId, outcome: Outcome): void {
    this.#leave(text({ request, outcome }))
  }

  replyEagerly(): void {}

  #envelope(to: NodeId, message: unknown): Envelope {
    const type = this.#options.nodeClass.schema.message
    return { from: this.self, to, message: encode(type, message as never) }
  }

  #leave(envelope: Envelope | string): void {
    const behind = this.node.unsynced.length
    if (behind > 0) this.node.waiting.push({ behind, envelope })
    else if (typeof envelope !== 'string') this.#world.envelopes.push(envelope)
  }
}
