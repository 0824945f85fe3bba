import { monotonicMicros } from '@quorate/operating-system/monotonic-clock'
import { type Micros, microsPerMillisecond } from '@quorate/protocol-api'

interface Armed {
  /** When to fire. It may have changed since the wake-up was set. */
  deadline: Micros
  wakesAt: Micros
  wakeUp: NodeJS.Timeout | undefined
}

/** The longest delay that `setTimeout` accepts. */
const maxDelayMs = 2 ** 31 - 1

/**
 * Named timers on the machine's clock. Every heartbeat moves a deadline to a later time, which costs
 * only one assignment: the wake-up that was set earlier finds that it is not time yet, and sets another
 * one.
 */
export class Timers {
  readonly #fire: (name: string) => void
  readonly #armed = new Map<string, Armed>()

  constructor(fire: (name: string) => void) {
    this.#fire = fire
  }

  set(name: string, deadline: Micros): void {
    let timer = this.#armed.get(name)
    if (timer === undefined) {
      timer = { deadline, wakesAt: deadline, wakeUp: undefined }
      this.#armed.set(name, timer)
    } else {
      timer.deadline = deadline
      if (timer.wakesAt <= deadline) return
    }
    this.#sleep(name, timer)
  }

  cancel(name: string): void {
    clearTimeout(this.#armed.get(name)?.wakeUp)
    this.#armed.delete(name)
  }

  cancelAll(): void {
    for (const name of this.#armed.keys()) this.cancel(name)
  }

  #sleep(name: string, timer: Armed): void {
    clearTimeout(timer.wakeUp)
    timer.wakesAt = timer.deadline
    const delayMs = Math.ceil((timer.deadline - monotonicMicros()) / microsPerMillisecond)
    // `setTimeout` would wait a millisecond at least.
    if (delayMs <= 0) this.#wake(name, timer)
    else timer.wakeUp = setTimeout(() => this.#wake(name, timer), Math.min(delayMs, maxDelayMs))
  }

  #wake(name: string, timer: Armed): void {
    if (timer.deadline > monotonicMicros()) {
      this.#sleep(name, timer)
      return
    }
    // After the process was paused, its timers are due before it has read the messages that arrived
    // meanwhile. A follower would start an election although heartbeats are waiting in its sockets, so
    // read those first.
    setImmediate(() => {
      if (this.#armed.get(name) !== timer) return
      if (timer.deadline > monotonicMicros()) {
        this.#sleep(name, timer)
        return
      }
      this.#armed.delete(name)
      this.#fire(name)
    })
  }
}
