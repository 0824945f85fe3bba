import { formatStrategy } from '../experiments/adversaries.ts'
import type { Micros, NodeId, NodeSummary, Presentation } from '../model/index.ts'
import type { SimulatedNode } from '../simulator/simulated-node.ts'
import type { World } from '../simulator/world.ts'
import { FieldChanges } from './field-changes.ts'
import { LogChanges } from './log-changes.ts'
import type { RecordedChange, RecordedNodeState } from './recording.ts'

type Shown = Pick<RecordedNodeState, 'glance' | 'twin'>

/** Records one node: its summary, its log, and the fields that each step changes. */
export class NodeRecorder {
  glances: RecordedNodeState[] = []
  readonly log = new LogChanges()
  readonly #world: World
  readonly #host: SimulatedNode
  readonly #presentation: Presentation
  readonly #fields = new FieldChanges()
  #last: Shown = { glance: undefined }
  /** `#last` as JSON, for comparison with the next summary. */
  #text = ''

  constructor(world: World, id: NodeId, presentation: Presentation) {
    this.#world = world
    this.#host = world.hostOf(id)
    this.#presentation = presentation
  }

  get id(): NodeId {
    return this.#host.self
  }

  /** The node's latest summary. */
  get glance(): NodeSummary | undefined {
    return this.glances.at(-1)?.glance
  }

  /** The position of its disk, including writes in progress. */
  get written(): number {
    return this.#host.disk.position
  }

  get isDown(): boolean {
    return this.#host.node === undefined
  }

  /** Starts a new window. */
  begin(atMicros: Micros): void {
    const last = this.glances.at(-1)
    this.glances = []
    if (last) this.glances.push({ ...last, atMicros })
    const { node } = this.#host
    this.log.begin(node && this.#presentation.log?.(node), atMicros)
    this.look(atMicros)
  }

  /** Records what has changed since the last call, and returns the changed fields. */
  look(atMicros: Micros): RecordedChange[] {
    const { node, paused } = this.#host
    const condition = node === undefined ? 'down' : paused ? 'paused' : 'up'
    const shown = this.#shown()
    const { timer: name } = shown.glance ?? {}
    const dueMicros = name === undefined ? undefined : this.#host.timers.dueMicros(name)
    const lies = this.#lies(atMicros)
    const last = this.glances.at(-1)
    if (
      last?.timer?.dueMicros !== dueMicros ||
      last?.condition !== condition ||
      last?.lies !== lies ||
      shown !== this.#last
    ) {
      this.#last = shown
      const timer = dueMicros === undefined ? undefined : this.#timerOf(last, atMicros, dueMicros)
      this.#add({ atMicros, condition, ...shown, timer, lies })
    }
    if (!node) {
      this.#fields.forget()
      return []
    }
    const log = this.#presentation.log?.(node)
    if (log) this.log.look(log, atMicros)
    return this.#fields.since(node)
  }

  /** The node's Byzantine strategy, if one is active. */
  #lies(atMicros: Micros): string | undefined {
    const strategy = this.#world.options.byzantine.get(this.id)
    if (!strategy) return undefined
    const { sinceMicros = 0, ...lie } = strategy
    return sinceMicros <= atMicros ? formatStrategy(lie) : undefined
  }

  /** The summaries of the node and its twin. Returns the same object while they are unchanged, to save memory. */
  #shown(): Shown {
    const { summary: lookAt } = this.#presentation
    const glance = this.#host.node && lookAt(this.#host.node)
    const [, second] = this.#world.copiesOf(this.id)
    const twin = second?.node && lookAt(second.node)
    const text = JSON.stringify([glance, twin])
    if (text === this.#text) return this.#last
    this.#text = text
    return twin ? { glance, twin } : { glance }
  }

  #timerOf(last: RecordedNodeState | undefined, setMicros: Micros, dueMicros: Micros) {
    return last?.timer?.dueMicros === dueMicros ? last.timer : { setMicros, dueMicros }
  }

  #add(glance: RecordedNodeState): void {
    // Keep only the last of several changes at the same instant.
    if (this.glances.length > 1 && this.glances.at(-1)?.atMicros === glance.atMicros)
      this.glances.pop()
    this.glances.push(glance)
  }
}
