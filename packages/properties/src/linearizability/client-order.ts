import type { History, Operation } from '../history.ts'

/** Stands for no operation. */
const none = -1

/**
 * For each operation, the one that returned to the same client at exactly the time of this call, or -1. By
 * time alone the two are concurrent, but a sequential client calls the next operation only after the
 * response. This is common with millisecond clocks.
 */
export type Predecessors = Int32Array

/**
 * The clients that have one operation at a time. For others, such as a pipelined connection, equal times
 * imply no order.
 */
export type SequentialClients = Pick<ReadonlySet<number>, 'has'>

/** `history` is sorted by call. It is read lazily, because many histories have no equal times. */
export function sequentialClients(history: History<unknown, unknown>): SequentialClients {
  let clients: ReadonlySet<number> | undefined
  return {
    has: (client) => {
      clients ??= withoutOverlaps(history)
      return clients.has(client)
    },
  }
}

function withoutOverlaps(history: History<unknown, unknown>): ReadonlySet<number> {
  const latestReturns = new Map<number, number>()
  const concurrent = new Set<number>()
  for (const { client, call, return: returned } of history) {
    const latest = latestReturns.get(client) ?? Number.NEGATIVE_INFINITY
    if (call < latest) concurrent.add(client)
    // A client abandons an operation without a response before it calls the next.
    latestReturns.set(client, Math.max(latest, returned ?? latest))
  }
  for (const client of concurrent) latestReturns.delete(client)
  return new Set(latestReturns.keys())
}

/**
 * The predecessors in a partition, or undefined if no operation has one. `operations` are sorted by call,
 * with ties in program order.
 */
export function predecessorsOf(
  operations: History<unknown, unknown>,
  sequential: SequentialClients | undefined,
): Predecessors | undefined {
  if (sequential === undefined) return undefined
  let predecessors: Predecessors | undefined
  const lastReturned = new Map<number, number>()
  for (let number = 0; number < operations.length; number++) {
    const { client, call, return: returned } = operations[number] as Operation<unknown, unknown>
    const last = lastReturned.get(client)
    if (last !== undefined && operations[last]?.return === call && sequential.has(client)) {
      predecessors ??= new Int32Array(operations.length).fill(none)
      predecessors[number] = last
    }
    if (returned !== undefined) lastReturned.set(client, number)
  }
  return predecessors
}

/** Whether an order has every operation after its predecessor. */
export function keepsClientOrder(
  order: readonly number[],
  predecessors: Predecessors | undefined,
): boolean {
  if (predecessors === undefined) return true
  const isLinearized = new Uint8Array(predecessors.length)
  return order.every((number) => {
    isLinearized[number] = 1
    const before = predecessors[number] as number
    return before === none || isLinearized[before] === 1
  })
}
