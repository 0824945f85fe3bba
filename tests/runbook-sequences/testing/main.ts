import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { AccidentCounts } from './accidents/accident-counts.ts'
import { bundleCheckout, bundleCommit } from './builds.ts'
import { judge, sequenceNamed } from './judge.ts'
import { fixedSequences } from './sequences.ts'
import { describeSetup } from './steps.ts'

function wholeNumber(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('It must be a whole number above 0.')
  return Number(text)
}

function addName(text: string, names: string[] = []): string[] {
  const fixed = Object.keys(fixedSequences)
  if (text === 'fixed') return [...names, ...fixed]
  if (/^\d+$/.test(text) || fixed.includes(text)) return [...names, text]
  throw new InvalidArgumentError(`It must be a seed, fixed, or one of ${fixed.join(', ')}.`)
}

const flags = new Command('npm run runbook-sequences --')
  .description("Run random sequences of the runbooks' steps on real processes.")
  .option('--sequences <n>', 'how many sequences to run', wholeNumber, 100)
  .option('--seed <n>', 'random seed of the first sequence', wholeNumber, 1)
  .option(
    '--only <name...>',
    'run only these seeds or fixed sequences; "fixed" names all of the latter',
    addName,
  )
  .option('--commit <commit>', 'test this commit instead of the checkout')
  .option('--upgrade-from <commit>', 'start the initial members at this commit')
  .option('--jobs <n>', 'how many sequences run at once', wholeNumber, 3)
  .option('--timeout-seconds <n>', 'how long to wait for any one condition', wholeNumber, 60)
  .parse()
  .opts<{
    sequences: number
    seed: number
    only?: string[]
    commit?: string
    upgradeFrom?: string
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

const { commit, upgradeFrom } = flags
const options = {
  build: commit === undefined ? bundleCheckout() : buildOf(commit),
  initialBuild: upgradeFrom === undefined ? undefined : buildOf(upgradeFrom),
  timeoutMs: 1_000 * flags.timeoutSeconds,
  buildFlags: [
    ...(commit ? ['--commit', commit] : []),
    ...(upgradeFrom ? ['--upgrade-from', upgradeFrom] : []),
  ],
}
const names =
  flags.only ?? Array.from({ length: flags.sequences }, (_, index) => String(flags.seed + index))
const queue = names.values()
const summaries: string[] = []
const counts = new AccidentCounts()

async function work(): Promise<void> {
  for (const name of queue) {
    const beganMs = performance.now()
    const { setup } = sequenceNamed(name)
    const { accidents, failure } = await judge(name, options)
    counts.add(setup, accidents)
    const seconds = Math.round((performance.now() - beganMs) / 1_000)
    console.error(
      `${name} (${describeSetup(setup)}) ${failure ? 'failed' : 'passed'} in ${seconds} s`,
    )
    if (failure === undefined) continue
    console.log(`${failure.report}\n`)
    summaries.push(`  ${name}: ${failure.summary}`)
  }
}

await Promise.all(Array.from({ length: flags.jobs }, work))
console.log(`${counts.table()}\n`)
console.log([`${summaries.length} of ${names.length} sequences failed.`, ...summaries].join('\n'))
process.exitCode = summaries.length > 0 ? 1 : 0
