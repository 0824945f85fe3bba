import { inspect } from 'node:util'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { summarizing } from '../values/hash.ts'

/** Whether replicas would take two values for the same. */
export function isEqual(one: unknown, other: unknown): boolean {
  const hashOf = (value: unknown) => withoutPauses(summarizing({ value })).hash
  return hashOf(one) === hashOf(other)
}

export function show(value: unknown): string {
  return inspect(value, { breakLength: Number.POSITIVE_INFINITY, depth: 4 })
}

export class DifferenceError extends Error {}

/** @throws DifferenceError if two replicas' values differ, also in the order of properties, or Error if they are not plain data */
export function checkSame(failure: string, one: object, other: object): void {
  const [first, second] = [withoutPauses(summarizing(one)), withoutPauses(summarizing(other))]
  const notPlain = first.notPlain ?? second.notPlain
  if (notPlain !== undefined) throw new Error(notPlain)
  if (first.hash === second.hash && first.keyOrder === second.keyOrder) return
  const values = [one, other].map((value) => inspect(value, { depth: 4 }))
  throw new DifferenceError(`${failure}:\n${values.join('\n')}`)
}
