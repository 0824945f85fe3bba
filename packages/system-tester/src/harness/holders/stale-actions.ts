import type { ReportedHolder } from './holder-records.ts'

/** A report has a line for each kind of lock. Further kinds share one line. */
const maxKinds = 8
export const otherKinds = '\0'

/**
 * Counts the actions that reached another host after their holder had been replaced, and were refused there. Only these put a fence to the test.
 * Locks whose names differ only in their numbers, such as `order-17` and `order-18`, are of one kind.
 */
export class StaleActions {
  /** By kind, for every lock, and for every election whose leaders act. */
  readonly counts = new Map<string, number>()
  readonly #latestByName = new Map<string, ReportedHolder>()

  acquired(holder: ReportedHolder): void {
    this.#latestByName.set(holder.name, holder)
    if (!holder.isLeader) this.#add(holder, 0)
  }

  /** @returns whether no former holder of that kind of lock has tried to act yet */
  acting(holder: ReportedHolder): boolean {
    return this.counts.get(this.#add(holder, 0)) === 0
  }

  isReplaced({ name, host }: ReportedHolder): boolean {
    return this.#latestByName.get(name)?.host !== host
  }

  /** An action of a replaced holder has got a reply, and was not accepted. */
  refused(holder: ReportedHolder): void {
    this.#add(holder, 1)
  }

  /** Whether a resource has refused a former holder of that kind of lock. */
  hasRefused(holder: ReportedHolder): boolean {
    return (this.counts.get(this.#kindOf(holder)) ?? 0) > 0
  }

  #add(holder: ReportedHolder, count: number): string {
    const kind = this.#kindOf(holder)
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + count)
    return kind
  }

  #kindOf({ name }: ReportedHolder): string {
    const own = name.replace(/\b[\da-f-]{16,}\b|[a-z\d]{16,}|\d+/gi, (part) =>
      /\d/.test(part) ? '*' : part,
    )
    return this.counts.has(own) || this.counts.size < maxKinds ? own : otherKinds
  }
}
