import { CommandList } from '@quorate/model-checker/world/command-list'
import { Random } from '@quorate/primitives/random'
import {
  bytes,
  type Checker,
  clientSigner,
  decode,
  encode,
  list,
  type Micros,
  type NodeId,
  type Output,
  parameterValues,
  signedRequest,
  text,
  type Violation,
} from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import type { ScriptedHost } from '@quorate/simulator/simulation/scripted/scripted-host'
import {
  among,
  type MessageInFlight,
  ScriptedNodes,
} from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { PbftMessage, type PbftRecord } from '../pbft.messages.ts'
import { pbftParameters } from '../pbft.parameters.ts'
import { Pbft } from '../pbft.ts'

type PbftTimer = (typeof Pbft.schema.timers)[number]
type InFlight = MessageInFlight<PbftMessage>

export interface ReplicasOptions {
  readonly nodes?: number
  readonly parameters?: { readonly [name: string]: number }
  /** The class of each replica; Pbft by default. */
  readonly classes?: { readonly [node: NodeId]: typeof Pbft }
  /** The class of all others. */
  readonly node?: typeof Pbft
  readonly accomplices?: readonly NodeId[]
  /** Whether every step's records are on disk when the step ends (default: true). */
  readonly autoSync?: boolean
  readonly checkers?: readonly Checker<Pbft>[]
}

/** Scripted replicas, which may be of different classes, some of them Byzantine. */
export class ScriptedReplicas extends ScriptedNodes<Pbft, PbftMessage, PbftRecord, PbftTimer> {
  readonly accomplices: readonly NodeId[]
  readonly signatures = new IdealSignatures(new Random(1))
  override now: Micros = 1_000_000
  private readonly options: ReplicasOptions
  private events = 0

  constructor(options: ReplicasOptions = {}) {
    super({
      nodes: options.nodes ?? 4,
      messages: PbftMessage,
      autoSync: options.autoSync ?? true,
      emptyMachine: () => new CommandList(),
    })
    this.options = options
    this.accomplices = options.accomplices ?? []
    for (const id of this.nodes) this.boot(id)
    this.drop()
  }

  protected override create(host: ScriptedHost<Pbft, PbftMessage, PbftRecord, PbftTimer>): Pbft {
    const Class = this.options.classes?.[host.self] ?? this.options.node ?? Pbft
    return new Class(host, parameterValues(pbftParameters, this.options.parameters))
  }

  // ── Callbacks from the hosts. ──

  recorded(node: NodeId, record: PbftRecord): void {
    this.notify(node, (checker) => checker.recorded?.(node, record, this.moment))
  }

  override output(node: NodeId, output: Output): void {
    super.output(node, output)
    this.notify(node, (checker) => checker.output?.(node, output, this.moment))
  }

  /** Byzantine nodes are not shown to checkers. */
  private notify(node: NodeId, call: (checker: Checker<Pbft>) => void): void {
    if (!this.accomplices.includes(node)) this.options.checkers?.forEach(call)
  }

  private get moment(): { event: number; timeMicros: Micros } {
    return { event: this.events, timeMicros: this.now }
  }

  get violation(): Violation | undefined {
    return this.options.checkers?.find((checker) => checker.violation !== undefined)?.violation
  }

  // ── Steps. ──

  override step(id: NodeId, act: (node: Pbft) => void): void {
    this.events += 1
    super.step(id, act)
  }

  override crash(id: NodeId): void {
    super.crash(id)
    this.notify(id, (checker) => checker.crashed?.(id, this.moment))
  }

  restart(id: NodeId): void {
    this.boot(id)
  }

  /** Sends a client request to one replica. */
  ask(id: NodeId, body: string, client: number, sequence: number): void {
    const request = { client, sequence }
    const encoded = encode(text, body)
    const signed = signedRequest(request, encoded)
    const signature = this.signatures.sign(clientSigner(client), signed)
    this.step(id, (node) => node.propose({ kind: 'request', body: encoded, signature }, request))
  }

  /** Sends a client request to all replicas that are up. */
  askAll(body: string, client: number, sequence: number): void {
    for (const id of this.living.keys()) this.ask(id, body, client, sequence)
  }

  // ── The network. ──

  /** Lets the clocks run: messages among `within` arrive at once, others never; timers fire when they are due. */
  letTimePass(milliseconds: number, within: readonly NodeId[] = this.nodes): void {
    const end = this.now + milliseconds * 1_000
    for (;;) {
      for (const { self, node } of this.hosts) if (node !== undefined) this.sync(self)
      this.deliverAll(among(within))
      this.drop()
      const due = this.nextTimer(end)
      if (due === undefined) break
      this.now = Math.max(this.now, due.at)
      this.timeout(due.node, due.timer)
    }
    this.now = end
  }

  // ── Inspection. ──

  /** The commands that the state machine of `id` has applied. */
  ran(id: NodeId): string[] {
    const commands = decode(list(bytes), this.host(id).application.snapshot())
    return commands.map((command) => decode(text, command))
  }

  /** Fires the status timer of `id` until it sends its status. */
  fireStatus(id: NodeId): void {
    const hasSentStatus = () =>
      this.inFlight.some(({ from, message }) => from === id && message.kind === 'status')
    while (!hasSentStatus()) this.timeout(id, 'status')
  }

  /** Returns each replica's reply to a client: the text of the result, or the reason for a rejection. */
  answers(client: number, sequence: number): Map<NodeId, string> {
    const answers = new Map<NodeId, string>()
    for (const { node, request, outcome } of this.replies) {
      if (request.client !== client || request.sequence !== sequence) continue
      answers.set(node, outcome.kind === 'done' ? decode(text, outcome.result) : outcome.reason)
    }
    return answers
  }
}

/** Matches messages of this kind. */
export function ofKind(...kinds: readonly PbftMessage['kind'][]): (sent: InFlight) => boolean {
  return ({ message }) => kinds.includes(message.kind)
}
