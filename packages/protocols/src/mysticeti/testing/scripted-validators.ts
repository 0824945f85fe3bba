import {
  clientSigner,
  decode,
  encode,
  type NodeId,
  parameterValues,
  Random,
  signedRequest,
  text,
} from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import { ScriptedNodes } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { Request } from '@quorate/state-machines/signed-request'
import { referenceTo } from '../dag.ts'
import {
  type Block,
  type BlockContent,
  MysticetiMessage,
  type MysticetiRecord,
} from '../mysticeti.messages.ts'
import { mysticetiParameters } from '../mysticeti.parameters.ts'
import { Mysticeti } from '../mysticeti.ts'

/** Four nodes, driven by a script that can also sign blocks in the name of any of them. */
export class ScriptedValidators extends ScriptedNodes<
  Mysticeti,
  MysticetiMessage,
  MysticetiRecord,
  'leader' | 'fetch'
> {
  readonly signatures = new IdealSignatures(new Random(1))
  private readonly parameters: Mysticeti['parameters']
  private clients = 0

  constructor(parameters: Partial<Mysticeti['parameters']> = {}) {
    super({ nodes: 4, messages: MysticetiMessage, autoSync: true })
    this.parameters = parameterValues(mysticetiParameters, parameters)
    for (const id of this.nodes) this.start(id)
    this.deliverAll()
  }

  protected override create(host: Mysticeti['host']): Mysticeti {
    return new Mysticeti(host, this.parameters)
  }

  start(id: NodeId): void {
    this.boot(id)
  }

  /** The lines that a node has executed. */
  journal(id: NodeId): string {
    return decode(text, this.host(id).application.query(new Uint8Array(0)))
  }

  /** The first request of a new client, which writes a line. */
  request(line: string): Request {
    this.clients += 1
    const unsigned = { client: this.clients, sequence: 1, body: encode(text, line) }
    const statement = signedRequest(unsigned, unsigned.body)
    const signature = this.signatures.sign(clientSigner(unsigned.client), statement)
    return Request({ ...unsigned, signature })
  }

  submit(id: NodeId, request: Request): void {
    this.step(id, (node) => node.propose({ kind: 'execute', ...request }, request))
  }

  /** Writes a line through one node. Leader timers fire whenever no message is left. */
  write(id: NodeId, line: string): void {
    this.submit(id, this.request(line))
    this.run()
  }

  run(): void {
    for (;;) {
      this.deliverAll()
      const waiting = this.hosts.find(({ timers }) => timers.has('leader'))
      if (waiting === undefined) return
      this.timeout(waiting.self, 'leader')
    }
  }

  /** A signed block, in the round after its latest parent. */
  block(author: NodeId, parents: readonly Block[], changes: Partial<BlockContent> = {}): Block {
    const round = 1 + parents.reduce((latest, parent) => Math.max(latest, parent.round), 0)
    const references = parents.map(referenceTo)
    return this.node(author).signBlock({ author, round, references, requests: [], ...changes })
  }

  /** Blocks of nodes 1 to 3 that refer to the same parents. */
  round(parents: readonly Block[] = []): [Block, Block, Block] {
    return [this.block(1, parents), this.block(2, parents), this.block(3, parents)]
  }

  /** Node 0 receives these blocks from their authors. */
  push(...blocks: Block[]): void {
    for (const block of blocks) this.receive(block.author, { kind: 'block', block })
  }

  receive(from: NodeId, message: MysticetiMessage): void {
    this.hand({ from, to: 0, message })
  }

  /** Removes all messages in flight, and returns those from node 0 to one peer. */
  sentTo(peer: NodeId): MysticetiMessage[] {
    return this.drop().flatMap(({ from, to, message }) =>
      from === 0 && to === peer ? message : [],
    )
  }

  /** The blocks that node 0 has broadcast since the last call. */
  proposed(): Block[] {
    return this.sentTo(1).flatMap((message) => (message.kind === 'block' ? message.block : []))
  }
}
