import { type EtcdStore, type KeyRange, overlap } from '@quorate/state-machines/etcd'

interface Listener {
  readonly range: KeyRange
  /** @param from the first revision since it began to listen that may have changed its range */
  wake(from: number): void
}

/** If more keys have changed, all listeners are woken. They look at the changes in time slices. */
const maxKeys = 50_000

/** Wakes listeners when keys in their range change. An idle listener costs almost nothing. */
export class ChangeNotifier {
  readonly #store: EtcdStore
  /** Single-key listeners by key. Range listeners are stored under `undefined`. */
  readonly #listeners = new Map<string | undefined, Set<Listener>>()
  #seen: number

  constructor(store: EtcdStore) {
    this.#store = store
    this.#seen = store.revision
  }

  /** Calls `wake` once, at the next change in the range or earlier. @returns a function that unsubscribes */
  once(range: KeyRange, wake: Listener['wake']): () => void {
    const key = range.end === `${range.start}\0` ? range.start : undefined
    const group = this.#listeners.get(key) ?? new Set()
    const stop = () => {
      if (group.delete(listener) && group.size === 0) this.#listeners.delete(key)
    }
    const listener: Listener = {
      range,
      wake: (from) => {
        stop()
        wake(from)
      },
    }
    this.#listeners.set(key, group.add(listener))
    return stop
  }

  /** To be called after the store has changed. */
  notify(): void {
    const from = this.#seen + 1
    this.#seen = this.#store.revision
    if (this.#listeners.size === 0 || from > this.#seen) return
    for (const listener of this.#affected(from)) listener.wake(from)
  }

  #affected(from: number): Listener[] {
    const { history } = this.#store
    if (from < history.compacted) return this.#all()
    // The keys of a bulk deletion are not read. Its range stands for them.
    const spans = new Set<KeyRange>()
    const changes = history.from(from, (span) => !spans.add(span))
    const changed = new Set<string>()
    for (const { key } of changes) if (changed.add(key).size > maxKeys) return this.#all()
    const keys = [...changed].sort()
    const affected = keys.flatMap((key) => [...(this.#listeners.get(key) ?? [])])
    for (const listener of this.#listeners.get(undefined) ?? []) {
      if (hasKeyIn(keys, listener.range)) affected.push(listener)
    }
    if (spans.size === 0) return affected
    const inSpans = this.#all().filter(({ range }) =>
      [...spans].some((span) => overlap(span, range)),
    )
    return [...new Set([...affected, ...inSpans])]
  }

  #all(): Listener[] {
    return [...this.#listeners.values()].flatMap((group) => [...group])
  }
}

function hasKeyIn(sorted: readonly string[], { start, end }: KeyRange): boolean {
  for (let low = 0, high = sorted.length; low < high; ) {
    const middle = (low + high) >>> 1
    const key = sorted[middle] as string
    if (key < start) low = middle + 1
    else if (end !== undefined && key >= end) high = middle
    else return true
  }
  return false
}
