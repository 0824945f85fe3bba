import { Random } from '@quorate/primitives/random'
import type { NodeId, Output } from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import {
  type MessageInFlight,
  ScriptedNodes,
} from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { defaultDlsParameters } from '../dls.parameters.ts'
import { Dls, DlsMessage, type DlsRecord, type Value } from '../dls.ts'

export type Sent = MessageInFlight<DlsMessage>

/** Scripted processors: the test decides when messages arrive and when rounds end. */
export class ScriptedRounds extends ScriptedNodes<Dls, DlsMessage, DlsRecord, 'round'> {
  readonly decided = new Map<NodeId, string>()
  readonly signatures = new IdealSignatures(new Random(1))

  constructor(nodes: number) {
    super({ nodes, messages: DlsMessage, autoSync: true })
    for (const id of this.nodes) this.boot(id)
  }

  protected override create(host: Dls['host']): Dls {
    return new Dls(host, defaultDlsParameters(this.nodes.length, 1_000))
  }

  override output(node: NodeId, output: Output): void {
    if (output.kind === 'decided') this.decided.set(node, textOf(output.value))
  }

  get processors(): Dls[] {
    return [...this.living.values()]
  }

  /** Each processor begins with the value at its index, if there is one. */
  propose(...texts: (string | undefined)[]): this {
    for (const [id, text] of texts.entries()) {
      if (text === undefined) continue
      const command = { kind: 'propose', value: valueNamed(text) } as const
      this.step(id, (node) => node.propose(command, { client: id, sequence: 1 }))
    }
    return this
  }

  /** Delivers the messages that pass the test's filter, including those that they cause, and drops the others. */
  exchange(passes: (sent: Sent) => boolean = () => true): this {
    for (let sent = this.inFlight.shift(); sent; sent = this.inFlight.shift())
      if (passes(sent)) this.hand(sent)
    return this
  }

  /** Ends the round for these processors. The messages that they then send are not yet delivered. */
  endRound(...ids: NodeId[]): this {
    for (const id of ids.length > 0 ? ids : this.nodes) {
      if (!this.node(id).halted) this.step(id, (node) => node.timeout('round'))
    }
    return this
  }

  /** Runs whole rounds, until all running processors are in this round and have received its messages. */
  untilRound(round: number, passes?: (sent: Sent) => boolean): this {
    this.exchange(passes)
    for (
      let i = 0;
      i < 4 * round && this.processors.some((each) => !each.halted && each.round < round);
      i += 1
    ) {
      this.endRound().exchange(passes)
    }
    return this
  }
}

export function valueNamed(text: string): Value {
  return Uint8Array.from(text, (letter) => letter.charCodeAt(0))
}

export function textOf(value: Value): string {
  return String.fromCharCode(...value)
}
