/**
 * The campaign: every protocol must survive many runs in chaos, and every planted bug must be found: by
 * chaos or, if the bug's declaration says so, by the model checker. It prints a line for each, with the
 * commands that replay the failures, and at the end a table of what found each planted bug, and how
 * soon.
 *
 *   npm run campaign                          1,000 runs of each protocol, hunts of up to 3,000
 *   npm run campaign -- --runs 500 --only raft
 *   npm run campaign -- --tests               the randomised tests instead, with 20 times their cases
 */

import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { addAll } from '@quorate/protocol-api'
import { catalogue } from '@quorate/protocols'
import { campaignVariants, storeVariants } from '@quorate/simulator/experiments'
import { ThreadPool } from '../packages/user-code/src/threads/thread-pool.ts'
import { type Finding, findingsText } from './campaign-findings.ts'
import { runScaledTests } from './campaign-tests.ts'
import type { Failure, Task, TaskResult } from './campaign-worker.ts'

const runsPerTask = 100
/** A longer command is not shown: the command above it shrinks the run again. */
const maxCommandLength = 1_500

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '1000' },
    hunt: { type: 'string', default: '3000' },
    first: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
    tests: { type: 'boolean', default: false },
  },
})
if (values.tests) process.exit(runScaledTests(values.only))

const runs = Number(values.runs)
const maxHunt = Number(values.hunt)
const firstSeed = Number(values.first)

interface Survival {
  runs: number
  events: number
  faults: number
  decisions: number
  readonly failures: Failure[]
}

const tasks = tasksOf()
const survivals = new Map<string, Survival>()
const findings: Finding[] = []
let failed = 0
let done = 0
const total = tasks.length
const started = performance.now()

const pool = new ThreadPool<Task, TaskResult>(
  new URL('./campaign-worker.ts', import.meta.url),
  Math.min(2, availableParallelism()),
)
await Promise.all(
  tasks.map(async (task) => note({ ...(await pool.run(task)), variant: nameOf(task) })),
)
await pool.close()
report()

/**
 * All tasks, the longest first: the runs of protocols without bugs, in pieces, then the searches for
 * planted bugs.
 */
function tasksOf(): Task[] {
  const wanted = (subject: Subject) => nameOf(subject).includes(values.only)
  const checks = catalogue.flatMap(({ name, mutants }) =>
    mutants
      .filter(({ foundBy }) => foundBy === 'check')
      .map((mutant): Task => ({ kind: 'check', variant: `${name}+${mutant.name}` })),
  )
  const runsAndHunts = [...campaignVariants(), ...storeVariants()]
    .filter(wanted)
    .flatMap(({ planted, ...subject }): Task[] => {
      if (planted) return [{ kind: 'hunt', ...subject, maxRuns: maxHunt }]
      return Array.from({ length: Math.ceil(runs / runsPerTask) }, (_, piece) => ({
        kind: 'survive',
        ...subject,
        firstSeed: firstSeed + piece * runsPerTask,
        runs: Math.min(runsPerTask, runs - piece * runsPerTask),
      }))
    })
  return [...runsAndHunts, ...checks.filter(wanted)]
}

interface Subject {
  readonly variant: string
  readonly workload?: string
}

function nameOf({ variant, workload }: Subject): string {
  return workload === undefined ? variant : `${variant} ${workload}`
}

function note(result: TaskResult): void {
  done++
  if (process.stderr.isTTY) {
    const seconds = ((performance.now() - started) / 1000).toFixed(0)
    process.stderr.write(`\r\x1b[K${done} of ${total} pieces, ${seconds} s, ${result.variant}`)
    if (done === total) process.stderr.write('\r\x1b[K')
  }
  if (result.kind === 'hunted') {
    noteHunt(result)
    return
  }
  if (result.kind === 'checked') {
    noteCheck(result)
    return
  }
  const survival = survivals.get(result.variant) ?? {
    runs: 0,
    events: 0,
    faults: 0,
    decisions: 0,
    failures: [],
  }
  survivals.set(result.variant, survival)
  survival.runs += result.runs
  survival.events += result.events
  survival.faults += result.faults
  survival.decisions += result.decisions
  addAll(survival.failures, result.failures)
}

function noteCheck({ variant, found }: Extract<TaskResult, { kind: 'checked' }>): void {
  findings.push({ variant, by: 'check', after: found?.steps ?? 0, property: found?.property })
  if (!found) failed++
  const outcome = found
    ? `found by the model checker, in ${pluralize(found.steps, 'step')}\n    ${found.property}\n    quorate check ${variant}`
    : 'not found in any of its small worlds'
  process.stdout.write(`${found ? '✓' : '×'} ${variant.padEnd(44)} ${outcome}\n`)
}

function noteHunt({ variant, runs: tried, found }: Extract<TaskResult, { kind: 'hunted' }>): void {
  findings.push({ variant, by: 'chaos', after: tried, property: found?.property })
  if (!found) {
    failed++
    process.stdout.write(`× ${variant.padEnd(44)} not found in ${tried} runs\n`)
    return
  }
  const seeds = `found by seed ${found.seed}, in ${pluralize(tried, 'run')}`
  process.stdout.write(`✓ ${variant.padEnd(44)} ${seeds}\n    ${found.because}\n${waysBack(found)}`)
}

/** The commands that repeat a run and its reduced form. */
function waysBack({ replay, shrunk }: Failure): string {
  const lines = [replay]
  if (shrunk) lines.push(`shrunk: ${shrunk.how}`)
  if (shrunk && shrunk.replay.length <= maxCommandLength) lines.push(shrunk.replay)
  return lines.map((line) => `    ${line}\n`).join('')
}

function report(): void {
  for (const [variant, survival] of survivals) {
    const { failures } = survival
    const figures = `${formatInteger(survival.runs)} runs, ${formatInteger(survival.faults)} faults, ${formatInteger(survival.decisions)} decisions, ${formatInteger(survival.events)} events`
    failed += failures.length
    const mark = failures.length === 0 ? '✓' : '×'
    const outcome = failures.length === 0 ? 'all held' : `${failures.length} did not hold`
    process.stdout.write(`${mark} ${variant.padEnd(44)} ${outcome}: ${figures}\n`)
    for (const failure of failures.slice(0, 10)) {
      process.stdout.write(`    seed ${failure.seed}: ${failure.because}\n${waysBack(failure)}`)
    }
  }
  process.stdout.write(findingsText(findings))
  const seconds = ((performance.now() - started) / 1000).toFixed(0)
  process.stdout.write(
    `${failed === 0 ? 'The campaign held' : `${failed} failed`}, in ${seconds} s\n`,
  )
  process.exitCode = failed === 0 ? 0 : 1
}
