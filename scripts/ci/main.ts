/** The command `.ci/run`: reads its arguments, chooses the stages and runs them. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { maxOf } from '../../packages/primitives/src/long-lists.ts'
import { stagesSince } from './changes.ts'
import { recordTimes } from './processor-times.ts'
import { closingLine, type Results } from './results.ts'
import { runStages } from './run-stages.ts'
import { descriptionOf, lintStage, stageNames, stageOf } from './stages.ts'
import { type Tier, testFilesOf } from './test-files.ts'

const nameWidth = maxOf(stageNames.map(({ length }) => length))
const row = (name: string, text: string) => `${name.padEnd(nameWidth)}  ${text}`.trimEnd()

const usage = `Usage: .ci/run [long] [STAGE...] [--since COMMIT] [--failed] [--list]

A stage is a package, or another top-level folder that has tests.
Without arguments, it runs all stages. A lint or type error stops the run before the tests.

  long            run the long tests of the chosen stages, instead of their other tests and the linters
  --since COMMIT  the stages that the changes since COMMIT can affect, including uncommitted changes
  --failed        the stages that failed or did not finish when they last ran
  --list          print the chosen stages, and do not run them

Without "long", --since and --failed always include "${lintStage}". Stages and flags add up.

Stages:
${stageNames.map((name) => `  ${row(name, descriptionOf(name))}`).join('\n')}

Examples:
  .ci/run --since HEAD
  .ci/run lint bitcoin
  .ci/run long bitcoin
  .ci/run --failed --since HEAD~3 --list`

const { values, positionals } = readArguments()
const isLong = positionals.includes('long')
const command = isLong ? '.ci/run long' : '.ci/run'
const tiers: Tier[] = isLong ? ['test:long'] : ['test', 'test:slow']
const withLongTests = stagesWithTests('test:long')
const withOtherTests = stagesWithTests('test', 'test:slow')
/** The stages that have something to run. Some have no long tests, and some have only those. */
const available = isLong
  ? withLongTests
  : stageNames.filter((name) => withOtherTests.includes(name) || !withLongTests.includes(name))

/** The stages that have not passed since they last started, one per line. */
const failedFile = isLong ? '.ci/failed-long' : '.ci/failed'

const timesFile = `node_modules/.cache/processor-times${isLong ? '-long' : ''}.txt`

function stagesWithTests(...inTiers: Tier[]): string[] {
  const owners = new Set(inTiers.flatMap(testFilesOf).map(stageOf))
  return stageNames.filter((name) => owners.has(name))
}

function readFailed(): string[] {
  return existsSync(failedFile) ? readFileSync(failedFile, 'utf8').split('\n') : []
}

function writeFailed(names: readonly string[]): void {
  const failed = stageNames.filter((name) => names.includes(name))
  if (failed.length === 0) rmSync(failedFile, { force: true })
  else writeFileSync(failedFile, `${failed.join('\n')}\n`)
}

function refuse(reason: string): never {
  console.error(`.ci/run: ${reason}`)
  process.exit(2)
}

function readArguments() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        since: { type: 'string', multiple: true },
        failed: { type: 'boolean' },
        list: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    })
  } catch (error) {
    return refuse(`${(error as Error).message.split(/\.\s/)[0]}. See .ci/run --help.`)
  }
}

/** The chosen stages in their order, each with the reason for which a flag chose it. */
function choose(
  named: readonly string[],
  { since = [], failed = false }: { since?: readonly string[]; failed?: boolean },
): Map<string, string> {
  const unknown = named.find((name) => !stageNames.includes(name))
  if (unknown !== undefined)
    refuse(`there is no stage "${unknown}". The stages are ${stageNames.join(', ')}.`)
  const empty = named.find((name) => !available.includes(name))
  if (empty !== undefined)
    refuse(
      isLong
        ? `there are no long tests in ${empty}. See .ci/run long --list.`
        : `all tests of ${empty} are long. Run .ci/run long ${empty}.`,
    )
  const hasFlag = since.length > 0 || failed
  const reasons = new Map(
    (named.length > 0 || hasFlag ? named : stageNames).map((name) => [name, '']),
  )
  for (const commit of since) {
    const affected = stagesSince(commit) ?? refuse(`--since: there is no commit "${commit}".`)
    for (const [name, reason] of affected) reasons.set(name, reason)
  }
  if (failed) for (const name of readFailed()) reasons.set(name, 'it has not passed')
  if (hasFlag && !isLong) reasons.set(lintStage, 'it always runs')
  return new Map(
    available.filter((name) => reasons.has(name)).map((name) => [name, reasons.get(name) ?? '']),
  )
}

function printResults(results: Results, notes: readonly string[]): void {
  for (const line of recordTimes(results.times, timesFile)) console.log(line)
  for (const { text } of results.failures) console.log(`FAILED ${text}`)
  for (const note of notes) console.log(note)
  console.log(closingLine(results))
  process.exitCode = results.failures.length === 0 ? 0 : 1
}

async function runAndRecord(chosen: readonly string[]): Promise<void> {
  const failedBefore = readFailed()
  // An interrupted run leaves its stages in the file.
  writeFailed([...failedBefore, ...chosen])
  const results = await runStages(chosen, tiers)
  const failed = chosen.filter((name) => results.failures.some((one) => one.stages.includes(name)))
  writeFailed([...failedBefore.filter((name) => !chosen.includes(name)), ...failed])
  const others = available.filter((name) => !chosen.includes(name))
  printResults(results, [
    ...(failed.length > 0
      ? [`Not passed: ${failed.join(', ')}. Repeat with ${command} --failed`]
      : []),
    ...(others.length > 0 ? [`Not run: ${others.join(', ')}`] : []),
  ])
}

if (values.help) {
  console.log(usage)
} else {
  const chosen = choose(
    positionals.filter((word) => word !== 'long'),
    values,
  )
  for (const [name, reason] of chosen) {
    if (values.list || reason !== '') console.log(row(name, reason))
  }
  if (chosen.size === 0) console.error('No stage is chosen.')
  else if (!values.list) await runAndRecord([...chosen.keys()])
}
