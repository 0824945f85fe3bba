import { withUsageErrors } from '../usage-error.ts'
import { timeMicros, timeWithin } from './time-options.ts'

/** The processor time that one call of a user's code may take. The watchdog cannot measure less than its minimum. */
export const callLimit = timeWithin('100ms', '1000h')

/**
 * @param name the option or the flag, for the message
 * @throws UsageError
 */
export function callLimitSeconds(time: string | undefined, name: string): number | undefined {
  if (time === undefined) return undefined
  withUsageErrors(() => callLimit.parse?.(time, name))
  return timeMicros(time, name) / 1e6
}
