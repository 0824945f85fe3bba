/**
 * Does `quorate test` find real bugs in released Raft libraries? The nodes report only the standard facts. We knew
 * all these bugs when we designed the search, so the result is no held-out figure.
 *
 * npm run bench -- libraries [--only SEARCH]... [--seconds 300] [--seed 1]
 *
 * A search goes on past each violation, until it has found its bugs or has used that much processor time. A violation
 * counts only if `libraries/searches.ts` attributes it to the bug. The runs that check this are not timed.
 */
import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { secondsText } from '@quorate/primitives/quantity'
import type { Fix } from './libraries/fixes.ts'
import { pythonLibrary } from './libraries/python-library.ts'
import { type KnownBug, type Search, searches } from './libraries/searches.ts'
import { type TestResult, timedTest, violationOf } from './libraries/timed-test.ts'
import { refuse } from './refuse.ts'
import { sized } from './size.ts'

const names = searches.map(({ name }) => name)
const { values } = parseArgs({
  options: {
    // The tiny size takes a search that needs no download from PyPI.
    only: { type: 'string', multiple: true, default: sized(names, ['hashicorp-snapshots']) },
    seconds: { type: 'string', default: sized('300', '1') },
    seed: { type: 'string', default: '1' },
  },
})
const unknown = values.only.find((name) => !names.includes(name))
if (unknown !== undefined) refuse(`--only is '${unknown}': choose from ${names.join(', ')}`)
const [maxSeconds, firstSeed] = [integerOf('seconds'), integerOf('seed')]
/** The processor time is known only when a command has ended. */
const seedsPerCommand = sized(20, 1)
const scratch = mkdtempSync(join(tmpdir(), 'quorate-bench-'))

try {
  const chosen = searches.filter(({ name }) => values.only.includes(name)).filter(canRun)
  const found = chosen.reduce((sum, search) => sum + measure(search), 0)
  console.log(`\nfound ${found} of ${chosen.flatMap(({ bugs }) => bugs).length}`)
} finally {
  rmSync(scratch, { recursive: true, force: true })
}

function integerOf(flag: 'seconds' | 'seed'): number {
  const value = Number(values[flag])
  if (Number.isInteger(value) && value > 0) return value
  return refuse(`--${flag} is '${values[flag]}': expected a positive integer`)
}

function canRun({ name, requirements }: Search): boolean {
  const tool = requirements ? 'python3' : 'go'
  const isInstalled = spawnSync(tool, ['--help']).error === undefined
  if (!isInstalled) console.log(`${name} is skipped: it needs ${tool}`)
  return isInstalled
}

/** Returns how many of its bugs the search has found in time. */
function measure(search: Search): number {
  const past = Object.keys(search.past ?? {}).map((bug) => `, with ${bug} fixed`)
  console.log(
    `\n${search.name}: ${search.requirements?.[0] ?? search.bin}${past.join('')}, ${search.flags}`,
  )
  const missing = new Set(search.bugs)
  let [seed, seconds] = [firstSeed, 0]
  while (missing.size > 0 && seconds < maxSeconds) {
    const { result, seconds: used } = run(search, seed, seedsPerCommand)
    seconds += used
    seed += result.runs.length
    const violation = violationOf(result)
    if (violation === undefined) continue
    const bug = [...missing].find((one) => isCausedBy(one, search, result, violation))
    if (bug && seconds <= maxSeconds) missing.delete(bug)
    const label = bug
      ? `${bug.name} ${seconds <= maxSeconds ? 'found' : 'too late'}`
      : 'passed over'
    console.log(
      `  ${label.padEnd(12)} seed ${result.seed}, ${secondsText(seconds * 1e6, { decimals: 0 })}  ${violation}`,
    )
  }
  for (const { name } of missing)
    console.log(
      `  ${`${name} missed`.padEnd(12)} ${seed - firstSeed} seeds, ${secondsText(seconds * 1e6, { decimals: 0 })}`,
    )
  return search.bugs.length - missing.size
}

function run(search: Search, seed: number, count: number, more: readonly Fix[] = []) {
  const { bin, requirements, past = {}, flags } = search
  const library =
    requirements && pythonLibrary(requirements, [...Object.values(past), ...more], scratch)
  const seeds = ['--seed', `${seed}`, '--test-count', `${count}`]
  return timedTest(bin, [...flags.split(' '), ...seeds, '--store', scratch], library)
}

function isCausedBy(bug: KnownBug, search: Search, result: TestResult, violation: string): boolean {
  const { violation: symptom, fix, log } = bug
  if (!symptom?.test(violation)) return false
  if (fix) {
    const fixed = run(search, result.seed, 1, [fix]).result
    const next = violationOf(fixed)
    return next === undefined || (!symptom.test(next) && fixed.testSeconds > result.testSeconds)
  }
  if (!log) return true
  const files = globSync(join(result.store, 'node-logs/*'))
  return files.some((file) => (readFileSync(file, 'utf8').match(log)?.length ?? 0) >= 10)
}
