// Clique, from EIP-225 (Szilágyi 2017), without timestamps, transactions and votes on signers. A signer may
// seal one of any ⌊n/2⌋ + 1 consecutive blocks, and the heaviest chain wins. It tolerates crashes of a minority.
//
// Bug: a node keeps its own chain in a tie. The signers can then be split between chains of equal weight, each
// on one that it has signed too recently to extend (go-ethereum issue 18402). With fixed=1, all nodes break ties
// alike, as in EIP-3436.
//
// The bug needs 4 nodes.
import {
  bytes,
  defineProtocol,
  durable,
  type Infer,
  list,
  machine,
  map,
  natural,
  nodeId,
  option,
  struct,
  text,
  toHex,
  union,
} from 'quorate'

const Header = struct({ parent: text, signer: nodeId, seal: bytes })
const Block = struct({ header: Header, height: natural, weight: natural })
const Message = union({ block: { header: Header }, head: { id: text }, fetch: { id: text } })
const Record = union({ stored: { id: text, block: Block }, chosen: { id: text } })
type Header = Infer<typeof Header>
type Block = Infer<typeof Block>

const genesisId = 'genesis'
const genesis: Block = {
  header: { parent: '', signer: 0, seal: new Uint8Array() },
  height: 0,
  weight: 0,
}
const wiggleMicrosPerSigner = 500_000

const utf8 = (words: string) => new TextEncoder().encode(words)

export class Clique extends machine({
  state: {
    blocks: durable(map(text, Block)),
    /** Undefined at genesis. */
    head: durable(option(text)),
    /** Headers that wait for their parent, by id. */
    orphans: map(text, Header),
    /** The ids of the active chain, by height. */
    chain: list(text),
  },
  message: Message,
  record: Record,
  command: union({}),
  timers: ['seal', 'announce'],
  parameters: {
    periodMs: { what: 'block period', unit: 'ms', initial: 1000, minimum: 100, maximum: 60_000 },
    fixed: { what: 'ties are broken alike', unit: 'flag', initial: 0, minimum: 0, maximum: 1 },
  },
}) {
  start() {
    this.chain = [genesisId]
    if (this.head !== undefined) this.adopt(this.head)
    this.scheduleSeal()
    this.host.setTimer('announce', this.periodMicros())
  }

  propose() {}

  timeout(timer: 'seal' | 'announce') {
    if (timer === 'seal') return this.seal()
    this.broadcast({ kind: 'head', id: this.tip() })
    this.host.setTimer('announce', this.periodMicros())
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

  /** A signer that is out of turn waits longer, so that the one in turn usually comes first. */
  scheduleSeal() {
    const { self } = this.host
    if (this.hasSignedRecently(self, this.tip())) return this.host.cancelTimer('seal')
    const wiggleMicros = this.isInTurn(self, this.chain.length)
      ? 0
      : Math.floor(this.host.random() * this.signerLimit() * wiggleMicrosPerSigner)
    this.host.setTimer('seal', this.periodMicros() + wiggleMicros)
  }

  seal() {
    const { self } = this.host
    const id = this.idOf(this.tip(), self)
    const header = { parent: this.tip(), signer: self, seal: this.host.sign(utf8(id)) }
    this.host.output({ kind: 'mined', block: id, height: this.chain.length })
    this.accept(self, header)
    this.broadcast({ kind: 'block', header })
  }

  accept(from: number, header: Header) {
    const { parent, signer, seal } = header
    const id = this.idOf(parent, signer)
    if (this.has(id) || !this.host.verify(signer, utf8(id), seal)) return
    if (!this.has(parent)) {
      this.orphans.set(id, header)
      return this.host.send(from, { kind: 'fetch', id: parent })
    }
    this.orphans.delete(id)
    if (this.hasSignedRecently(signer, parent)) return
    const height = this.block(parent).height + 1
    const weight = this.block(parent).weight + (this.isInTurn(signer, height) ? 2 : 1)
    this.record({ kind: 'stored', id, block: { header, height, weight } })
    if (this.isPreferred(id)) {
      this.record({ kind: 'chosen', id })
      this.adopt(id)
      this.scheduleSeal()
    }
    const children = [...this.orphans.values()].filter((orphan) => orphan.parent === id)
    for (const child of children.sort((a, b) => a.signer - b.signer)) this.accept(from, child)
  }

  isPreferred(id: string) {
    const [block, tip] = [this.block(id), this.block(this.tip())]
    if (block.weight !== tip.weight) return block.weight > tip.weight
    if (!this.parameters.fixed) return false
    return block.height === tip.height ? id < this.tip() : block.height < tip.height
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
  }

  hasSignedRecently(signer: number, parent: string) {
    let block = this.block(parent)
    for (let age = 1; age < this.signerLimit() && block.height > 0; age += 1) {
      if (block.header.signer === signer) return true
      block = this.block(block.header.parent)
    }
    return false
  }

  isInTurn(signer: number, height: number) {
    return height % this.host.nodes.length === signer
  }

  signerLimit() {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  periodMicros() {
    return this.parameters.periodMs * 1000
  }

  idOf(parent: string, signer: number) {
    return toHex(this.host.hash(utf8(`${parent} ${signer}`))).slice(0, 16)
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
  name: 'clique',
  family: 'crash',
  shape: 'chain',
  node: Clique,
  defaultNodes: 4,
  blockIntervalMicros: ({ periodMs }) => (periodMs as number) * 1000,
  chainOf: (node) => node.chain,
})
