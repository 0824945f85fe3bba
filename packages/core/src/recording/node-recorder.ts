import { formatStrategy } from '../experiments/adversaries.ts'
import type { Micros, NodeId, NodeSummary, Presentation } from '../model/index.ts'
import type { SimulatedNode } from '../simulator/simulated-node.ts'
import type { World } from '../simulator/world.ts'
import { FieldChanges } from './field-changes.ts'
import { LogChanges } from './log-changes.ts'
import type { RecordedChange, RecordedNodeState } from './recording.ts'

type Shown = Pick<RecordedNodeState, 'glance' | 'twin'>

/** Films one node: what it looks like, its log, and what each step changes. */
export class NodeRecorder {
  glances: RecordedNodeState[] = []
  readonly log = new LogChanges()
  readonly #world: World
  readonly #host: SimulatedNode
  readonly #presentation: Presentation
  readonly #fields = new FieldChanges()
  #last: Shown = { glance: undefined }
  /** The same as text, to compare the next one with. */
  #text = ''

  constructor(world: World, id: NodeId, presentation: Presentation) {
    this.#world = world
    this.#host = world.hostOf(id)
    this.#presentation = presentation
  }

  get id(): NodeId {
    return this.#host.self
  }

  /** What it looks like now. */
  get glance(): NodeSummary | undefined {
    return this.glances.at(-1)?.glance
  }

  /** The records that its disk has, or is writing. */
  get written(): number {
    return this.#host.disk.position
  }

  get isDown(): boolean {
    return this.#host.node === undefined
  }

  /** Begins a window. */
  begin(atMicros: Micros): void {
    const last = this.glances.at(-1)
    this.glances = []
    if (last) this.glances.push({ ...last, atMicros })
    const { node } = this.#host
    this.log.begin(node && this.#presentation.log?.(node), atMicros)
    this.look(atMicros)
  }

  /** Notes what has changed since the last look, and returns the changed fields. */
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

  /** What it does in place of following the protocol, if it does not. */
  #lies(atMicros: Micros): string | undefined {
    const strategy = this.#world.options.byzantine.get(this.id)
    if (!strategy) return undefined
    const { sinceMicros = 0, ...lie } = strategy
    return sinceMicros <= atMicros ? formatStrategy(lie) : undefined
  }

  /** What is shown of it. As long as that stays the same it is the same object, which takes no more memory. */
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
    // What happens at one time is seen at once.
    if (this.glances.length > 1 && this.glances.at(-1)?.atMicros === glance.atMicros)
      this.glances.pop()
    this.glances.push(glance)
  }
}
