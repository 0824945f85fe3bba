import { type Micros, maxOf, microsPerSecond } from '@quorate/protocol-api'
import { notInHeap } from '@quorate/simulator/simulation/event-queue/scheduled-event'
import type { TriggerChain } from '@quorate/simulator/simulation/triggers/chain-spec'
import { firstStart, isPointTrigger, stepTriggers } from './test-fault.ts'
import type { Timeline, Timer } from './timeline.ts'

interface Waiting {
  readonly trigger: string
  accepts(node: string): boolean
  proceed(node: string | undefined): void
}

/** A program may never write or sync. After this long, the fault strikes anyway. */
const maxStepWaitMicros = 3 * microsPerSecond

/** Follows the chains of delays and triggers that faults wait for. */
export class TriggerWaits {
  readonly #timeline: Timeline
  readonly #waiting = new Set<Waiting>()
  readonly #timers = new Set<Timer>()
  #isEnding = false

  constructor(timeline: Timeline) {
    this.#timeline = timeline
  }

  /**
   * @param mayFire whether a node's writes, syncs and sends count; the facts of every node do
   * @param done gets the node that fired the last trigger
   */
  follow(
    chain: TriggerChain,
    mayFire: (node: string) => boolean,
    done: (it: string | undefined) => void,
  ): void {
    const from = (index: number, it: string | undefined): void => {
      const wait = chain.waits[index]
      if (wait === undefined) {
        done(it)
        return chain.repeats && !this.#isEnding ? from(0, undefined) : undefined
      }
      if (typeof wait === 'number') return void this.after(wait, () => from(index + 1, it))
      const isInStep = stepTriggers.includes(wait.trigger)
      const timer = isInStep ? this.after(maxStepWaitMicros, () => waiting.proceed(it)) : undefined
      const isOfAnyNode = !isInStep && !isPointTrigger(wait.trigger) && wait.trigger !== firstStart
      const waiting: Waiting = {
        trigger: wait.trigger,
        accepts: (node) => (wait.isSameNode && it ? node === it : isOfAnyNode || mayFire(node)),
        proceed: (node) => {
          this.#waiting.delete(waiting)
          this.#timeline.cancel(timer)
          from(index + 1, node)
        },
      }
      this.#waiting.add(waiting)
    }
    from(0, undefined)
  }

  fire(trigger: string, node: string): void {
    if (this.#waiting.size === 0) return
    // What begins to wait during this loop must wait for the next trigger.
    const due = [...this.#waiting].filter((one) => one.trigger === trigger && one.accepts(node))
    // Once one fault has crashed a host at a point, the others wait for the next time.
    for (const waiting of due)
      if (!isPointTrigger(trigger) || waiting.accepts(node)) waiting.proceed(node)
  }

  after(delayMicros: number, action: () => void): Timer {
    const timer = this.#timeline.after(delayMicros, action)
    this.#timers.add(timer)
    return timer
  }

  /**
   * From now on, no chain begins again.
   * @returns the time until the last delay that is under way has passed
   */
  endRepeats(): Micros {
    this.#isEnding = true
    const times = [...this.#timers].flatMap((one) =>
      one.heapIndex === notInHeap ? [] : one.timeMicros,
    )
    return maxOf(times, this.#timeline.nowMicros) - this.#timeline.nowMicros
  }

  stop(): void {
    this.#waiting.clear()
    for (const timer of this.#timers) this.#timeline.cancel(timer)
  }
}
