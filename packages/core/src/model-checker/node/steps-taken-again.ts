import { finish, mix } from '../../model/schema/hash.ts'
import type { LocalEvent } from './local-event.ts'

/** As long as there are no more steps than this, all are taken again with each new one. */
const first = 16
/** Up to so many steps, each new one has an earlier one taken again. After that, only one new step in `later` does. */
const closely = 512
const later = 8

/**
 * Chooses which steps of a node are taken once more, later and between other steps. This finds protocols
 * that keep something where no host sees it (a module variable, an object that nodes share), and those
 * that make random choices of their own: they will not do the same twice.
 */
export class StepsTakenAgain {
  readonly #locals: number[] = []
  readonly #events: LocalEvent[] = []

  /** Adds a step that was taken for the first time, and tells which ones to take again. */
  add(local: number, event: LocalEvent, take: (local: number, event: LocalEvent) => void): void {
    const count = this.#locals.push(local)
    this.#events.push(event)
    if (count <= first) {
      for (let i = 0; i < count; i += 1) {
        take(this.#locals[i] as number, this.#events[i] as LocalEvent)
      }
      return
    }
    if (count > closely && count % later !== 0) return
    const chosen = (finish(mix(0, count)) >>> 0) % count
    take(this.#locals[chosen] as number, this.#events[chosen] as LocalEvent)
  }
}
