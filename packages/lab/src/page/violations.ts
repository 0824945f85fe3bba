import type { RecordedVerdict } from '@quorate/core/recording'

/** The violations of a run, earliest first. */
export function violationsOf(verdicts: readonly RecordedVerdict[]): RecordedVerdict[] {
  return verdicts
    .filter(({ status }) => status === 'violated')
    .sort((one, other) => one.atMicros - other.atMicros)
}
