import type { AnyNode, Micros, NodeId, NodeSummary, Presentation } from '@quorate/protocol-api'
import { formatStrategy } from '@quorate/simulator/experiments/scenario/format-strategy'
import type { SimulatedNode } from '@quorate/simulator/simulation/node/simulated-node'
import type { Simulator } from '@quorate/simulator/simulation/simulator'
import { FieldChanges } from './field-changes.ts'
import type { HeadColours } from './head-colours.ts'
import { LogChanges } from './log-changes.ts'
import type { RecordedChange, RecordedNodeState } from './recording.ts'

type Shown = Pick<RecordedNodeState, 'summary' | 'twin'>

/** Records one node: its summary, its log, and the fields that each step changes. */
export class NodeRecorder {
  nodeStates: RecordedNodeState[] = []
  readonly log = new LogChanges()
  readonly #simulator: Simulator
  readonly #host: SimulatedNode
  readonly #presentation: Presentation
  readonly #colours: HeadColours | undefined
  /** Undefined if `RunFields` records the fields. */
  readonly #fields: FieldChanges | undefined
  #last: Shown = { summary: undefined }
  /** `#last` as JSON, for comparison with the next summary. */
  #text = ''

  constructor(simulator: Simulator, id: NodeId, presentation: Presentation, colours?: HeadColours) {
    this.#colours = colours
    this.#simulator = simulator
    this.#host = simulator.hostOf(id)
    this.#presentation = presentation
    this.#fields = simulator.options.protocol.presentation && new FieldChanges()
  }

  get id(): NodeId {
    return this.#host.self
  }

  /** The node's latest summary. */
  get summary(): NodeSummary | undefined {
    return this.nodeStates.at(-1)?.summary
  }

  /** Its WAL position, including writes in progress. */
  get written(): number {
    return this.#host.disk.position
  }

  get isDown(): boolean {
    return this.#host.node === undefined
  }

  /** Starts a new window. */
  begin(atMicros: Micros): void {
    const last = this.nodeStates.at(-1)
    this.nodeStates = []
    if (last) this.nodeStates.push({ ...last, atMicros })
    const { node } = this.#host
    this.log.begin(node && this.#presentation.log?.(node), atMicros)
    this.observe(atMicros)
  }

  /** Records what has changed since the last call, and returns the changed fields. */
  observe(atMicros: Micros): RecordedChange[] {
    const { node, paused } = this.#host
    const condition = node === undefined ? 'down' : paused ? 'paused' : 'up'
    const shown = this.#shown()
    const { timer: name } = shown.summary ?? {}
    const dueMicros = name === undefined ? undefined : this.#host.timers.dueMicros(name)
    const byzantineStrategy = this.#strategyAt(atMicros)
    const last = this.nodeStates.at(-1)
    if (
      last?.timer?.dueMicros !== dueMicros ||
      last?.condition !== condition ||
      last?.byzantineStrategy !== byzantineStrategy ||
      shown !== this.#last
    ) {
      this.#last = shown
      const timer = dueMicros === undefined ? undefined : this.#timerOf(last, atMicros, dueMicros)
      this.#add({ atMicros, condition, ...shown, timer, byzantineStrategy })
    }
    if (!node) {
      this.#fields?.forget()
      return []
    }
    const log = this.#presentation.log?.(node)
    if (log) this.log.observe(log, atMicros)
    return this.#fields?.since(node) ?? []
  }

  /** The node's Byzantine strategy, if one is active. */
  #strategyAt(atMicros: Micros): string | undefined {
    const strategy = this.#simulator.options.byzantine.get(this.id)
    if (!strategy) return undefined
    const { sinceMicros = 0, ...active } = strategy
    return sinceMicros <= atMicros ? formatStrategy(active) : undefined
  }

  /** The summaries of the node and its twin. Returns the same object while they are unchanged, to save memory. */
  #shown(): Shown {
    const summary = this.#host.node && this.#summaryOf(this.#host.node, `${this.id}`)
    const [, second] = this.#simulator.copiesOf(this.id)
    const twin = second?.node && this.#summaryOf(second.node, `${this.id} twin`)
    const text = JSON.stringify([summary, twin])
    if (text === this.#text) return this.#last
    this.#text = text
    return twin ? { summary, twin } : { summary }
  }

  #summaryOf(node: AnyNode, holder: string): NodeSummary {
    const summary = this.#presentation.summary(node)
    return this.#colours?.coloured(holder, summary) ?? summary
  }

  #timerOf(last: RecordedNodeState | undefined, setMicros: Micros, dueMicros: Micros) {
    return last?.timer?.dueMicros === dueMicros ? last.timer : { setMicros, dueMicros }
  }

  #add(state: RecordedNodeState): void {
    // Keep only the last of several changes at the same instant.
    if (this.nodeStates.length > 1 && this.nodeStates.at(-1)?.atMicros === state.atMicros)
      this.nodeStates.pop()
    this.nodeStates.push(state)
  }
}
