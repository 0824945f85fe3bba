/** Counts the tests in the reports of Vitest's runs, and finds the stages that failed. */
import { relative } from 'node:path'
import type { FileTime } from './processor-times.ts'
import { isUnexpected, reasonsIn, skipsIn, type Test } from './skips.ts'
import { stageOf } from './stages.ts'
import type { Tier } from './test-files.ts'
import { unlistedTools } from './tools.ts'

export interface FileReport {
  readonly path: string
  readonly status: string
  readonly tests: readonly Test[]
  /** The number of the file's tests that run in another tier. */
  readonly testsOfOtherTier: number
  readonly processorSeconds: number
}

/** What `reporter.ts` writes. */
export interface Report {
  readonly files: readonly FileReport[]
  /** Errors outside any test, such as unhandled rejections and crashed workers. */
  readonly unhandledErrors: number
}

/** One run of Vitest. */
export interface TierRun {
  readonly tier: Tier
  /** The test files that had to run, relative to the root. */
  readonly files: readonly string[]
  /** The files that the long tier would run. */
  readonly longFiles: readonly string[]
  readonly hasSucceeded: boolean
  /** Undefined if Vitest ended before it wrote its report. */
  readonly report: Report | undefined
}

interface Failure {
  readonly stages: readonly string[]
  readonly text: string
}

export interface Results {
  readonly passed: number
  readonly skipped: number
  readonly failures: readonly Failure[]
  readonly times: readonly FileTime[]
}

/** The results of a run that has ended before any test. */
export function failedRun(stages: readonly string[], text: string): Results {
  return { ...sum([]), failures: [{ stages, text }] }
}

const stagesOf = (files: readonly string[]) => [...new Set(files.map(stageOf))]

/**
 * Besides failed tests, these count as failures: a file that did not run or failed outside its tests, a test that was
 * skipped although it could run, a test that another run would miss, and an error that belongs to no file.
 * @param installed the tools that are there
 */
export function resultsOf(run: TierRun, root: string, installed: readonly string[]): Results {
  if (run.report === undefined)
    return failedRun(stagesOf(run.files), 'Vitest ended without a report')
  const reports = new Map(run.report.files.map((one) => [relative(root, one.path), one]))
  const files = [...new Set([...run.files, ...reports.keys()])]
  const results = sum(files.map((file) => resultsOfFile(run, file, reports.get(file), installed)))
  const hasFailedFile = run.report.files.some(({ status }) => status === 'failed')
  if (run.report.unhandledErrors === 0 && (run.hasSucceeded || hasFailedFile)) return results
  const text = 'Vitest failed outside the tests'
  return { ...results, failures: [...results.failures, { stages: stagesOf(run.files), text }] }
}

function resultsOfFile(
  run: TierRun,
  file: string,
  report: FileReport | undefined,
  installed: readonly string[],
): Results {
  const failure = (text: string) => ({ stages: stagesOf([file]), text: `${file}: ${text}` })
  if (report === undefined) return failedRun(stagesOf([file]), `${file}: did not run`)
  const { tests, processorSeconds } = report
  const times = [{ file, processorSeconds }]
  const passed = tests.filter(({ status }) => status === 'passed').length
  if (report.status === 'failed') {
    const titles = tests
      .filter(({ status }) => status === 'failed')
      .map(({ title, error }) => (error ? `${title}\n  ${error}` : title))
    const texts = titles.length > 0 ? titles : ['failed outside its tests']
    const skipped = tests.length - passed - titles.length
    return { passed, skipped, failures: texts.map(failure), times }
  }
  const skips = skipsIn(file, tests)
  // Only a long test may decide by itself that it has nothing to check.
  const unexpected = skips.filter(
    (skip) => isUnexpected(skip, installed) || (skip.isNote && run.tier !== 'test:long'),
  )
  return {
    passed,
    skipped: skips.length - unexpected.length,
    failures: [
      ...unexpected.map(({ reason }) => `a test that must run was skipped (${reason})`),
      ...gapsOf(run, file, report),
    ].map(failure),
    times,
  }
}

/** Why another run would miss a test of this file, such as a run of one stage on a new machine. */
function gapsOf({ tier, longFiles }: TierRun, file: string, report: FileReport): string[] {
  const gaps = unlistedTools(reasonsIn(report.tests), stageOf(file), tier).map(
    (tool) =>
      `a test needs ${tool}, which scripts/ci/tools.ts does not list for its stage and tier`,
  )
  if (report.testsOfOtherTier > 0 && !longFiles.includes(file))
    gaps.push(
      "no tier runs its long tests: write `tags: 'long'` or `longUnless` in the file itself",
    )
  return gaps
}

export function sum(all: readonly Results[]): Results {
  return {
    passed: all.reduce((total, { passed }) => total + passed, 0),
    skipped: all.reduce((total, { skipped }) => total + skipped, 0),
    failures: all.flatMap(({ failures }) => failures),
    times: all.flatMap(({ times }) => times),
  }
}

/** "N passed, N failed[, N skipped]" */
export function closingLine({ passed, failures, skipped }: Results): string {
  return `${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`
}
