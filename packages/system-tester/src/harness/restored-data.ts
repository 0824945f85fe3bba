import { timeText } from '@quorate/primitives/quantity'
import type { Micros } from '@quorate/protocol-api'
import type { LoadedData } from '../messages/lockstep.ts'
import type { TestTrace } from './test-trace.ts'
import type { Timeline } from './timeline.ts'

/** What a Redis came back with after a restart. */
export interface Restart {
  readonly node: string
  readonly atMicros: Micros
  readonly loaded: LoadedData
  /** Words that follow the host's name, such as `restarts from its snapshot of 3.200 s`. */
  readonly what: string
}

/** Follows the snapshots of each Redis, so that a report can say how old the data is that comes back. */
export class RestoredData {
  readonly restarts: Restart[] = []
  readonly #timeline: Timeline
  readonly #trace: TestTrace
  readonly #savedMicros = new Map<string, Micros>()

  constructor(timeline: Timeline, trace: TestTrace) {
    this.#timeline = timeline
    this.#trace = trace
  }

  saved(node: string): void {
    this.#savedMicros.set(node, this.#timeline.testMicros)
  }

  loaded(node: string, loaded: LoadedData): void {
    const saved = timeText(this.#savedMicros.get(node) ?? 0)
    const what = {
      snapshot: `restarts from its snapshot of ${saved}`,
      'append-only file': 'restarts from its append-only file',
      'no snapshot': 'restarts empty, since it has no snapshot yet',
      'no append-only file': 'restarts empty, since its append-only file is gone',
      'no persistence': 'restarts empty, since its persistence is off',
    }[loaded]
    this.restarts.push({ node, atMicros: this.#timeline.testMicros, loaded, what })
    this.#trace.describe(node, what)
  }
}
