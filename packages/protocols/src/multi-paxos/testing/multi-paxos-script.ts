import { decode, encode, type NodeId, text } from '@quorate/protocol-api'
import { among, type MessageInFlight } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { Script, type ScriptOptions } from '../../paxos/testing/script.ts'
import { multiPaxos } from '../multi-paxos.declaration.ts'
import type { Message, MultiPaxos, MultiPaxosMessage } from '../multi-paxos.ts'

type Sent = MessageInFlight<MultiPaxosMessage>

/** A scripted Multi-Paxos cluster, with common steps. */
export class MultiPaxosScript extends Script<MultiPaxos, MultiPaxosMessage> {
  constructor(options: Partial<ScriptOptions<MultiPaxos>> = {}) {
    super({ node: multiPaxos.node, nodes: 3, ...options })
  }

  /** Expires the leader timeouts of the nodes in `within`, and lets `id` run phase 1 among them. */
  elect(id: NodeId, within: readonly NodeId[] = [0, 1, 2]): void {
    for (const other of within) if (this.node(other).leaderAlive) this.timeout(other, 'leader')
    this.timeout(id, 'leader')
    this.deliverAll(among(within))
    if (this.node(id).role !== 'leader') throw new Error(`node ${id} was not elected`)
  }

  write(id: NodeId, body: string, client: number, sequence: number): void {
    this.propose(id, { kind: 'write', body: encode(text, body) }, client, sequence)
  }

  read(id: NodeId, client: number, sequence: number): void {
    this.propose(id, { kind: 'read', body: encode(text, '') }, client, sequence)
  }

  /** A client's reply: the text of its result, the reason for a refusal, or undefined. */
  replyTo(client: number, sequence: number): string | undefined {
    const outcome = this.answer(client, sequence)
    if (outcome === undefined) return undefined
    return outcome.kind === 'refused' ? outcome.reason : decode(text, outcome.result)
  }

  heartbeat(leader: NodeId, passes: (sent: Sent) => boolean = () => true): void {
    this.timeout(leader, 'heartbeat')
    this.deliverAll(passes)
  }

  /** The commands that the state machine of `id` has applied. */
  journal(id: NodeId): string {
    return decode(text, this.node(id).host.application.query(new Uint8Array(0)))
  }

  /** Returns the values in the log of `id`, with `-` for a gap and `no-op` for a filled gap. */
  log(id: NodeId): string[] {
    return this.node(id).log.map((pvalue) => {
      if (pvalue === undefined) return '-'
      return pvalue.value.kind === 'noOp' ? 'no-op' : decode(text, pvalue.value.body)
    })
  }
}

/** Matches phase 2 messages that carry this slot. */
export function carries(slot: number): (sent: Sent) => boolean {
  return ({ message }) =>
    isAccept(message) && message.slot <= slot && slot < message.slot + message.pvalues.length
}

function isAccept(message: MultiPaxosMessage): message is Message<'accept'> {
  return message.kind === 'accept'
}
