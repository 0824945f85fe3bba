import type { Micros, RelayedOrderSummary } from '../model/index.ts'
import type { RecordedOrder } from './family-recording.ts'

/** Records the relayed orders that one node receives. */
export class RelayedOrderRecorder {
  recorded: RecordedOrder[] = []
  readonly #known = new Map<string, RelayedOrderSummary>()

  /** Starts a new window with all the orders received so far. */
  begin(atMicros: Micros): void {
    this.recorded = [...this.#known.values()].map((summary) => ({ atMicros, ...summary }))
  }

  observe(summaries: readonly RelayedOrderSummary[], atMicros: Micros): void {
    for (const summary of summaries) {
      // With signed messages, different orders can arrive along the same path.
      const key = `${summary.path.join()} ${summary.path.length === 1 ? summary.said : ''}`
      const known = this.#known.get(key)
      if (known?.said === summary.said && known?.taken === summary.taken) continue
      this.#known.set(key, summary)
      this.recorded.push({ atMicros, ...summary })
    }
  }
}
