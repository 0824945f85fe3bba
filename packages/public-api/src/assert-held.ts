import type { Comparison } from '@quorate/comparison/measurements/comparison'
import type { CheckReport } from '@quorate/protocol-checker/check-report'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { explanationReport } from '@quorate/reports/output/explanation-report'
import type { RunResult } from '@quorate/simulator/run/run'
import type { SweepResult } from '@quorate/simulator/sweep/sweep'
import type { SweepReport } from '@quorate/simulator/sweep-rows'
import { firstViolation } from '@quorate/system-tester'
import type { TestResult } from '@quorate/system-tester/job/test-document'
import { withCodeOf } from '@quorate/user-code/job-code'

/** A longer list of failures is cut off. */
const maxListed = 20

/**
 * Fails a test unless the verdict in `result` is `held`, or is the verdict that the scenario expects. An inconclusive
 * result also fails the test, and so does the result of an aborted call.
 * @throws Error whose message has the explanation of the violation
 */
export function assertHeld(
  result: CheckReport | RunResult | SweepReport | TestResult | Comparison,
): void {
  const lines = withCodeOf(result, () => failureLines(result))
  if (lines.length > 0) throw new Error(lines.join('\n'))
}

function failureLines(result: Parameters<typeof assertHeld>[0]): string[] {
  switch (result.schema) {
    case 'quorate.check/2':
      return checkLines(result)
    case 'quorate.run/2':
      return runLines(result)
    case 'quorate.sweep/2':
      return sweepLines(result)
    case 'quorate.test/2':
      return testLines(result)
    case 'quorate.compare/1':
      return result.protocols
        .filter(({ verdict }) => verdict !== 'held')
        .map(({ protocol, verdict, because }) => `${protocol}: ${verdict}: ${because}`)
    default:
      // Otherwise a forgotten `await` would pass.
      throw new TypeError(
        'assertHeld takes the awaited result of check, run, sweep, test or compare',
      )
  }
}

function checkLines({ subject, verdict, because, explanation }: CheckReport): string[] {
  if (verdict === 'held') return []
  return explained(explanation, verdict) ?? [`${subject}: ${verdict}: ${because}`]
}

function runLines(result: RunResult): string[] {
  const { protocol, verdict, because, asExpected, replay, explanation } = result
  if (asExpected ?? verdict === 'held') return []
  const reason = because ?? 'this is not what the scenario expects'
  return explained(explanation) ?? [`${protocol}: ${verdict}: ${reason}`, `replay: ${replay}`]
}

function sweepLines(report: SweepResult): string[] {
  const { failed, doneRuns, plannedRuns, crashed, verdicts, failures, sweep } = report
  const { protocol, expect } = sweep.scenario
  const inconclusive = expect === undefined ? verdicts.inconclusive : 0
  if (failed + inconclusive === 0 && doneRuns === plannedRuns) return []
  const first = explained(report.explanation)
  return [
    ...(first ? [...first, ''] : []),
    `${protocol}: of ${plannedRuns} runs, ${failed} failed, ${inconclusive} were inconclusive and ${plannedRuns - doneRuns} did not finish`,
    ...failures
      .slice(0, maxListed)
      .flatMap(({ seed, because, replay, shrunk }) => [
        `seed ${seed}: ${because}`,
        `  replay: ${shrunk?.replay ?? replay}`,
      ]),
    ...crashed.slice(0, maxListed).map(({ run, message }) => `run ${run} crashed: ${message}`),
  ]
}

function testLines(result: TestResult): string[] {
  const { workload, seed, verdict, properties, explanation, replay, store } = result
  if (verdict === 'held') return []
  const property =
    firstViolation(result) ?? properties.find((one) => one.verdict !== 'held' && one.detail)
  const why = [property?.name, property?.detail].filter(Boolean).join(': ')
  return [
    ...(explained(explanation) ?? [
      `${workload}, seed ${seed}: ${verdict}: ${why}`,
      `replay: ${replay}`,
    ]),
    ...(store === undefined ? [] : [`report: ${store}`]),
  ]
}

function explained(
  explanation: Explanation | undefined,
  verdict?: CheckReport['verdict'],
): string[] | undefined {
  return (
    explanation && explanationReport(explanation, { columns: Number.POSITIVE_INFINITY, verdict })
  )
}
