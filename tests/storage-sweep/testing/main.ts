import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command, InvalidArgumentError, Option } from 'commander'
import { stretchTimersUnderLoad } from './stretched-timers.ts'
import { type ClusterName, clusters, type Finding, recordCluster, sweep } from './sweep.ts'

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('It must be a whole number.')
  return Number(text)
}

function describe({ property, message, cluster, damages, folder }: Finding): string {
  const files = damages.map(({ member, name, kind }) => `${member}/${name} is ${kind}`)
  return `${property}: ${message}\n  ${cluster}; ${files.join(', ') || 'no damage'}; saved in ${folder}`
}

const names = Object.keys(clusters) as ClusterName[]
const flags = new Command('npm run storage-sweep --')
  .description(
    'Damage the data directories of real runs, and check starts, recoveries, backups and restores.',
  )
  .option('--cases <n>', 'how many cases to run', wholeNumber, 10_000)
  .option('--seed <n>', 'random seed of the damage', wholeNumber, 1)
  .addOption(
    new Option('--cluster <name...>', 'which clusters to record').choices(names).default(names),
  )
  .option('--file <kind>', 'damage only this kind of file first, such as log-N')
  .option('--until <word>', 'stop at the first violation of a property that has this word')
  .parse()
  .opts<{ cases: number; seed: number; cluster: ClusterName[]; file?: string; until?: string }>()

stretchTimersUnderLoad()
const folder = mkdtempSync(join(tmpdir(), 'storage-sweep-'))
const recorded = await Promise.all(flags.cluster.map((name) => recordCluster(name, folder)))
let reportedCases = 0
const { cases, outcomes, damages, findings } = await sweep(recorded, {
  ...flags,
  folder,
  stopsAt: ({ property }) => flags.until !== undefined && property.includes(flags.until),
  progress({ cases, findings }) {
    if (cases < reportedCases + 500) return
    reportedCases = cases
    console.error(`${cases} cases, ${findings.length} findings`)
  },
})
const states = recorded.reduce((sum, { own }) => sum + own.states.length, 0)
console.log(
  `${findings.length} findings in ${cases} cases, from ${states} crash states and ${damages.size} kinds of damaged file.`,
)
console.table(outcomes)
for (const finding of findings) console.log(describe(finding))
if (findings.length === 0) rmSync(folder, { recursive: true })
process.exitCode = findings.length > 0 ? 1 : 0
