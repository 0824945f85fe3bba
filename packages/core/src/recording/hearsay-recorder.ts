import type { Micros, RelayedOrderSummary } from '../model/index.ts'
import type { RecordedHearsay } from './family-recording.ts'

/** Records the relayed orders that one node receives. */
export class HearsayRecorder {
  filmed: RecordedHearsay[] = []
  readonly #known = new Map<string, RelayedOrderSummary>()

  /** Starts a new window with all the orders received so far. */
  begin(atMicros: Micros): void {
    this.filmed = [...this.#known.values()].map((glance) => ({ atMicros, ...glance }))
  }

  look(glances: readonly RelayedOrderSummary[], atMicros: Micros): void {
    for (const glance of glances) {
      // With signed messages, different orders can arrive along the same path.
      const key = `${glance.path.join()} ${glance.path.length === 1 ? glance.said : ''}`
      const known = this.#known.get(key)
      if (known?.said === glance.said && known?.taken === glance.taken) continue
      this.#known.set(key, glance)
      this.filmed.push({ atMicros, ...glance })
    }
  }
}
