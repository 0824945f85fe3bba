/**
 * Prints what a test run skipped and why, and then its last line, "N passed, N failed[, N skipped]", from
 * Vitest's JSON reports. Usage: count-tests.ts 'INSTALLED TOOLS' REPORT...
 * A file that fails before its first test counts as one failure, and so do an empty report and a test that
 * was skipped without a reason, or although its tools are installed.
 * Exits 1 unless something passed and nothing failed.
 */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { toolsNamedIn } from './testing/tools.ts'

type Test = {
  status: string
  title: string
  ancestorTitles: string[]
}
type TestFile = { name: string; status: string; assertionResults: Test[] }

type Report = { success: boolean; testResults: TestFile[] }

function reportOf(text: string): Report {
  if (text.trim() === '') return { success: false, testResults: [] }
  return JSON.parse(text) as Report
}

function failuresIn({ success, testResults }: Report): number {
  const failures = testResults.flatMap<Test | TestFile>((file) => {
    const tests = file.assertionResults.filter(({ status }) => status === 'failed')
    return tests.length === 0 && file.status === 'failed' ? [file] : tests
  })
  return Math.max(failures.length, success ? 0 : 1)
}

/** The closing line for the reports, and whether the run was sound. */
export function closingLine(
  texts: string[],
  installed: string[] = [],
): { line: string; sound: boolean } {
  const reports = texts.map(reportOf)
  const tests = reports.flatMap(({ testResults }) =>
    testResults.flatMap((file) => file.assertionResults),
  )
  const passed = tests.filter(({ status }) => status === 'passed').length
  const skips = skipsIn(reports)
  const unexpected = skips.filter(({ reason }) => isUnexpected(reason, installed)).length
  const failed = reports.reduce((sum, report) => sum + failuresIn(report), unexpected)
  const skipped = skips.length - unexpected
  return {
    line: `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`,
    sound: failed === 0 && passed > 0,
  }
}

const hasRun = ({ status }: Test) => status === 'passed' || status === 'failed'

/** Titles end in their reason: `(needs X)`, `(skipped: X)`, `, skipped without X` or `, unless there is no X`. */
const reasonInTitle = /\((?:skipped:? |(?=needs ))(.*)\)$|, (?:skipped |(?=unless there ))(.*)$/

const noReason = 'no reason in the title'

function skipReason(test: Test, file: TestFile): string {
  // A suite's reason does not apply if some of its tests ran.
  const suites = test.ancestorTitles.filter(
    (suite) =>
      !file.assertionResults.some((one) => hasRun(one) && one.ancestorTitles.includes(suite)),
  )
  const match = [...suites, test.title].map((title) => reasonInTitle.exec(title)).find(Boolean)
  return match?.[1] ?? match?.[2] ?? noReason
}

function skipsIn(reports: Report[]): { file: string; reason: string }[] {
  const files = reports.flatMap(({ testResults }) => testResults)
  return files.flatMap((file) =>
    file.assertionResults
      .filter((test) => !hasRun(test))
      .map((test) => ({ file: file.name, reason: skipReason(test, file) })),
  )
}

function isUnexpected(reason: string, installed: string[]): boolean {
  const tools = toolsNamedIn(reason)
  return (
    reason === noReason || (tools.length > 0 && tools.every((tool) => installed.includes(tool)))
  )
}

/** One line for each reason, with the number of skipped tests and their files. The most frequent is first. */
export function skipLines(texts: string[], installed: string[] = []): string[] {
  return [...Map.groupBy(skipsIn(texts.map(reportOf)), ({ reason }) => reason)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([reason, tests]) => {
      const files = [...new Set(tests.map(({ file }) => file))]
      const where =
        files.length > 2 ? `${files.length} files` : files.map((file) => basename(file)).join(', ')
      const failure = isUnexpected(reason, installed) ? ': FAILED, because it must run' : ''
      return `Skipped ${tests.length} in ${where} (${reason})${failure}`
    })
}

if (import.meta.main) {
  const installed = (process.argv[2] ?? '').split(/\s+/)
  const texts = process.argv.slice(3).map((file) => readFileSync(file, 'utf8'))
  const { line, sound } = closingLine(texts, installed)
  for (const skipLine of skipLines(texts, installed)) process.stdout.write(`${skipLine}\n`)
  process.stdout.write(`${line}\n`)
  if (!sound) process.exitCode = 1
}
