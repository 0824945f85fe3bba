import { isTiny } from '../../size.ts'
import { type Budgets, falseAlarmIn, type Outcome, outcomeOf } from './outcome.ts'
import { mutantLine, summaryLines } from './report.ts'
import { ResultsFile } from './results-file.ts'
import { type DrawnMutant, drawMutants, mutantsFolder, writeMutant } from './sample.ts'
import { fixedVersions, logAndChains, subjectAt } from './subjects.ts'

export interface MutantsOptions {
  readonly seed: number
  readonly count: number
  /** Selects among the drawn mutants, by the subject's name or by the id. */
  readonly isWanted: (name: string) => boolean
  readonly jobs: number
  readonly results: string
  readonly budgets: Budgets
}

export async function measureMutants(options: MutantsOptions): Promise<void> {
  const { seed, count, isWanted, jobs, budgets } = options
  console.log(
    `\n${count} of Stryker's mutants from seed ${seed}: a third from the log with snapshots and the two chains, ` +
      `the rest from the fixed versions\nEach is kept as ${mutantsFolder}/NAME-ID.ts. ` +
      'Check it with --param fixed=1 if it has that parameter.',
  )
  const sample = (await drawSample(count, seed)).filter(
    ({ subject, id }) => isWanted(subject.name) || isWanted(id),
  )
  await checkUnmutated(sample, budgets)
  const results = isTiny ? undefined : new ResultsFile(options.results, budgets)
  const outcomes: Outcome[] = []
  const queue = sample.values()
  const work = async () => {
    for (const mutant of queue) {
      const file = writeMutant(mutant)
      const earlier = results?.earlier(mutant)
      const outcome = earlier ?? (await outcomeOf(file, mutant.subject, budgets))
      if (!earlier) results?.keep(mutant, outcome)
      outcomes.push(outcome)
      console.log(mutantLine(mutant, outcome))
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  console.log(summaryLines(outcomes).join('\n'))
  if (outcomes.some(({ kind }) => kind === 'crashed' || kind === 'false alarm'))
    process.exitCode = 1
}

/** A false alarm would count every mutant of its subject as found. The part `fixed` checks the other subjects. */
async function checkUnmutated(sample: readonly DrawnMutant[], budgets: Budgets): Promise<void> {
  for (const subject of logAndChains()) {
    if (!sample.some(({ path }) => path === subject.path)) continue
    const alarm = await falseAlarmIn(subject, budgets)
    console.log(`${subject.name}.ts, unmutated: ${alarm ?? 'no violation was found'}`)
    if (alarm !== undefined) process.exitCode = 1
  }
}

async function drawSample(count: number, seed: number): Promise<DrawnMutant[]> {
  if (isTiny) return drawMutants([subjectAt('tuning/paxos-last-promise.ts')], count, seed)
  const third = Math.round(count / 3)
  return [
    ...(await drawMutants(logAndChains(), third, seed)),
    ...(await drawMutants(fixedVersions(), count - third, seed)),
  ]
}
