import type { Micros, RelayedOrderSummary } from '../model/index.ts'
import type { RecordedHearsay } from './family-recording.ts'

/** Films what one node is told. */
export class HearsayRecorder {
  filmed: RecordedHearsay[] = []
  readonly #known = new Map<string, RelayedOrderSummary>()

  /** Begins a window with all that the node was told. */
  begin(atMicros: Micros): void {
    this.filmed = [...this.#known.values()].map((glance) => ({ atMicros, ...glance }))
  }

  look(glances: readonly RelayedOrderSummary[], atMicros: Micros): void {
    for (const glance of glances) {
      // Signed orders may come along one path, and differ.
      const key = `${glance.path.join()} ${glance.path.length === 1 ? glance.said : ''}`
      const known = this.#known.get(key)
      if (known?.said === glance.said && known?.taken === glance.taken) continue
      this.#known.set(key, glance)
      this.filmed.push({ atMicros, ...glance })
    }
  }
}
