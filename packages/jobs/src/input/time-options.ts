import { maxDurationMicros, parseDuration } from '@quorate/protocol-api/text/units'
import { decimal, type OptionType, parseDecimal, text } from './option-types.ts'

/**
 * Parses a time such as `250ms` or `10m` into microseconds. Every flag that takes a time uses this parser.
 * @throws RangeError that names the flag
 */
export function timeMicros(time: string, flag: string): number {
  try {
    return parseDuration(time)
  } catch (error) {
    throw error instanceof RangeError ? new RangeError(`${flag}: ${error.message}`) : error
  }
}

/** A time with its unit. Its flag refuses a time outside of this range. */
export function timeWithin(least: string, most: string): OptionType<string> {
  return {
    shape: text.shape,
    parse(time, flag) {
      const micros = timeMicros(time, flag)
      if (micros >= parseDuration(least) && micros <= parseDuration(most)) return time
      throw new RangeError(`${flag} is '${time}': it must be from ${least} to ${most}`)
    },
    meaning: timeMicros,
  }
}

/**
 * A number of seconds or milliseconds. Its flag also takes a time with any unit. It takes a bare number because
 * Maelstrom and earlier releases write it that way.
 */
export function numberOf(unit: 's' | 'ms', minimum = 0, maximum?: number): OptionType<number> {
  return {
    shape: decimal(minimum, maximum).shape,
    parse(time, flag) {
      if (!/[a-z]/i.test(time)) return parseDecimal(time, flag, minimum, maximum)
      const value = timeMicros(time, flag) / parseDuration(`1${unit}`)
      if (value >= minimum && value <= (maximum ?? value)) return value
      const upTo = maximum === undefined ? ' or more' : ` to ${maximum}${unit}`
      throw new RangeError(`${flag} is '${time}': it must be ${minimum}${unit}${upTo}`)
    },
  }
}

/** Writes a number of seconds as a time, to the microsecond. A number beyond the longest time gives that time. */
export function secondsAsTime(seconds: number): string {
  return `${Number(Math.min(seconds, maxDurationMicros / 1e6).toFixed(6))}s`
}
