import { pluralize } from '@quorate/primitives/quantity'
import type { FunctionCoverage, FunctionNeverRun } from './coverage-facts.ts'

const maxListed = 6

/** What the headline must add to a verdict, if anything. */
export function coverageDoubt(coverage: FunctionCoverage): string | undefined {
  const { functionsNeverRun, hostsWithoutCoverage } = coverage
  if (functionsNeverRun.length === 0) return undefined
  const functions = pluralize(functionsNeverRun.length, 'function')
  return `${functions} ${hostsWithoutCoverage.length > 0 ? 'may never have run' : 'never ran'}`
}

/** Labels and texts. If many functions never ran, only the longest are named. */
export function coverageRows(coverage: FunctionCoverage): [label: string, text: string][] {
  const { functionsNeverRun: all, hostsWithoutCoverage, filesWithoutCoverage } = coverage
  const lengthOf = ({ line, endLine }: FunctionNeverRun) => endLine - line
  const longest = all.toSorted((a, b) => lengthOf(b) - lengthOf(a)).slice(0, maxListed)
  const named = all.filter((one) => longest.includes(one)).map(functionText)
  const shorter = all.length - named.length
  const more = shorter > 0 ? `; and ${shorter} more, which --json and report.html list` : ''
  const lost = hostsWithoutCoverage.map(({ host, seed }) => `${host} in seed ${seed}`)
  const gaps = [
    lost.length > 0 && `${firstOf(lost)} did not report which functions had run`,
    filesWithoutCoverage.length > 0 &&
      `another loader has changed ${firstOf(filesWithoutCoverage)}, so functions there are not listed`,
  ].filter((gap) => gap !== false)
  const rows: [string, string][] = [
    ['never ran', named.join('; ') + more],
    ['no coverage', gaps.join('; ')],
  ]
  return rows.filter(([, text]) => text !== '')
}

/** `server.ts:61-63 (retry)`. */
export function functionText({ file, line, endLine, name }: FunctionNeverRun): string {
  return `${file}:${line}${endLine > line ? `-${endLine}` : ''}${name ? ` (${name})` : ''}`
}

function firstOf([first, ...others]: readonly string[]): string {
  return `${first}${others.length > 0 ? ` and ${others.length} more` : ''}`
}
