import type { History, Operation } from '../history.ts'
import type { Contradiction } from './model.ts'
import { noValue, type ValueUses } from './value-uses.ts'

export interface TextUses extends ValueUses {
  /** The value that an operation appends, or `noValue`. */
  appendedBy(operation: number): number
  valueOf(number: number): string | undefined
}

/** To keep the work linear, a read is compared with at most this many operations and base lengths. */
const maxComparisonsPerRead = 16

/**
 * Detects a stale read or a lost append without a search. A result of undefined proves nothing. `operations`
 * are sorted by call.
 *
 * The string that a read returns starts with its *base*: the value of the last write before it, or the
 * initial value. So only some writes can be its base. Take an operation that was called after all of those
 * returned, and that returned before the read was called. In every linearization it lies between the base and
 * the read, where the string only grows. So it is not a write; if it is an append, the string contains its
 * suffix; and if it is a read, its result is a prefix of the string.
 */
export function lostAppend(
  uses: TextUses,
  operations: History<unknown, unknown>,
): Contradiction | undefined {
  const bases = new Bases(uses, operations)
  for (let read = 0; read < operations.length; read++) {
    const { call, return: returned } = operations[read] as Operation<unknown, unknown>
    const found = uses.neededBy(read)
    if (found === noValue || returned === undefined) continue
    const text = textOf(uses, found)
    const basedBy = bases.latestReturnFor(text)
    if (basedBy === undefined) return { contradictedBy: returned }
    for (let other = read - 1; other >= Math.max(0, read - maxComparisonsPerRead); other--) {
      const earlier = operations[other] as Operation<unknown, unknown>
      if (earlier.call <= basedBy) break
      const isBetween = earlier.return !== undefined && earlier.return < call
      if (isBetween && !mayGrowInto(uses, other, text)) return { contradictedBy: returned }
    }
  }
  return undefined
}

/** Whether `operation` may lie between the base of `text` and the read that returned it. */
function mayGrowInto(uses: TextUses, operation: number, text: string): boolean {
  if (uses.writtenBy(operation) !== noValue) return false
  const appended = uses.appendedBy(operation)
  if (appended !== noValue) return text.includes(textOf(uses, appended))
  const found = uses.neededBy(operation)
  return found === noValue || text.startsWith(textOf(uses, found))
}

/** An append treats an absent value as the empty string. */
function textOf(uses: TextUses, value: number): string {
  return uses.valueOf(value) ?? ''
}

/** The written strings, each with the latest return of a write of it. */
class Bases {
  private readonly latestReturns = new Map<string, number>()
  private readonly lengths = new Set<number>()

  constructor(uses: TextUses, operations: History<unknown, unknown>) {
    this.add(textOf(uses, uses.initial), Number.NEGATIVE_INFINITY)
    for (let write = 0; write < operations.length; write++) {
      const value = uses.writtenBy(write)
      if (value === noValue) continue
      this.add(textOf(uses, value), operations[write]?.return ?? Number.POSITIVE_INFINITY)
    }
  }

  /** The latest return of a write that `text` may have grown from. Undefined if there is none. */
  latestReturnFor(text: string): number | undefined {
    if (this.lengths.size > maxComparisonsPerRead) return Number.POSITIVE_INFINITY
    let latest: number | undefined
    for (const length of this.lengths) {
      const returned = this.latestReturns.get(text.slice(0, length))
      if (returned !== undefined) latest = Math.max(latest ?? returned, returned)
    }
    return latest
  }

  private add(text: string, returned: number): void {
    this.lengths.add(text.length)
    this.latestReturns.set(text, Math.max(this.latestReturns.get(text) ?? returned, returned))
  }
}
