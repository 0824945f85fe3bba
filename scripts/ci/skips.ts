/** Says which tests were skipped, and why. A test gives its reason at the end of its title. */
import { basename } from 'node:path'
import { toolsNamedIn } from './tools.ts'

export interface Test {
  readonly status: string
  readonly title: string
  readonly ancestorTitles: readonly string[]
  /** The first line of a failed test's error. */
  readonly error?: string | undefined
  /** The reason with which a running test has skipped itself. */
  readonly note?: string | undefined
}

export interface Skip {
  readonly file: string
  readonly reason: string
  /** The reason comes from the test's own call of `skip`, and not from a title. */
  readonly isNote?: true
}

/** Titles end in their reason: `(needs X)`, `(skipped: X)`, `, skipped without X` or `, unless there is no X`. */
const reasonInTitle = /\((?:skipped:? |(?=needs ))(.*)\)$|, (?:skipped |(?=unless there ))(.*)$/

const noReason = 'no reason in the title'

const hasRun = ({ status }: Test) => status === 'passed' || status === 'failed'

function reasonIn(title: string): string | undefined {
  const match = reasonInTitle.exec(title)
  return match?.[1] ?? match?.[2]
}

/** The reasons for which these tests may be skipped, whether or not they were. */
export function reasonsIn(tests: readonly Test[]): string[] {
  const titles = new Set(tests.flatMap(({ title, ancestorTitles }) => [...ancestorTitles, title]))
  const notes = tests.flatMap(({ note }) => note ?? [])
  return [...[...titles].flatMap((title) => reasonIn(title) ?? []), ...notes]
}

export function skipsIn(file: string, tests: readonly Test[]): Skip[] {
  // A suite's reason does not apply if some of its tests ran.
  const suitesThatRan = new Set(tests.filter(hasRun).flatMap((test) => test.ancestorTitles))
  return tests
    .filter((test) => !hasRun(test))
    .map(({ title, ancestorTitles, note }) => {
      const titles = [...ancestorTitles.filter((suite) => !suitesThatRan.has(suite)), title]
      const reason = titles.map(reasonIn).find(Boolean)
      if (reason === undefined && note !== undefined) return { file, reason: note, isNote: true }
      return { file, reason: reason ?? noReason }
    })
}

/** Whether a test was skipped without a reason, or although its tools are installed. */
export function isUnexpected({ reason }: Skip, installed: readonly string[]): boolean {
  const tools = toolsNamedIn(reason)
  return (
    reason === noReason || (tools.length > 0 && tools.every((tool) => installed.includes(tool)))
  )
}

/** How `npm test` ends. A newcomer has none of the outside tools, and does not need a list of them. */
export function quickTierLine(skips: readonly Skip[]): string {
  return skips.length === 0
    ? 'No test was skipped. To run the slow tests too: .ci/run'
    : `Skipped ${skips.length} that need outside tools or data. To run those and the slow tests: .ci/run`
}

/** One line for each reason, with the number of skipped tests and their files. The most frequent is first. */
export function skipLines(skips: readonly Skip[]): string[] {
  return [...Map.groupBy(skips, ({ reason }) => reason)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([reason, tests]) => {
      const files = [...new Set(tests.map(({ file }) => file))]
      const where =
        files.length > 2 ? `${files.length} files` : files.map((file) => basename(file)).join(', ')
      return `Skipped ${tests.length} in ${where} (${reason})`
    })
}
