// The heaviest chain of "Bitcoin: A Peer-to-Peer Electronic Cash System" (Nakamoto 2008), with a constant
// difficulty, so that it is also the longest. Transactions are opaque. A block is final once it has enough
// confirmations, which is safe with high probability while messages are fast and most miners are honest.
//
// It has no known bug.
import {
  bytes,
  defineProtocol,
  durable,
  equalBytes,
  type Infer,
  list,
  machine,
  map,
  natural,
  oneOf,
  option,
  type RequestId,
  requestId,
  set,
  struct,
  text,
  toHex,
  union,
} from 'quorate'

const Body = struct({ parent: text, miner: natural, transactions: list(text) })
const Block = struct({ header: bytes, body: Body })
const Awaits = oneOf('included', 'final')
const Message = union({
  block: { block: Block },
  head: { id: text },
  fetch: { id: text },
  transaction: { transaction: text },
})
const Record = union({ stored: { id: text, block: Block, height: natural }, chosen: { id: text } })
const Command = union({ submit: { transaction: bytes, awaits: Awaits } })
type Body = Infer<typeof Body>
type Block = Infer<typeof Block>

const genesisId = 'genesis'
const headerBytes = 80
/** The target in Bitcoin's compact form, and the work that it takes on average. */
const nBits = 0x1f00ffff
const hashesPerBlock = 65_537

const utf8 = (words: string) => new TextEncoder().encode(words)

export class ProofOfWork extends machine({
  state: {
    blocks: durable(map(text, struct({ block: Block, height: natural }))),
    /** Undefined at genesis. */
    head: durable(option(text)),
    /** Blocks that wait for their parent, by id. */
    orphans: map(text, Block),
    /** The ids of the active chain, by height. */
    chain: list(text),
    finalHeight: natural,
    mempool: set(text),
    /** The height of each transaction on the active chain. */
    included: map(text, natural),
    clients: list(struct({ request: requestId, transaction: text, awaits: Awaits })),
    /** The body of the latest template. */
    candidate: option(Body),
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['announce'],
  parameters: {
    confirmations: {
      what: 'confirmations of a final block',
      unit: 'blocks',
      initial: 6,
      minimum: 1,
      maximum: 100,
      valuesToTry: [],
    },
    intervalMs: {
      what: 'mean time between blocks',
      unit: 'ms',
      initial: 10_000,
      minimum: 1000,
      maximum: 600_000,
    },
  },
}) {
  start() {
    this.chain = [genesisId]
    if (this.head !== undefined) this.adopt(this.head)
    this.host.mine(nBits)
    this.timeout()
  }

  propose({ transaction, awaits }: Infer<typeof Command>, request: RequestId) {
    this.clients.push({ request, transaction: toHex(transaction), awaits })
    this.admit(toHex(transaction))
    this.answerClients()
  }

  /** Repairs the loss of a block. */
  timeout() {
    if (this.head !== undefined) this.broadcast({ kind: 'head', id: this.head })
    this.host.setTimer('announce', this.parameters.intervalMs * 250)
  }

  receive(from: number, message: Infer<typeof Message>) {
    switch (message.kind) {
      case 'block':
        return this.accept(from, message.block)
      case 'transaction':
        return this.admit(message.transaction)
      case 'head':
        if (!this.has(message.id)) this.host.send(from, { kind: 'fetch', id: message.id })
        return
      case 'fetch': {
        const stored = this.blocks.get(message.id)
        if (stored) this.host.send(from, { kind: 'block', block: stored.block })
      }
    }
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'chosen') this.head = record.id
    else this.blocks.set(record.id, { block: record.block, height: record.height })
  }

  override template() {
    const transactions = [...this.mempool].sort()
    this.candidate = { parent: this.head ?? genesisId, miner: this.host.self, transactions }
    const header = new Uint8Array(headerBytes)
    header.set(this.digestOf(this.candidate))
    return header
  }

  override mined(header: Uint8Array) {
    const block = { header, body: this.candidate as Body }
    const height = this.heightOf(block.body.parent) + 1
    this.candidate = undefined
    this.host.output({ kind: 'mined', block: this.idOf(header), height })
    this.accept(this.host.self, block)
    this.broadcast({ kind: 'block', block })
  }

  admit(transaction: string) {
    if (this.included.has(transaction) || this.mempool.has(transaction)) return
    this.mempool.add(transaction)
    this.broadcast({ kind: 'transaction', transaction })
  }

  accept(from: number, block: Block) {
    const id = this.idOf(block.header)
    const { parent } = block.body
    if (this.has(id) || !this.hasValidProof(id, block)) return
    if (!this.has(parent)) {
      this.orphans.set(id, block)
      return this.host.send(from, { kind: 'fetch', id: parent })
    }
    this.orphans.delete(id)
    const height = this.heightOf(parent) + 1
    this.record({ kind: 'stored', id, block, height })
    if (height >= this.chain.length) {
      this.record({ kind: 'chosen', id })
      this.adopt(id)
      this.host.mine(nBits)
    }
    for (const orphanId of [...this.orphans.keys()].sort()) {
      const orphan = this.orphans.get(orphanId)
      if (orphan?.body.parent === id) this.accept(from, orphan)
    }
  }

  hasValidProof(id: string, { header, body }: Block) {
    const digest = this.digestOf(body)
    return equalBytes(header.slice(0, digest.length), digest) && this.host.verifyWork(id, nBits)
  }

  adopt(tip: string) {
    const connected: string[] = []
    let fork = tip
    for (; this.chain[this.heightOf(fork)] !== fork; fork = this.bodyOf(fork).parent)
      connected.unshift(fork)
    const undone = this.chain.splice(this.heightOf(fork) + 1)
    for (const id of undone) this.disconnect(id)
    for (const id of connected) this.connect(id)
    const height = this.heightOf(tip)
    this.host.output({ kind: 'adopted', tip, height, disconnected: undone.length, connected })
    this.finalise(height - this.parameters.confirmations + 1)
    this.answerClients()
  }

  disconnect(id: string) {
    for (const transaction of this.bodyOf(id).transactions) {
      this.included.delete(transaction)
      this.mempool.add(transaction)
    }
  }

  connect(id: string) {
    for (const transaction of this.bodyOf(id).transactions) {
      this.included.set(transaction, this.chain.length)
      this.mempool.delete(transaction)
    }
    this.chain.push(id)
  }

  finalise(height: number) {
    if (height <= this.finalHeight) return
    this.finalHeight = height
    this.host.output({ kind: 'finalised', block: this.chain[height] as string, height })
  }

  answerClients() {
    this.clients = this.clients.filter(({ request, transaction, awaits }) => {
      const height = this.included.get(transaction)
      if (height === undefined || (awaits === 'final' && height > this.finalHeight)) return true
      this.host.reply(request, { kind: 'done', result: utf8(this.chain[height] as string) })
      return false
    })
  }

  digestOf({ parent, miner, transactions }: Body) {
    return this.host.hash(utf8(JSON.stringify([parent, miner, transactions])))
  }

  /** The host verifies work on Bitcoin's form of an id. */
  idOf(header: Uint8Array) {
    return toHex(this.host.hash(this.host.hash(header)).toReversed())
  }

  has(id: string) {
    return id === genesisId || this.blocks.has(id)
  }

  heightOf(id: string) {
    return this.blocks.get(id)?.height ?? 0
  }

  bodyOf(id: string) {
    return this.blocks.get(id)?.block.body as Body
  }
}

export default defineProtocol({
  name: 'proof-of-work',
  family: 'proof-of-work',
  shape: 'chain',
  node: ProofOfWork,
  requests: { submit: (transaction, awaits) => ({ kind: 'submit', transaction, awaits }) },
  blockIntervalMicros: ({ intervalMs }) => (intervalMs as number) * 1000,
  expectedHashes: () => hashesPerBlock,
  initialHashesPerSecond: ({ intervalMs }) => (hashesPerBlock * 1000) / (intervalMs as number),
  chainOf: (node) => node.chain,
  hasTransaction: (node, block, transaction) =>
    node.blocks.get(block)?.block.body.transactions.includes(toHex(transaction)) ?? false,
})
