import { HistoryError } from '@quorate/properties/history'
import type { Scalar } from '../report.ts'

/** The code of `null`. */
export const nil = -1

/** V8 cannot put more entries into a Map. */
const maxInterned = 2 ** 24 - 1

/**
 * Gives each key, value and process a 32-bit code. Small natural numbers, which nearly all histories use,
 * are their own codes.
 */
export class ValueCodes {
  private readonly codes = new Map<Scalar | bigint, number>()
  private readonly values: (Scalar | bigint)[] = []

  codeOf(value: unknown): number {
    if (typeof value === 'number' && (value | 0) === value && value >= 0) return value | 0
    return value === null || value === undefined ? nil : this.intern(value)
  }

  /** The value as a report has it, where a large integer is a string. */
  valueOf(code: number): Scalar | null {
    const value = this.originalOf(code)
    return typeof value === 'bigint' ? String(value) : value
  }

  /** A value that has this code. */
  originalOf(code: number): Scalar | bigint | null {
    if (code >= 0) return code
    return code === nil ? null : (this.values[-2 - code] as Scalar | bigint)
  }

  private intern(value: unknown): number {
    if (typeof value === 'bigint' && Number.isSafeInteger(Number(value))) {
      return this.codeOf(Number(value))
    }
    const scalar = typeof value === 'object' ? jsonText(value) : (value as Scalar | bigint)
    const known = this.codes.get(scalar)
    if (known !== undefined) return known
    if (this.values.length === maxInterned) {
      throw new HistoryError(
        `the history has more than ${maxInterned} different strings or large numbers; use integers below 2^31`,
      )
    }
    const code = -2 - this.values.length
    this.codes.set(scalar, code)
    this.values.push(scalar)
    return code
  }
}

/** The JSON text of any value, for messages and for keys that are not scalars. */
export function jsonText(value: unknown): string {
  try {
    const exact = (_: string, item: unknown) => (typeof item === 'bigint' ? String(item) : item)
    return JSON.stringify(value, exact) ?? 'nothing'
  } catch (error) {
    if (error instanceof RangeError) throw new HistoryError('a value is nested too deeply')
    throw error
  }
}
