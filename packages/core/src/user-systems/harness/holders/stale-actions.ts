import type { ReportedHolder } from './holder-records.ts'

/** A report has a line for each kind of lock. Further kinds share one line. */
const maxKinds = 8

/**
 * Counts the actions that reached another host after their holder had been replaced. Only these put a fence to the test.
 * Locks whose names differ only in their numbers, such as `order-17` and `order-18`, are of one kind.
 */
export class StaleActions {
  /** By kind, for every lock, and for every election whose leaders act. */
  readonly counts = new Map<string, number>()
  readonly #latestByName = new Map<string, ReportedHolder>()
  readonly #acted = new Set<string>()

  acquired(holder: ReportedHolder): void {
    this.#latestByName.set(holder.name, holder)
    if (!holder.isLeader) this.#add(holder, 0)
  }

  /** @returns whether this is the first action under that kind of lock */
  acting(holder: ReportedHolder): boolean {
    const kind = this.#add(holder, 0)
    const isFirst = !this.#acted.has(kind)
    this.#acted.add(kind)
    return isFirst
  }

  /** Actions before the test do not count as the first. */
  beginTest(): void {
    this.#acted.clear()
  }

  arrived(holder: ReportedHolder): void {
    if (this.#latestByName.get(holder.name)?.host !== holder.host) this.#add(holder, 1)
  }

  #add({ name }: ReportedHolder, count: number): string {
    const own = name.replace(/\b[\da-f-]{16,}\b|[a-z\d]{16,}|\d+/gi, (part) =>
      /\d/.test(part) ? '*' : part,
    )
    const kind = this.counts.has(own) || this.counts.size < maxKinds ? own : '*'
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + count)
    return kind
  }
}
