import { Random } from '@quorate/primitives/random'
import {
  type AnyNode,
  type AnyNodeClass,
  type Checker,
  type LogPosition,
  type Moment,
  type NodeId,
  type Outcome,
  type Output,
  type ParameterValues,
  parameterValues,
  type RequestId,
  type StateMachine,
  type Type,
  type Violation,
} from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import type {
  ScriptedEnvironment,
  ScriptedHost,
} from '@quorate/simulator/simulation/scripted/scripted-host'
import { ScriptedNodes } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { errorText } from '../../error-text.ts'

export type ClusterHost<Node, Message> = ScriptedHost<Node, Message, unknown, string>

interface ClusterOptions<Node extends AnyNode, Message> {
  readonly nodeClass: AnyNodeClass<Node>
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  readonly checkers?: readonly Checker<Node>[]
  /** The nodes that the reader plays. They run no code, and the game signs and sends for them. */
  readonly byzantine?: readonly NodeId[]
  readonly seed?: number
  readonly emptyMachine?: () => StateMachine
  /** For a protocol that needs more of its host, such as stakes or mining. */
  readonly createHost?: (
    environment: ScriptedEnvironment<Message, unknown>,
    self: NodeId,
  ) => ClusterHost<Node, Message>
}

/** The nodes of a real protocol, which step only when a game says so, and the checkers that watch them. */
export class Cluster<Node extends AnyNode, Message> extends ScriptedNodes<
  Node,
  Message,
  unknown,
  string
> {
  readonly accomplices: readonly NodeId[]
  readonly signatures: IdealSignatures
  /** The nodes that threw, as one with a planted bug may. Each has crashed at that point. */
  readonly failures: { readonly node: NodeId; readonly message: string; readonly state: Node }[] =
    []
  readonly #nodeClass: AnyNodeClass<Node>
  readonly #parameters: ParameterValues
  readonly #checkers: readonly Checker<Node>[]
  readonly #random: Random
  #events = 0

  constructor(options: ClusterOptions<Node, Message>) {
    const { nodeClass, parameters, checkers = [], byzantine = [], seed = 1 } = options
    const messages = nodeClass.schema.message as unknown as Type<Message>
    super({ ...options, messages, autoSync: true })
    this.accomplices = byzantine
    this.#random = new Random(seed)
    this.signatures = new IdealSignatures(this.#random)
    this.#nodeClass = nodeClass
    this.#parameters = parameterValues(nodeClass.schema.parameters, parameters)
    this.#checkers = checkers
    for (const id of this.nodes) if (!byzantine.includes(id)) this.boot(id)
  }

  isUp(id: NodeId): boolean {
    return this.host(id).node !== undefined
  }

  restart(id: NodeId): void {
    this.boot(id)
    if (this.isUp(id)) this.#tell((checker, at) => checker.restarted?.(id, this.node(id), at))
  }

  propose(id: NodeId, command: unknown, request: RequestId): void {
    this.#tell((checker, at) => checker.proposed?.(id, command, request, at))
    this.step(id, (node) => node.propose(command, request))
  }

  /** The first violation that the checker of this property has seen. */
  violation(property: string): Violation | undefined {
    const checker = this.#checkers.find((candidate) => candidate.property === property)
    if (checker === undefined) throw new RangeError(`no checker watches ${property}`)
    return checker.violation
  }

  /** The node itself, or what it would restart with if it is down. */
  stateOf(id: NodeId): Node {
    const host = this.host(id)
    if (host.node !== undefined) return host.node
    const node = this.create(host)
    for (const record of host.records) node.apply(record)
    return node
  }

  override step(id: NodeId, act: (node: Node) => void): void {
    const node = this.node(id)
    this.#events += 1
    try {
      act(node)
    } catch (error) {
      this.failures.push({ node: id, message: errorText(error), state: node })
      this.crash(id)
      return
    }
    this.#tell((checker, at) => checker.stepped?.(id, node, at))
    if (this.autoSync) this.sync(id)
  }

  override crash(id: NodeId, surviving?: LogPosition): void {
    super.crash(id, surviving)
    this.#tell((checker, at) => checker.crashed?.(id, at))
  }

  // ── Callbacks from the hosts. ──

  random(): number {
    return this.#random.next()
  }

  recorded(id: NodeId, record: unknown): void {
    this.#tell((checker, at) => checker.recorded?.(id, record, at))
  }

  written(id: NodeId, record: unknown): void {
    this.#tell((checker, at) => checker.written?.(id, record, at))
  }

  override output(id: NodeId, output: Output): void {
    super.output(id, output)
    this.#tell((checker, at) => checker.output?.(id, output, at))
  }

  override replied(id: NodeId, request: RequestId, outcome: Outcome): void {
    super.replied(id, request, outcome)
    this.#tell((checker, at) => checker.replied?.(id, request, outcome, at))
  }

  protected override create(host: ClusterHost<Node, Message>): Node {
    return new this.#nodeClass(host as ClusterHost<Node, unknown>, this.#parameters as never)
  }

  #tell(observe: (checker: Checker<Node>, moment: Moment) => void): void {
    const moment = { event: this.#events, timeMicros: this.now }
    for (const checker of this.#checkers) observe(checker, moment)
  }
}
