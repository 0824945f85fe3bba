import { utf8Bytes } from '@quorate/primitives/utf8'
import {
  bytes,
  type Infer,
  list,
  machine,
  microsUntilSlot,
  natural,
  oneOf,
  type RequestId,
  requestId,
  slotAt,
  struct,
  text,
  union,
} from '@quorate/protocol-api'

const Block = struct({ id: text, time: natural, transactions: list(natural) })
const Message = union({ chain: { blocks: list(Block) } })
const Command = union({ submit: { transaction: bytes, awaits: oneOf('included', 'final') } })
type Block = Infer<typeof Block>

export const slotMicros = 1_000_000

/**
 * The longest chain wins, and a block is final at a given depth. Timestamps must increase and must not be in the
 * future. A subclass makes the blocks. A transaction is known by its first byte.
 */
abstract class LongestChain extends machine({
  state: {
    blocks: list(Block),
    finalHeight: natural,
    clients: list(struct({ request: requestId, transaction: natural, depth: natural })),
  },
  message: Message,
  record: union({}),
  command: Command,
  timers: ['slot'],
  parameters: {
    depth: { what: '', unit: 'blocks', initial: 2, minimum: 1, maximum: 1000, valuesToTry: [] },
  },
}) {
  apply(): void {}

  propose({ transaction, awaits }: Infer<typeof Command>, request: RequestId): void {
    const depth = awaits === 'final' ? this.parameters.depth : 1
    this.clients.push({ request, transaction: transaction[0] as number, depth })
  }

  receive(_from: number, { blocks }: Infer<typeof Message>): void {
    const isValid = blocks.every(
      ({ time }, i) => time > (blocks[i - 1]?.time ?? 0) && time <= this.host.now(),
    )
    if (isValid && this.prefers(blocks)) this.adopt(blocks)
  }

  prefers(blocks: readonly Block[]): boolean {
    return blocks.length > this.blocks.length
  }

  extend(): void {
    const id = `${this.blocks.at(-1)?.id ?? ''}${this.host.self}`
    const transactions = this.clients.map(({ transaction }) => transaction)
    const blocks = [...this.blocks, { id, time: this.host.now(), transactions }]
    this.receive(this.host.self, { kind: 'chain', blocks })
    this.broadcast({ kind: 'chain', blocks })
  }

  adopt(blocks: readonly Block[]): void {
    const ids = blocks.map(({ id }) => id)
    const connected = ids.filter((id, i) => id !== this.blocks[i]?.id)
    if (connected.length === 0) return
    const height = ids.length
    const disconnected = this.blocks.length - height + connected.length
    this.blocks = [...blocks]
    this.host.output({
      kind: 'adopted',
      tip: ids.at(-1) as string,
      height,
      disconnected,
      connected,
    })
    if (height - this.parameters.depth >= this.finalHeight) {
      this.finalHeight = height - this.parameters.depth + 1
      const block = ids[this.finalHeight - 1] as string
      this.host.output({ kind: 'finalised', block, height: this.finalHeight })
    }
    this.clients = this.clients.filter(({ request, transaction, depth }) => {
      const at = this.indexOf(transaction)
      if (at < 0 || height - at < depth) return true
      this.host.reply(request, { kind: 'done', result: utf8Bytes(ids[at] as string) })
      return false
    })
  }

  indexOf(transaction: number): number {
    return this.blocks.findIndex(({ transactions }) => transactions.includes(transaction))
  }
}

export class MinedChain extends LongestChain {
  start(): void {
    this.host.mine(1)
  }

  timeout(): void {}

  override template(): Uint8Array {
    return new Uint8Array(80)
  }

  override mined(): void {
    this.extend()
  }
}

export class SlotChain extends LongestChain {
  start(): void {
    const next = slotAt(this.host, slotMicros) + 1
    this.host.setTimer('slot', microsUntilSlot(this.host, next, slotMicros))
  }

  timeout(): void {
    if (this.leads(slotAt(this.host, slotMicros))) this.extend()
    this.start()
  }

  leads(slot: number): boolean {
    return slot % this.host.nodes.length === this.host.self
  }
}
