/** Counts the tests in the reports of Vitest's runs, and finds the stages that failed. */
import { relative } from 'node:path'
import { isUnexpected, skipsIn, type Test } from './skips.ts'
import { stageOf } from './stages.ts'

interface FileReport {
  readonly path: string
  readonly status: string
  readonly tests: readonly Test[]
}

/** What `reporter.ts` writes. */
export interface Report {
  readonly files: readonly FileReport[]
  /** Errors outside any test, such as unhandled rejections and crashed workers. */
  readonly unhandledErrors: number
}

/** One run of Vitest. */
export interface TierRun {
  /** The test files that had to run, relative to the root. */
  readonly files: readonly string[]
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
}

const stagesOf = (files: readonly string[]) => [
  ...new Set(files.flatMap((file) => stageOf(file) ?? [])),
]

/**
 * Besides failed tests, these count as failures: a file that did not run or failed outside its tests, a test that was
 * skipped although it could run, and an error that belongs to no file.
 * @param installed the tools that are there
 */
export function resultsOf(run: TierRun, root: string, installed: readonly string[]): Results {
  if (run.report === undefined) {
    const text = 'Vitest ended without a report'
    return { passed: 0, skipped: 0, failures: [{ stages: stagesOf(run.files), text }] }
  }
  const reports = new Map(run.report.files.map((one) => [relative(root, one.path), one]))
  const files = [...new Set([...run.files, ...reports.keys()])]
  const results = sum(files.map((file) => resultsOfFile(file, reports.get(file), installed)))
  const hasFailedFile = run.report.files.some(({ status }) => status === 'failed')
  if (run.report.unhandledErrors === 0 && (run.hasSucceeded || hasFailedFile)) return results
  const text = 'Vitest failed outside the tests'
  return { ...results, failures: [...results.failures, { stages: stagesOf(run.files), text }] }
}

function resultsOfFile(
  file: string,
  report: FileReport | undefined,
  installed: readonly string[],
): Results {
  const failure = (text: string) => ({ stages: stagesOf([file]), text: `${file}: ${text}` })
  if (report === undefined) return { passed: 0, skipped: 0, failures: [failure('did not run')] }
  const tests = report.tests
  const passed = tests.filter(({ status }) => status === 'passed').length
  if (report.status === 'failed') {
    const titles = tests
      .filter(({ status }) => status === 'failed')
      .map(({ title, error }) => (error ? `${title}\n  ${error}` : title))
    const texts = titles.length > 0 ? titles : ['failed outside its tests']
    return { passed, skipped: tests.length - passed - titles.length, failures: texts.map(failure) }
  }
  const skips = skipsIn(file, tests)
  const unexpected = skips.filter((skip) => isUnexpected(skip, installed))
  return {
    passed,
    skipped: skips.length - unexpected.length,
    failures: unexpected.map(({ reason }) =>
      failure(`a test that must run was skipped (${reason})`),
    ),
  }
}

export function sum(all: readonly Results[]): Results {
  return {
    passed: all.reduce((total, { passed }) => total + passed, 0),
    skipped: all.reduce((total, { skipped }) => total + skipped, 0),
    failures: all.flatMap(({ failures }) => failures),
  }
}

/** "N passed, N failed[, N skipped]" */
export function closingLine({ passed, failures, skipped }: Results): string {
  return `${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`
}
