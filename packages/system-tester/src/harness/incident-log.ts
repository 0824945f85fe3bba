import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { HostError, Incident } from '../messages/incidents.ts'
import type { NodeUnderTest } from './node-under-test.ts'
import type { Timeline } from './timeline.ts'

export type Logged<Entry extends Incident> = Entry & {
  readonly node: string
  /** Which of the node's processes has reported it, counted from 1. */
  readonly start: number
  readonly nowMicros: Micros
  readonly testMicros: Micros
  /** Whether the node had got a request, or a message from another node. */
  readonly isAfterInput: boolean
}

/** A program that gives up may close its servers before it exits. */
const maxShutdownMicros = microsPerSecond
/** A host may look for the same thing at every request. Without the later entries, a run only keeps its verdict. */
const maxEntries = 50_000

/** The errors and the missing resources of a run, in the order of their occurrence. */
export class IncidentLog {
  entries: Logged<Incident>[] = []
  readonly #timeline: Timeline

  constructor(timeline: Timeline) {
    this.#timeline = timeline
  }

  add({ name: node, starts: start, hasHadInput }: NodeUnderTest, incident: Incident): void {
    const { nowMicros, testMicros } = this.#timeline
    if (this.entries.length >= maxEntries && incident.kind !== 'uncaught') return
    const isAfterInput = hasHadInput
    this.entries.push({ ...incident, node, start, nowMicros, testMicros, isAfterInput })
  }

  /** What a process that ends now has reported so recently that it may be the cause. */
  beforeExitOf({ name, starts }: NodeUnderTest): Logged<Incident>[] {
    const fromMicros = this.#timeline.nowMicros - maxShutdownMicros
    const first = this.entries.findLastIndex(({ nowMicros }) => nowMicros < fromMicros) + 1
    return this.entries.slice(first).filter(({ node, start }) => node === name && start === starts)
  }

  /** The uncaught exception of a process that ends now. */
  fatalErrorOf(node: NodeUnderTest): Logged<HostError> | undefined {
    return this.beforeExitOf(node).findLast(
      (one): one is Logged<HostError> => one.kind === 'uncaught',
    )
  }

  /** A sentence for each host and each module that it could not load. */
  get missingModules(): string[] {
    const sentences = this.entries.flatMap((one) =>
      one.kind === 'module' ? `${one.node} ${one.words}` : [],
    )
    return [...new Set(sentences)]
  }

  get firstMistake(): Logged<HostError> | undefined {
    return this.entries.find((one): one is Logged<HostError> => one.kind === 'mistake')
  }
}
