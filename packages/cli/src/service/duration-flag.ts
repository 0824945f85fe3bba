import { timeMicros } from '@quorate/jobs/input/time-options'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'

/** Reads a flag such as `--timeout 5s`, for commander. */
export function durationMs(flag: string, maxMinutes: number): (text: string) => number {
  return (text) => {
    const valueMs = Math.ceil(withUsageErrors(() => timeMicros(text, `--${flag}`)) / 1_000)
    if (valueMs > 0 && valueMs <= maxMinutes * 60_000) return valueMs
    throw new UsageError(`--${flag} is '${text}': it must be from 1ms to ${maxMinutes}min`)
  }
}
