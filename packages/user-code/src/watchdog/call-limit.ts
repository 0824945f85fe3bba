import { UsageError } from '@quorate/primitives/usage-error'
import { parseDuration } from '@quorate/protocol-api/text/units'

/** The watchdog's samples are too far apart for a lower limit. */
const minMicros = 100_000

/**
 * Parses the processor time that one call of a user's code may take.
 * @param name the option or the flag, for the message
 * @throws UsageError
 */
export function callLimitSeconds(time: string, name: string): number {
  try {
    const micros = parseDuration(time)
    if (micros >= minMicros) return micros / 1e6
  } catch {
    // Reported below, with examples that suit this limit.
  }
  throw new UsageError(
    `${name} is '${time}': expected a time of at least 100ms, such as 30s or 10m`,
  )
}
