import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command, InvalidArgumentError, Option } from 'commander'
import { bundleCheckout, bundleCommit } from '../../runbook-sequences/testing/builds.ts'
import { caseOf, describeCase, describeDeployment, editKinds } from './cases.ts'
import { judge } from './judge.ts'
import type { Edit } from './releases.ts'

function wholeNumber(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('It must be a whole number above 0.')
  return Number(text)
}

const flags = new Command('npm run changed-code --')
  .description(
    'Deploy edited commands to three replicas, and check that no acknowledged value changes.',
  )
  .option('--cases <n>', 'how many cases to run', wholeNumber, 100)
  .option('--seed <n>', 'random seed of the first case', wholeNumber, 1)
  .addOption(new Option('--edit <kind>', 'make only this kind of edit').choices(editKinds))
  .option('--commit <commit>', 'test this commit instead of the checkout')
  .option('--jobs <n>', 'how many cases run at once', wholeNumber, 2)
  .option('--timeout-seconds <n>', 'how long to wait for any one condition', wholeNumber, 60)
  .parse()
  .opts<{
    cases: number
    seed: number
    edit?: Edit['kind']
    commit?: string
    jobs: number
    timeoutSeconds: number
  }>()

// Node.js then compiles each bundle only once.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, '../../../node_modules/.cache/node')
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130))

function buildOf(commit: string) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-commit-'))
  process.on('exit', () => rmSync(folder, { recursive: true }))
  return bundleCommit(commit, folder)
}

const { library } = flags.commit === undefined ? bundleCheckout() : buildOf(flags.commit)
const seeds = Array.from({ length: flags.cases }, (_, index) => flags.seed + index).values()
const byEdit: Record<string, Record<string, number>> = {}
const helperEdits: typeof byEdit = {}
let failureCount = 0

function count(table: typeof byEdit, name: string, columns: Record<string, unknown>): void {
  const row = table[name] ?? {}
  table[name] = row
  for (const [column, applies] of Object.entries({ cases: true, ...columns }))
    row[column] = (row[column] ?? 0) + (applies ? 1 : 0)
}

async function work(): Promise<void> {
  for (const seed of seeds) {
    const beganMs = performance.now()
    const plan = caseOf(seed, flags.edit)
    const { outcome, changes, failure } = await judge(plan, {
      library,
      timeoutMs: 1_000 * flags.timeoutSeconds,
    })
    const columns = {
      refused: outcome === 'refused',
      'earlier call changed': changes.earlier,
      'later call changed': changes.later,
    }
    count(byEdit, plan.edit.kind, { failed: failure, ...columns })
    if (plan.edit.kind === 'helper') count(helperEdits, describeDeployment(plan), columns)
    const seconds = Math.round((performance.now() - beganMs) / 1_000)
    console.log(`${seed} (${describeCase(plan)}) ${failure ? 'failed' : outcome} in ${seconds} s`)
    if (failure === undefined) continue
    failureCount += 1
    console.log(`  ${failure.summary}\n  See ${join(failure.folder, 'log.txt')}`)
  }
}

await Promise.all(Array.from({ length: flags.jobs }, work))
console.table(byEdit)
if (byEdit.helper) {
  console.log('Edits of a helper function, which never fail a case:')
  console.table(
    Object.fromEntries(Object.entries(helperEdits).sort(([a], [b]) => a.localeCompare(b))),
  )
}
console.log(`${failureCount} of ${flags.cases} cases failed.`)
process.exitCode = failureCount > 0 ? 1 : 0
