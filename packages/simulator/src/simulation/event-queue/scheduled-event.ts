/** The heap index of an event that is not in the heap. */
export const notInHeap = -1

/**
 * An event in the queue.
 *
 * It is an object because V8 checks the bounds of a typed array on every access. It is not an object literal
 * because of pretenuring: if many literals once live long, as at the start of a large run, V8 allocates all
 * later ones in the old generation. Its fields use `declare`, so that each is written once.
 */
export class ScheduledEvent {
  declare readonly timeMicros: number
  /** Breaks ties between events with the same time: the lower number comes first. */
  declare readonly sequence: number
  declare readonly kind: number
  declare readonly node: number
  declare readonly a: number
  declare readonly b: number
  declare readonly payload: unknown
  // Used by the queue: the next event of the slot, and the index in the heap.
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
}

export function comesBefore(one: ScheduledEvent, other: ScheduledEvent): boolean {
  return one.timeMicros === other.timeMicros
    ? one.sequence < other.sequence
    : one.timeMicros < other.timeMicros
}
