import {
  type AnyNode,
  type AnyNodeClass,
  type NodeId,
  type Outcome,
  parameterValues,
  type Type,
} from '@quorate/protocol-api'
import type { ScriptedHost } from '@quorate/simulator/simulation/scripted/scripted-host'
import { ScriptedNodes } from '@quorate/simulator/simulation/scripted/scripted-nodes'

export interface ScriptOptions<N extends AnyNode> {
  readonly node: AnyNodeClass<N>
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  /** Whether every step's records are on disk when the step ends (default: true). */
  readonly autoSync?: boolean
}

/** Scripted nodes of Paxos or Multi-Paxos. */
export class Script<N extends AnyNode, M> extends ScriptedNodes<N, M, unknown, string> {
  override now = 1_000_000
  private readonly options: ScriptOptions<N>

  constructor(options: ScriptOptions<N>) {
    const { node, nodes, autoSync = true } = options
    super({ nodes, messages: node.schema.message as Type<unknown> as Type<M>, autoSync })
    this.options = options
    for (const id of this.nodes) this.boot(id)
  }

  protected override create(host: ScriptedHost<N, M, unknown, string>): N {
    const { node: Class, parameters } = this.options
    return new Class(host as never, parameterValues(Class.schema.parameters, parameters) as never)
  }

  random(): number {
    return 0
  }

  timers(id: NodeId): string[] {
    return [...this.host(id).timers.keys()].sort()
  }

  propose(id: NodeId, command: unknown, client: number, sequence = 1): void {
    this.step(id, (node) => node.propose(command, { client, sequence }))
  }

  restart(id: NodeId): void {
    this.boot(id)
  }

  /** Returns the latest reply to a client's request. */
  answer(client: number, sequence = 1): Outcome | undefined {
    return this.replies.findLast(
      ({ request }) => request.client === client && request.sequence === sequence,
    )?.outcome
  }
}
