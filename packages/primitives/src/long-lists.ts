/**
 * Functions for lists of any length. A call's arguments go on the stack, and about 100,000 of them overflow
 * it, which rules out `Math.max(...numbers)` and `list.push(...more)`.
 */

/** The maximum of some numbers, but at least `atLeast`. */
export function maxOf(numbers: Iterable<number>, atLeast = Number.NEGATIVE_INFINITY): number {
  let max = atLeast
  for (const number of numbers) max = Math.max(max, number)
  return max
}

/** The minimum of some numbers; Infinity if there are none. */
export function minOf(numbers: Iterable<number>): number {
  let min = Number.POSITIVE_INFINITY
  for (const number of numbers) min = Math.min(min, number)
  return min
}

/** Appends elements to a list. */
export function addAll<T>(list: T[], more: Iterable<T>): void {
  for (const element of more) list.push(element)
}
