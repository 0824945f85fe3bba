import type { FilmedVerdict } from '@quorate/core/film'

/** The violations of a run, earliest first. */
export function violationsOf(verdicts: readonly FilmedVerdict[]): FilmedVerdict[] {
  return verdicts
    .filter(({ status }) => status === 'violated')
    .sort((one, other) => one.atMicros - other.atMicros)
}
