import type {
  AnyNodeClass,
  Caption,
  FaultState,
  MessageSummary,
  Micros,
  NodeId,
  NodeSummary,
  Presentation,
} from '@quorate/protocol-api'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'

/** Simulates a run, and collects the captions that the protocol's presentation gives it. */
export class CaptionedRun {
  /** The captions in their order, each with the time from which it was true. */
  readonly captions: (Caption & { readonly atMicros: Micros })[] = []
  /** The summary of the first delivered message of each kind. */
  readonly messages: Map<string, MessageSummary> = new Map()
  readonly experiment: Experiment
  private readonly presentation: Presentation

  constructor(scenario: Scenario) {
    const plan = planOf(scenario)
    const { presentation, node } = plan.protocol
    if (presentation === undefined)
      throw new RangeError(`${plan.protocol.name} has no presentation`)
    this.presentation = presentation
    const kinds = node.schema.message.kinds
    this.experiment = new Experiment(plan, {
      recordCauses: true,
      onContent: (_event, content) => {
        const kind = (content as { readonly kind?: string }).kind ?? ''
        if (!kinds.includes(kind) || this.messages.has(kind)) return
        this.messages.set(kind, presentation.message(content))
      },
    })
    this.listen()
  }

  /** Runs until the given time, or to the end of the run. */
  until(untilMs = Number.POSITIVE_INFINITY): this {
    const { experiment } = this
    while (!experiment.isOver && experiment.world.nowMicros < untilMs * 1000) {
      experiment.advance(1)
      this.listen()
    }
    return this
  }

  private listen(): void {
    const caption = this.presentation.caption(this.experiment.world.alive(), this.faultState)
    const last = this.captions.at(-1)
    if (caption.title === last?.title && caption.reason === last.reason) return
    this.captions.push({ atMicros: this.experiment.world.nowMicros, ...caption })
    this.lookAtAll()
  }

  /**
   * A presentation must only read a node.
   * @throws Error if it changes one
   */
  private lookAtAll(): void {
    const { presentation } = this
    const nodes = this.experiment.world.alive()
    for (const [id, node] of nodes) {
      const { state } = node.constructor as AnyNodeClass
      const hash = () => state.hash(0, node as unknown as Record<string, unknown>)
      const before = hash()
      presentation.summary(node)
      const log = presentation.log?.(node)
      for (let index = log?.firstIndex ?? 1; index <= (log?.lastIndex ?? 0); index += 1) {
        log?.cell(index)
      }
      presentation.votes?.(node)
      presentation.relayedOrders?.(node)
      presentation.chain?.(node)
      presentation.caption(nodes, this.faultState)
      if (hash() !== before) throw new Error(`the presentation has changed node ${id}`)
    }
  }

  /** The current caption, in one line. */
  get now(): string {
    const { title, reason } = this.captions.at(-1) as Caption
    return `${title} ${reason}`
  }

  get summaries(): Map<NodeId, NodeSummary> {
    const { world: simulator } = this.experiment
    return new Map(
      [...simulator.alive()].map(([id, node]) => [id, this.presentation.summary(node)]),
    )
  }

  private get faultState(): FaultState {
    const { hosts, network, options } = this.experiment.world
    const ids = hosts.map((host) => host.self)
    const sides: NodeId[][] = []
    for (const id of ids) {
      const reached = ids.filter(
        (other) => network.connected(id, other) && network.connected(other, id),
      )
      if (!sides.some((side) => side.join() === reached.join())) sides.push(reached)
    }
    return {
      sides,
      down: ids.filter((id) => hosts[id]?.node === undefined),
      paused: ids.filter((id) => hosts[id]?.paused),
      byzantine: [...options.byzantine.keys()],
    }
  }
}
