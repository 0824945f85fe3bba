import { secondsText } from '@quorate/core/base/quantity'
import { diagramOfRun, type MessageDiagram } from '@quorate/core/diagram'
import {
  type Comparison,
  Experiment,
  planOf,
  replayCommand,
  type SweepReport,
  sizeText,
} from '@quorate/core/experiments'
import { displayName } from '@quorate/core/model'
import { firstViolation, jsonText } from '@quorate/core/user-systems/index'
import { foundCounterexample } from './check/check-counterexample.ts'
import type { CheckReport } from './check/check-report.ts'
import { withCodeOf } from './job-code.ts'
import { abridgedLines } from './output/abridged-diagram.ts'
import { displayedCommand, displayNameIn } from './output/display-names.ts'
import type { RunResult } from './run/run.ts'
import type { TestResult } from './user-systems/test-document.ts'

/** Longer lists of requests or failures are cut off. */
const maxListed = 20

/**
 * Fails a test unless the verdict in `result` is `held`, or is the verdict that the scenario expects. An inconclusive
 * result also fails the test, and so does the result of an aborted call.
 * @throws Error whose message has the counterexample
 */
export function assertHeld(
  result: CheckReport | RunResult | SweepReport | TestResult | Comparison,
): void {
  const lines = withCodeOf(result, () => failureLines(result))
  if (lines.length > 0) throw new Error(lines.join('\n'))
}

function failureLines(result: Parameters<typeof assertHeld>[0]): string[] {
  switch (result.schema) {
    case 'quorate.check/1':
      return checkLines(result)
    case 'quorate.run/1':
      return runLines(result)
    case 'quorate.sweep/1':
      return sweepLines(result)
    case 'quorate.test/1':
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

function checkLines(report: CheckReport): string[] {
  if (report.verdict === 'held') return []
  const found = foundCounterexample(report)
  return [
    `${displayNameIn(report.subject, report.subject)}: ${report.verdict}: ${report.because}`,
    ...(found?.replay.kind === 'run'
      ? [`replay: ${displayedCommand(replayCommand(found.replay.scenario))}`]
      : []),
    ...diagramLines(found?.diagram),
  ]
}

function runLines({ protocol, verdict, because, asExpected, replay, shrunk }: RunResult): string[] {
  if (asExpected ?? verdict === 'held') return []
  const reason = because ?? 'this is not what the scenario expects'
  const lines = [
    `${displayNameIn(protocol, protocol)}: ${verdict}: ${reason}`,
    `replay: ${displayedCommand(replay)}`,
  ]
  if (!shrunk) return lines
  const { scenario, to } = shrunk
  const diagram = diagramOfRun(new Experiment(planOf(scenario)).complete())
  return [
    ...lines,
    `shrunk to ${sizeText(to)}: ${displayedCommand(replayCommand(scenario))}`,
    ...diagramLines(diagram),
  ]
}

function sweepLines(report: SweepReport): string[] {
  const { failed, doneRuns, plannedRuns, crashed, verdicts, failures, sweep } = report
  const { protocol, expect } = sweep.scenario
  const inconclusive = expect === undefined ? verdicts.inconclusive : 0
  if (failed + inconclusive === 0 && doneRuns === plannedRuns) return []
  return [
    `${displayNameIn(protocol, protocol)}: of ${plannedRuns} runs, ${failed} failed, ${inconclusive} were inconclusive and ${plannedRuns - doneRuns} did not finish`,
    ...failures
      .slice(0, maxListed)
      .flatMap(({ seed, because, replay, shrunk }) => [
        `seed ${seed}: ${because}`,
        `  replay: ${displayedCommand(shrunk?.replay ?? replay)}`,
      ]),
    ...crashed.slice(0, maxListed).map(({ run, message }) => `run ${run} crashed: ${message}`),
  ]
}

function testLines(result: TestResult): string[] {
  const { workload, seed, verdict, properties, shrunk, replay, store } = result
  if (verdict === 'held') return []
  const property =
    firstViolation(result) ?? properties.find((one) => one.verdict !== 'held' && one.detail)
  const name = property && displayName(undefined, property.name)
  const requests = (shrunk?.requests ?? []).map(
    ({ atMicros, client, f, value }) =>
      `  at ${secondsText(atMicros, { maxDecimals: 6 })}, client ${client}: ${f} ${jsonText(value)}`,
  )
  return [
    `${workload}, seed ${seed}: ${verdict}: ${[name, property?.detail].filter(Boolean).join(': ')}`,
    ...(shrunk ? [`shrunk: ${shrunk.detail ?? name}`] : []),
    ...(shrunk?.faults ?? []).map((fault) => `  fault ${fault}`),
    ...requests.slice(0, maxListed),
    ...(requests.length > maxListed ? [`  and ${requests.length - maxListed} more requests`] : []),
    `replay: ${replay}`,
    ...(store === undefined ? [] : [`report: ${store}`]),
  ]
}

function diagramLines(diagram: MessageDiagram | undefined): string[] {
  return diagram ? ['', ...abridgedLines(diagram, 120)] : []
}
