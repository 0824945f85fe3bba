import { secondsText } from '../../base/quantity.ts'
import type { Micros } from '../../model/index.ts'
import type { TestRun } from '../harness/test-run.ts'

const seconds = (micros: Micros) => secondsText(micros, { decimals: 0 })

/** For a run that has not held: how the length of its waits may have decided that. */
export function settlingAdvice(run: TestRun): string | undefined {
  const { finalRounds, timeline, failure, holders, workload } = run
  const { heldMicros, waitedMicros, gaveUp } = finalRounds
  if (heldMicros !== undefined) {
    const when =
      waitedMicros === undefined
        ? 'while it then waited'
        : `after a further wait of ${seconds(waitedMicros)}`
    const advice = workload.system?.settleMicros
      ? '. The wait is never shorter than settleMs'
      : ". If your data is meant to expire, give settleMs: 0 in the system's file"
    return `everything held at ${seconds(heldMicros)}, and the run failed only ${when}${advice}`
  }
  // No wait would undo what a process or a holder has done.
  return gaveUp && !failure && !holders?.deferred.length
    ? `the run gave up waiting at ${seconds(timeline.testMicros)}. If the system can take longer to settle after the faults, say how long with settleMs in its file`
    : undefined
}
