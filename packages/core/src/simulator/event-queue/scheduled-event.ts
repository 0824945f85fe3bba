/** The place of an event that is not in the heap. */
export const notInHeap = -1

/**
 * An event in the queue, with what it was scheduled with.
 *
 * It is an object, since V8 checks the bounds of a typed array at every field. It is not a literal: if many of
 * those live long once, as at the start of a large run, V8 puts all later ones among its old objects. And its
 * fields are only declared, so that each is written once.
 */
export class ScheduledEvent {
  declare readonly timeMicros: number
  /** Of two events of the same time, the one with the lower number comes first. */
  declare readonly sequence: number
  declare readonly kind: number
  declare readonly node: number
  declare readonly a: number
  declare readonly b: number
  declare readonly payload: unknown
  // The queue's own: the next event of its slot, or its place in the heap.
  declare next: ScheduledEvent | undefined
  declare heapIndex: number

  constructor(
    timeMicros: number,
    sequence: number,
    kind: number,
    node: number,
    a: number,
    b: number,
    payload: unknown,
  ) {
    this.timeMicros = timeMicros
    this.sequence = sequence
    this.kind = kind
    this.node = node
    this.a = a
    this.b = b
    this.payload = payload
    this.next = undefined
    this.heapIndex = notInHeap
  }

  /** @deprecated Use `heapIndex`. */
  get heapPlace(): number {
    return this.heapIndex
  }
}

export function comesBefore(one: ScheduledEvent, other: ScheduledEvent): boolean {
  return one.timeMicros === other.timeMicros
    ? one.sequence < other.sequence
    : one.timeMicros < other.timeMicros
}
