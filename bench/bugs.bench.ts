/**
 * Does plain `quorate check` find bugs that nobody described to it? The protocols in `bugs/` declare no world,
 * invariant or attack. The search was tuned on those in `tuning`, `membership` and `held-out`. Never tune it on those
 * in `further`.
 *
 * npm run bench -- bugs [--part tuning|held-out|membership|further|fixed|further-fixed|planted|specifications|roles|mutants]... [--only NAME]... [--seeds 5]
 *
 * The part `fixed` checks the protocols of `tuning` and `held-out` with their fixes, and `further-fixed` checks the
 * others. A violation in a correct protocol is a false alarm, and makes the benchmark fail.
 *
 * The part `specifications` checks an election, a set and a transaction commit, which declare their own properties.
 * Each has five one-line mistakes, which were chosen before any run. Never tune the search on them.
 *
 * The part `roles` does the same for three protocols that declare roles: Kafka's replication, chain replication and a
 * cache with leases.
 *
 * The part `mutants` checks a seeded sample of Stryker's mutants of correct protocols. A third of it comes from the
 * log with snapshots and the two chains, and the rest from the fixed versions. A mutant is harmful if plain check
 * finds a violation, or if a larger budget of chaos and deep search finds one. The part fails if an unmutated protocol
 * violates anything.
 *
 *   --sample-seed S     1 is the sample to tune on. Never tune on the default, 2
 *   --count N           the size of the sample (default: 60)
 *   --only NAME|ID      checks only these of the sample's mutants
 *   --jobs N            processes at once (default: 1)
 *   --results FILE      the outcomes so far, from which a run with the same code and budgets resumes
 *   --larger-seconds N  the processor time of the larger budget (default: 45)
 *   --max-seconds N     aborts plain check after this much processor time, and skips the larger budget
 */
import { globSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { secondsText } from '@quorate/primitives/quantity'
import type { Mutant, Protocol } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { type CheckOptions, type CheckReport, check } from 'quorate/engines'
import { measureMutants } from './bugs/mutants/measure-mutants.ts'
import { defaultResultsFile } from './bugs/mutants/results-file.ts'
import { shuffledSafetyBugs } from './bugs/planted-sample.ts'
import { stopwatch } from './bugs/processor-time.ts'
import chainReplication from './bugs/roles/chain-replication.ts'
import kafkaPartition from './bugs/roles/kafka-partition.ts'
import leasedCache from './bugs/roles/leased-cache.ts'
import election from './bugs/specifications/election.ts'
import orSet from './bugs/specifications/or-set.ts'
import twoPhaseCommit from './bugs/specifications/two-phase-commit.ts'
import { violatedProperty } from './bugs/violated-property.ts'
import { refuse } from './refuse.ts'
import { isTiny, sized } from './size.ts'

const { values } = parseArgs({
  options: {
    part: {
      type: 'string',
      multiple: true,
      default: [
        'tuning',
        'held-out',
        'membership',
        'further',
        'fixed',
        'further-fixed',
        'planted',
        'specifications',
        'roles',
        'mutants',
      ],
    },
    only: { type: 'string', multiple: true, default: isTiny ? ['paxos-last-promise'] : [] },
    seeds: { type: 'string', default: isTiny ? '1' : '5' },
    'sample-seed': { type: 'string', default: sized('2', '1') },
    count: { type: 'string', default: sized('60', '1') },
    jobs: { type: 'string', default: '1' },
    results: { type: 'string', default: defaultResultsFile },
    'larger-seconds': { type: 'string', default: '45' },
    'max-seconds': { type: 'string', ...(isTiny && { default: '1' }) },
  },
})
const seeds = integerOf('seeds')
const plantedBugs = 60
const isWanted = (name: string) =>
  values.only.length === 0 || values.only.some((one) => name.startsWith(one))
const print = (name: string, text: string) => console.log(`${name.padEnd(48)} ${text}`)

for (const folder of ['tuning', 'held-out', 'membership', 'further'])
  if (values.part.includes(folder)) await measureBugs(folder)
if (values.part.includes('fixed')) await measureFixed(['tuning', 'held-out'])
if (values.part.includes('further-fixed')) await measureFixed(['membership', 'further'])
if (values.part.includes('planted')) await measurePlanted()
if (values.part.includes('specifications'))
  await measureMistakes('specifications', [election, orSet, twoPhaseCommit])
if (values.part.includes('roles'))
  await measureMistakes('roles', [chainReplication, kafkaPartition, leasedCache])
if (values.part.includes('mutants')) {
  await measureMutants({
    seed: integerOf('sample-seed'),
    count: integerOf('count'),
    isWanted,
    jobs: integerOf('jobs'),
    results: values.results,
    budgets: {
      plainSeconds: values['max-seconds'] === undefined ? undefined : integerOf('max-seconds'),
      largerSeconds: integerOf('larger-seconds'),
    },
  })
}

function integerOf(flag: Exclude<keyof typeof values, 'part' | 'only' | 'results'>): number {
  const value = Number(values[flag])
  if (Number.isInteger(value) && value > 0) return value
  return refuse(`--${flag} is '${values[flag]}': expected a positive integer`)
}

async function measureBugs(folder: string): Promise<void> {
  console.log(`\n${folder}: the median processor time of ${seeds} seeds`)
  let found = 0
  const files = filesIn(folder)
  for (const file of files) {
    const times: number[] = []
    let misses = 0
    let finding = ''
    // Once most seeds have missed, the median is known.
    for (let seed = 1; seed <= seeds && misses <= seeds / 2; seed += 1) {
      const { violation, seconds } = await timedCheck(file, { seed })
      times.push(violation ? seconds : Number.POSITIVE_INFINITY)
      if (!violation) misses += 1
      finding ||= violation?.because ?? ''
    }
    const median = times.sort((left, right) => left - right)[Math.floor(times.length / 2)] as number
    const isFound = misses <= seeds / 2 && Number.isFinite(median)
    if (isFound) found += 1
    const count = `${times.length - misses} of ${times.length} seeds`
    print(
      basename(file, '.ts'),
      `${isFound ? `found in ${secondsText(median * 1e6, { decimals: 1 })}` : 'missed'}, ${count}  ${finding}`,
    )
  }
  print('found', `${found} of ${files.length}`)
}

async function measureFixed(folders: readonly string[]): Promise<void> {
  console.log('\nfixed versions: one seed')
  await checkCorrect(folders.flatMap(filesIn), { parameters: { fixed: 1 } })
}

async function checkCorrect(files: readonly string[], options: CheckOptions): Promise<void> {
  let falseAlarms = 0
  for (const file of files) {
    const { verdict, because = '', seconds } = await timedCheck(file, options)
    if (verdict === 'violated') falseAlarms += 1
    print(
      basename(file, '.ts'),
      `${verdict} in ${secondsText(seconds * 1e6, { decimals: 1 })}  ${because}`.trimEnd(),
    )
  }
  print('false alarms', `${falseAlarms} of ${files.length}`)
  if (falseAlarms > 0) process.exitCode = 1
}

async function measurePlanted(): Promise<void> {
  console.log(
    `\n${plantedBugs} random planted safety bugs, without hand-written worlds and attacks: one seed`,
  )
  const sample = shuffledSafetyBugs()
    .slice(0, plantedBugs)
    .filter(({ protocol }) => isWanted(protocol.name))
  let found = 0
  for (const { protocol, mutant } of sample) {
    const name = `${protocol.name}+${mutant.name}`
    const { violation, seconds } = await timedCheck(withBug(protocol, mutant).name, {})
    const isFound = violation?.kind === 'safety'
    if (isFound) found += 1
    print(
      name,
      `${isFound ? 'found' : 'missed'} in ${secondsText(seconds * 1e6, { decimals: 1 })}  ${violation?.property ?? ''}`,
    )
  }
  print('found', `${found} of ${sample.length}`)
}

async function measureMistakes(folder: string, all: readonly Protocol[]): Promise<void> {
  console.log(`\n${folder}: mistakes in protocols with a specification of their own, one seed`)
  const protocols = all.filter(({ name }) => isWanted(name))
  const times: number[] = []
  for (const protocol of protocols) {
    for (const mutant of protocol.mutants) {
      const { verdict, violation, seconds } = await timedCheck(withBug(protocol, mutant).name, {})
      times.push(violation ? seconds : Number.POSITIVE_INFINITY)
      const finding = violation ? `${violation.property}, by ${violation.engine}` : verdict
      print(
        `${protocol.name}+${mutant.name}`,
        `${violation ? 'found' : 'missed'} in ${secondsText(seconds * 1e6, { decimals: 1 })}  ${finding}`,
      )
    }
  }
  const median = times.sort((left, right) => left - right)[Math.floor(times.length / 2)]
  print('found', `${times.filter(Number.isFinite).length} of ${times.length}`)
  if (median !== undefined)
    print('median, with a miss as infinite', secondsText(median * 1e6, { decimals: 1 }))
  await checkCorrect(filesIn(folder), {})
}

/** The planted bug as a protocol of its own, without worlds and attacks. It keeps its properties. */
function withBug(protocol: Protocol, mutant: Mutant) {
  const { worlds: _, ...declaration } = protocol
  return defineProtocol({
    ...declaration,
    name: `${protocol.name}-${mutant.name}`,
    node: mutant.node,
    attacks: [],
    mutants: [],
  })
}

function filesIn(folder: string): string[] {
  return globSync(join(import.meta.dirname, 'bugs', folder, '*.ts'))
    .filter((file) => isWanted(basename(file)))
    .map((file) => `./${relative('.', file)}`)
    .sort()
}

/** One thread, since further threads would spend time on trials after the one that finds the bug. */
async function timedCheck(protocol: string, options: CheckOptions) {
  const seconds = stopwatch()
  const report = await check(protocol, { ...options, threads: 1, ...(isTiny && { steps: 20_000 }) })
  const { verdict, because } = report
  const broken = violatedProperty(report)
  return {
    verdict,
    because,
    violation:
      verdict === 'violated'
        ? { property: broken?.name, kind: broken?.kind, because, engine: engineOf(report) }
        : undefined,
    seconds: seconds(),
  }
}

/** The engine whose counterexample is reported. A shortest one from the model checker replaces that of a simulation. */
function engineOf({ simulations, worlds }: CheckReport): string {
  if (simulations?.failure) return 'a simulation'
  return worlds.at(-1)?.certainty.kind === 'sampled' ? 'the deep search' : 'the model checker'
}
