import { secondsText } from '../../base/quantity.ts'
import type { Micros } from '../../model/index.ts'
import type { TestRun } from '../harness/test-run.ts'

const seconds = (micros: Micros) => secondsText(micros, { decimals: 0 })

/** For a run that has not held: how the length of its waits may have decided that. */
export function settlingAdvice({
  finalRounds,
  timeline,
  failure,
  holders,
}: TestRun): string | undefined {
  const { heldMicros, waitedMicros, gaveUp } = finalRounds
  if (heldMicros !== undefined) {
    const when =
      waitedMicros === undefined
        ? 'while it then waited'
        : `after a further wait of ${seconds(waitedMicros)}`
    return `everything held at ${seconds(heldMicros)}, and the run failed only ${when}. If your data is meant to expire, give settleMs: 0 in the system's file`
  }
  // No wait would undo what a process or a holder has done.
  return gaveUp && !failure && !holders?.deferred.length
    ? `the run gave up waiting at ${seconds(timeline.testMicros)}. If the system can take longer to settle after the faults, say how long with settleMs in its file`
    : undefined
}
