import { Random } from '@quorate/primitives/random'
import {
  clientSigner,
  decode,
  encode,
  type NodeId,
  parameterValues,
  signedRequest,
  text,
} from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import type { ScriptedHost } from '@quorate/simulator/simulation/scripted/scripted-host'
import {
  type MessageInFlight,
  ScriptedNodes,
} from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { Request } from '@quorate/state-machines/signed-request'
import {
  type Block,
  type BlockRef,
  Certificate,
  dummy,
  genesis,
  ReplicaMessage,
  type ReplicaRecord,
  type Statement,
} from '../replica/messages.ts'
import { replicaParameters } from '../replica/parameters.ts'
import type { Replica } from '../replica/replica.ts'

type Timer = 'view' | 'fetch'
type ReplicaClass = new (...parts: ConstructorParameters<typeof Replica>) => Replica

/** Nodes of Simplex or Minimmit, driven by a script that can also speak in the name of any node. */
export class ScriptedReplicas extends ScriptedNodes<Replica, ReplicaMessage, ReplicaRecord, Timer> {
  readonly signatures = new IdealSignatures(new Random(1))
  private readonly nodeClass: ReplicaClass
  private readonly parameters: { readonly [name: string]: number }

  constructor(nodeClass: ReplicaClass, nodes: number, parameters = {}) {
    super({ nodes, messages: ReplicaMessage, autoSync: true })
    this.nodeClass = nodeClass
    this.parameters = parameters
    for (const id of this.nodes) this.boot(id)
    this.deliverAll()
  }

  protected override create(
    host: ScriptedHost<Replica, ReplicaMessage, ReplicaRecord, Timer>,
  ): Replica {
    return new this.nodeClass(host, parameterValues(replicaParameters, this.parameters))
  }

  restart(id: NodeId): void {
    this.crash(id)
    this.boot(id)
  }

  /** The lines that a node's state machine has applied. */
  journal(id: NodeId): string {
    return decode(text, this.host(id).application.query(dummy))
  }

  /** The first request of a client, which writes a line. */
  request(line: string, client: number): Request {
    const id = { client, sequence: 1 }
    const body = encode(text, line)
    const signature = this.signatures.sign(clientSigner(client), signedRequest(id, body))
    return Request({ ...id, body, signature })
  }

  /** A new client asks these nodes, or all that are up, to write a line. */
  write(line: string, client: number, nodes = [...this.living.keys()]): void {
    const { body, signature, sequence } = this.request(line, client)
    for (const id of nodes) {
      this.step(id, (node) =>
        node.propose({ kind: 'execute', body, signature }, { client, sequence }),
      )
    }
  }

  /** A block with one request, of the client that has the number of the view. */
  block(view: number, line: string, parent: BlockRef = genesis): Block & BlockRef {
    const block = this.node(0).createBlock(view, parent, [this.request(line, view)])
    return Object.assign(block, { block: block.id })
  }

  /** Node 0 receives a proposal from the leader of its view. */
  propose(block: Block): void {
    this.receive(this.node(0).leaderOf(block.view), { kind: 'propose', block })
  }

  /** Node 0 receives a statement from each of these nodes. */
  say(senders: readonly NodeId[], kind: Statement['kind'], { view, block }: BlockRef): void {
    for (const from of senders) {
      const signature = this.node(from).signatureOf({ kind, view, block })
      this.receive(from, { kind, view, block, signature })
    }
  }

  certificate(kind: Certificate['kind'], { view, block }: BlockRef, signers = this.nodes.slice(1)) {
    const statement = { kind: this.node(0).statementIn(kind), view, block }
    const signatures = signers.map((node) => ({
      node,
      signature: this.node(node).signatureOf(statement),
    }))
    return Certificate({ kind, view, block, signatures })
  }

  /** Node 0 receives a certificate that all other nodes have signed. */
  certify(kind: Certificate['kind'], subject: BlockRef): void {
    this.receive(1, { kind: 'certificate', certificate: this.certificate(kind, subject) })
  }

  receive(from: NodeId, message: ReplicaMessage): void {
    this.hand({ from, to: 0, message })
  }

  /** Removes all messages in flight, and describes those from node 0 to one peer: `vote 1`. */
  sentTo(peer: NodeId = 1): string[] {
    return this.drop()
      .filter(({ from, to }) => from === 0 && to === peer)
      .map(describe)
  }
}

function describe({ message }: MessageInFlight<ReplicaMessage>): string {
  if (message.kind === 'certificate')
    return `${message.certificate.kind} ${message.certificate.view}`
  if (message.kind === 'propose')
    return `propose ${message.block.view} on ${message.block.parent.view}`
  return 'view' in message ? `${message.kind} ${message.view}` : message.kind
}

/** The subject of `nullify`. */
export const skip = (view: number): BlockRef => ({ view, block: dummy })
