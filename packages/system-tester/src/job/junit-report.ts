import { element, escaped } from '@quorate/reports/diagram/markup'
import { explanationReport } from '@quorate/reports/output/explanation-report'
import type { Finding } from './test-finding.ts'

/** A JUnit report with one test case per seed, and one for each assertion that must sometimes hold. */
export function junitReport(finding: Finding, replayOf: (seed: number) => string): string {
  const { shown, explanation, seeds, wallSeconds, shard } = finding
  // Every shard has a test case for each assertion, and CI tells those cases apart by this name.
  const part = shard ? `, shard ${shard.index}/${shard.count}` : ''
  const name = `quorate test ${shown.run.workload.name}${part}`
  // Whether any seed had the evidence that some lack is a test case of its own.
  const ofSeeds = seeds
    .filter((one) => !one.lacksOnlyEvidence)
    .map(({ seed, verdict, property, detail, wallSeconds: seconds }) => {
      const steps =
        explanation && shown.report.seed === seed
          ? ['', ...explanationReport(explanation, { columns: Number.POSITIVE_INFINITY })]
          : []
      return {
        title: `seed ${seed}`,
        verdict,
        seconds,
        property,
        lines: [detail ?? '', replayOf(seed), ...steps],
      }
    })
  const ofAssertions = shown.report.properties
    .filter((one) => one.name.startsWith('sometimes: ') || (one.needsOneSeed && one.detail))
    .map(({ name: title, verdict, detail = '' }) => ({
      title,
      verdict,
      seconds: 0,
      property: title,
      lines: [detail],
    }))
  const all = [...ofSeeds, ...ofAssertions]
  const cases = all.map(({ title, verdict, seconds, property, lines }) => {
    const kind = verdict === 'violated' ? 'failure' : 'error'
    const why = element(
      kind,
      { type: verdict, message: `${property}: ${lines[0]}` },
      escaped(lines.join('\n')),
    )
    return element(
      'testcase',
      { classname: name, name: title, time: seconds },
      verdict === 'held' ? '' : why,
    )
  })
  const count = (verdict: string) => all.filter((one) => one.verdict === verdict).length
  const totals = {
    name,
    tests: all.length,
    failures: count('violated'),
    errors: count('inconclusive'),
    time: wallSeconds,
  }
  return documentOf(totals, cases)
}

/** The report of a test that could not run. */
export function junitReportOfError(message: string): string {
  const name = 'quorate test'
  const error = element('error', { type: 'setup', message }, escaped(message))
  const testCase = element('testcase', { classname: name, name: 'setup', time: 0 }, error)
  return documentOf({ name, tests: 1, failures: 0, errors: 1, time: 0 }, [testCase])
}

function documentOf(
  totals: { readonly [name: string]: string | number },
  cases: readonly string[],
): string {
  const suite = element('testsuite', totals, `\n${cases.join('\n')}\n`)
  return `<?xml version="1.0" encoding="UTF-8"?>\n${element('testsuites', totals, `\n${suite}\n`)}\n`
}
