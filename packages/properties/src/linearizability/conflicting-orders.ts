import type { History } from '../history.ts'
import { predecessorsOf, type SequentialClients } from './client-order.ts'

const none = -1

/**
 * Finds partitions that are each linearizable but not jointly, and returns their indexes in `orders`.
 *
 * If only real time counts, this cannot happen (locality: Herlihy and Wing 1990, theorem 1). But at equal
 * times a client's program order counts too, and it spans partitions. Suppose two clients each write one key,
 * and then each reads the other's key as absent. Each key is linearizable alone, but not both together.
 *
 * An operation can take effect at the latest call time up to it in its linearization. Whatever must precede
 * it then has no later time. So a conflict is a cycle among operations with the same time.
 * @param history sorted by call
 */
export function conflictingOrders(
  history: History<unknown, unknown>,
  orders: readonly History<unknown, unknown>[],
  sequential: SequentialClients,
): readonly number[] {
  const predecessors = orders.length < 2 ? undefined : predecessorsOf(history, sequential)
  if (predecessors === undefined) return []
  const numbers = new Map(history.map((operation, number) => [operation, number]))
  const graph = new Graph(history.length)
  const instants = new Float64Array(history.length).fill(Number.NaN)
  const orderOf = new Int32Array(history.length).fill(none)
  for (const [index, order] of orders.entries()) {
    let instant = Number.NEGATIVE_INFINITY
    let last = none
    for (const operation of order) {
      const number = numbers.get(operation) as number
      instant = Math.max(instant, operation.call)
      instants[number] = instant
      orderOf[number] = index
      if (last !== none && instants[last] === instant) graph.add(last, number)
      last = number
    }
  }
  for (const [number, before] of predecessors.entries()) {
    if (before !== none && instants[before] === instants[number]) graph.add(before, number)
  }
  return [...new Set(graph.circular().map((number) => orderOf[number] as number))]
}

/** The precedence graph. Its adjacency lists are stored in arrays, because there is one per operation. */
class Graph {
  private readonly first: Int32Array
  private readonly after: number[] = []
  private readonly next: number[] = []
  /** The in-degree of each operation. */
  private readonly before: Int32Array

  constructor(count: number) {
    this.first = new Int32Array(count).fill(none)
    this.before = new Int32Array(count)
  }

  add(from: number, to: number): void {
    this.next.push(this.first[from] as number)
    this.first[from] = this.after.push(to) - 1
    this.before[to] = (this.before[to] as number) + 1
  }

  /** The operations that cannot be ordered: they are in a cycle, or come after one. */
  circular(): readonly number[] {
    const before = this.before.slice()
    const placed = [...before.keys()].filter((number) => before[number] === 0)
    for (const number of placed) {
      for (let at = this.first[number] as number; at !== none; at = this.next[at] as number) {
        const to = this.after[at] as number
        before[to] = (before[to] as number) - 1
        if (before[to] === 0) placed.push(to)
      }
    }
    return [...before.keys()].filter((number) => (before[number] as number) > 0)
  }
}
