import type { Micros } from '@quorate/protocol-api'
import type { PictureChange, PictureItem } from './family-recording.ts'

/** Records how the items of one node's picture change. */
export class PictureRecorder {
  recorded: PictureChange[] = []
  /** The current items by key, with their JSON for comparison. */
  #known = new Map<string, { readonly text: string; readonly item: PictureItem }>()

  /** Starts a new window with the current items. */
  begin(atMicros: Micros): void {
    this.recorded = [...this.#known].map(([key, { item }]) => ({ atMicros, key, item }))
  }

  observe(items: readonly PictureItem[], atMicros: Micros): void {
    const before = this.#known
    this.#known = new Map()
    for (const item of items) {
      const { key } = item
      const text = JSON.stringify(item)
      if (before.get(key)?.text !== text) this.recorded.push({ atMicros, key, item })
      this.#known.set(key, { text, item })
    }
    for (const key of before.keys()) {
      if (!this.#known.has(key)) this.recorded.push({ atMicros, key, item: undefined })
    }
  }
}
