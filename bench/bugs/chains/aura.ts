// Aura, Parity's Authority Round, without transactions. Authorities take turns to seal one block per slot, and the
// longest chain wins. A block is final once a majority has sealed it or a descendant. It claims to tolerate a
// Byzantine minority.
//
// Bug: sealing on one branch does not bind an authority, so two branches can each get a majority. A cloned authority
// does it on both sides of a partition (Ekparinya, Gramoli and Jourjon 2020), and late messages alone suffice. There
// is no fixed=1: the remedy is a separate finality protocol, such as GRANDPA.
//
// The bug needs 3 nodes.
import {
  bytes,
  defineProtocol,
  durable,
  type Infer,
  list,
  machine,
  map,
  microsUntilSlot,
  natural,
  option,
  slotAt,
  struct,
  text,
  toHex,
  union,
} from 'quorate'

const Header = struct({ parent: text, slot: natural, seal: bytes })
const Block = struct({ header: Header, height: natural })
const Message = union({ block: { header: Header }, head: { id: text }, fetch: { id: text } })
const Record = union({ stored: { id: text, block: Block }, chosen: { id: text } })
type Header = Infer<typeof Header>
type Block = Infer<typeof Block>

const genesisId = 'genesis'
const genesis: Block = { header: { parent: '', slot: 0, seal: new Uint8Array() }, height: 0 }
const slotMicros = 1_000_000

const utf8 = (words: string) => new TextEncoder().encode(words)

export class Aura extends machine({
  state: {
    blocks: durable(map(text, Block)),
    /** Undefined at genesis. */
    head: durable(option(text)),
    /** Headers that wait for their parent, by id. */
    orphans: map(text, Header),
    /** The ids of the active chain, by height. */
    chain: list(text),
    finalHeight: natural,
  },
  message: Message,
  record: Record,
  command: union({}),
  timers: ['slot'],
  parameters: {},
}) {
  start() {
    this.chain = [genesisId]
    if (this.head !== undefined) this.adopt(this.head)
    this.awaitNextSlot()
  }

  propose() {}

  timeout() {
    const slot = slotAt(this.host, slotMicros)
    const isPrimary = this.primaryOf(slot) === this.host.self
    if (isPrimary && slot > this.block(this.tip()).header.slot) this.seal(slot)
    else if (this.head !== undefined) this.broadcast({ kind: 'head', id: this.head })
    this.awaitNextSlot()
  }

  receive(from: number, message: Infer<typeof Message>) {
    switch (message.kind) {
      case 'block':
        return this.accept(from, message.header)
      case 'head':
        if (!this.has(message.id)) this.host.send(from, { kind: 'fetch', id: message.id })
        return
      case 'fetch': {
        const block = this.blocks.get(message.id)
        if (block) this.host.send(from, { kind: 'block', header: block.header })
      }
    }
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'stored') this.blocks.set(record.id, record.block)
    else this.head = record.id
  }

  awaitNextSlot() {
    const next = slotAt(this.host, slotMicros) + 1
    this.host.setTimer('slot', microsUntilSlot(this.host, next, slotMicros))
  }

  seal(slot: number) {
    const id = this.idOf(this.tip(), slot)
    const header = { parent: this.tip(), slot, seal: this.host.sign(utf8(id)) }
    this.host.output({ kind: 'mined', block: id, height: this.chain.length })
    this.accept(this.host.self, header)
    this.broadcast({ kind: 'block', header })
  }

  accept(from: number, header: Header) {
    const { parent, slot, seal } = header
    const id = this.idOf(parent, slot)
    if (this.has(id) || slot > slotAt(this.host, slotMicros)) return
    if (!this.host.verify(this.primaryOf(slot), utf8(id), seal)) return
    if (!this.has(parent)) {
      this.orphans.set(id, header)
      return this.host.send(from, { kind: 'fetch', id: parent })
    }
    this.orphans.delete(id)
    if (slot <= this.block(parent).header.slot) return
    const height = this.block(parent).height + 1
    this.record({ kind: 'stored', id, block: { header, height } })
    if (this.isPreferred(id)) {
      this.record({ kind: 'chosen', id })
      this.adopt(id)
    }
    const children = [...this.orphans.values()].filter((orphan) => orphan.parent === id)
    for (const child of children.sort((a, b) => a.slot - b.slot)) this.accept(from, child)
  }

  /** Of two chains of one length, the one that has skipped fewer slots wins. */
  isPreferred(id: string) {
    const [block, tip] = [this.block(id), this.block(this.tip())]
    if (block.height !== tip.height) return block.height > tip.height
    return block.header.slot < tip.header.slot
  }

  adopt(tip: string) {
    const connected: string[] = []
    let fork = tip
    for (; this.chain[this.block(fork).height] !== fork; fork = this.block(fork).header.parent)
      connected.unshift(fork)
    const disconnected = this.chain.splice(this.block(fork).height + 1).length
    this.chain = this.chain.concat(connected)
    const { height } = this.block(tip)
    this.host.output({ kind: 'adopted', tip, height, disconnected, connected })
    this.finalise()
  }

  finalise() {
    const sealers = new Set<number>()
    for (let height = this.chain.length - 1; height > this.finalHeight; height -= 1) {
      const block = this.chain[height] as string
      sealers.add(this.primaryOf(this.block(block).header.slot))
      if (2 * sealers.size <= this.host.nodes.length) continue
      this.finalHeight = height
      this.host.output({ kind: 'finalised', block, height })
    }
  }

  primaryOf(slot: number) {
    return slot % this.host.nodes.length
  }

  idOf(parent: string, slot: number) {
    return toHex(this.host.hash(utf8(`${parent} ${slot}`))).slice(0, 16)
  }

  tip() {
    return this.head ?? genesisId
  }

  has(id: string) {
    return id === genesisId || this.blocks.has(id)
  }

  block(id: string) {
    return this.blocks.get(id) ?? genesis
  }
}

export default defineProtocol({
  name: 'aura',
  family: 'byzantine',
  shape: 'chain',
  node: Aura,
  resilience: { bound: 'n > 2f', maximumFaulty: (nodes) => Math.floor((nodes - 1) / 2) },
  clocks: { largestJumpMicros: 0, largestDriftPpm: 0 },
  blockIntervalMicros: () => slotMicros,
  chainOf: (node) => node.chain,
})
