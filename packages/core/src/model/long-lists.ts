/**
 * Functions for lists of any length. A call's arguments go on the stack, and about 100,000 of them overflow
 * it, which rules out `Math.max(...numbers)` and `list.push(...more)`.
 */

/** The maximum of some numbers, but at least `atLeast`. */
export function greatestOf(numbers: Iterable<number>, atLeast = Number.NEGATIVE_INFINITY): number {
  let greatest = atLeast
  for (const number of numbers) greatest = Math.max(greatest, number)
  return greatest
}

/** The minimum of some numbers; Infinity if there are none. */
export function leastOf(numbers: Iterable<number>): number {
  let least = Number.POSITIVE_INFINITY
  for (const number of numbers) least = Math.min(least, number)
  return least
}

/** Appends elements to a list. */
export function addAll<T>(list: T[], more: Iterable<T>): void {
  for (const element of more) list.push(element)
}
