import type { Fault } from './fault.ts'

/** How many of these faults are of each kind, the most frequent first. */
export function faultCounts(faults: readonly Fault[]): [kind: string, count: number][] {
  const counts = new Map<string, number>()
  for (const { action } of faults) counts.set(action.kind, (counts.get(action.kind) ?? 0) + 1)
  return [...counts].sort(([, left], [, right]) => right - left)
}
