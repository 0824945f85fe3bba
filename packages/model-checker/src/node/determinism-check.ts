import { finish, mix } from '@quorate/protocol-api/contract/schema/hash'
import type { LocalEvent } from './local-event.ts'

/** Up to this many steps, each new step causes all earlier ones to be rerun. */
const first = 16
/** Up to this many steps, each new step causes one rerun. After that, only one new step in `later` does. */
const closely = 512
const later = 8

/**
 * The determinism check: chooses steps of a node to rerun later, between other steps. This detects protocols
 * that keep state outside their schema (a module variable, an object shared between nodes) or use their own
 * randomness, because they do not behave the same way twice.
 */
export class DeterminismCheck {
  readonly #locals: number[] = []
  readonly #events: LocalEvent[] = []

  /** Records a new step, and returns the steps to rerun. */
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
