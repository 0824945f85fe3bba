import type { Job } from '@quorate/jobs/job'
import { maxSlots } from '@quorate/model-checker/deep/run'
import { defaultDeepSteps, userSettingsOf } from '@quorate/model-checker/deep/trials'
import { UsageError } from '@quorate/primitives/usage-error'
import type { ShrinkOptions } from '@quorate/simulator/experiments'
import { optionalPart, stoppable } from '@quorate/user-code/watchdog/watchdog'
import { type CheckOutcome, type CheckReport, checkReport } from './check-report.ts'
import { type CheckSubject, type DeepSubject, hasLimit } from './check-subject.ts'
import { ExhaustiveSearches } from './exhaustive-searches.ts'
import { guessedFinding } from './guessed-finding.ts'
import { GuessingSearches } from './guessing-searches.ts'
import { neededGuesses } from './needed-guesses.ts'
import { RandomSearches } from './random-searches.ts'
import type { SearchChoice } from './search-choice.ts'
import { shorterRun } from './shorter-run.ts'
import { type SimulationsOutcome, withShrunkFailure } from './simulations/simulations-report.ts'

const noShorterRun = 'the search for a shorter counterexample was given up'
/** Most violations are found within this time, so a user who waits longer is told that there is none so far. */
const noticeSeconds = 15
const noViolationYet = `after ${noticeSeconds} s: no violation so far; the check continues`

/**
 * Runs the searches of a check, cheapest first, until one finds a violation or the job is aborted.
 * @throws UsageError if the protocol follows the opening of none of the worlds to be explored in full
 */
export async function checkWorlds(
  subject: CheckSubject,
  choice: SearchChoice,
  job: Job,
): Promise<CheckReport> {
  checkGoals(subject, choice)
  checkReduction(subject, choice)
  if (choice.redis !== undefined) await checkRedis(subject, choice.redis, job)
  const steps = deepStepsOf(subject, choice)
  const worlds = new ExhaustiveSearches(subject, choice, job)
  const deep = () => withoutSkipped(subject.deep as DeepSubject, worlds)
  const random =
    steps > 0
      ? new GuessingSearches(subject, new RandomSearches(deep, steps, choice, job), job)
      : undefined
  const isOver = () => job.signal.aborted || worlds.hasFailed || random?.current.hasFailed
  const search = async () => {
    if (random && choice.isDefault && !subject.deep?.inputs.onlyOwnWorlds) {
      await random.run('runFirstSimulations')
      // Even after a failed simulation, since a shortest counterexample is easier to read than a shrunk run.
      if (!random.current.hasFailed) await worlds.exploreBriefly(false)
      else await optionalPart(noShorterRun, job.notify, () => worlds.exploreBriefly(true))
      if (!isOver()) await random.run('runShortTrials')
    }
    if (!isOver() && !(random && choice.name === 'deep')) await worlds.explore()
    if (!isOver()) await random?.run('runTrials')
  }
  const notice = setTimeout(() => isOver() || job.notify(noViolationYet), noticeSeconds * 1000)
  try {
    await stoppable(search)
  } finally {
    clearTimeout(notice)
    await random?.current.close()
  }
  const ofRandom = random && (await randomOutcome(random, worlds.hasFailed, subject, choice, job))
  const outcome = { searched: worlds.searched, skipped: worlds.skipped, ...ofRandom }
  return checkReport(subject, choice, outcome, job.signal.aborted)
}

/**
 * The results of the random searches, with a failed simulation shrunk. A violation without guesses wins over whatever
 * the searches with guesses have found.
 */
async function randomOutcome(
  { current, setAside }: GuessingSearches,
  hasWorldFailed: boolean,
  subject: CheckSubject,
  choice: SearchChoice,
  job: Job,
): Promise<Omit<CheckOutcome, 'searched' | 'skipped'>> {
  const outcomeOf = async ({ simulated, deep, linesNeverRun }: RandomSearches, needed = {}) => {
    const keep = keptSettings(subject, needed)
    const shrunk = await withShrunkFailure(simulated, !hasWorldFailed, keep, job)
    const simulations = shrunk && (await withShorterRun(shrunk, subject, choice, job))
    return { simulations, deep, linesNeverRun }
  }
  const outcome = await outcomeOf(current)
  if (!setAside || hasWorldFailed || current.hasFailed) return outcome
  const { searches, error } = setAside
  // The guesses are not to blame for a storm that also happens without them.
  const hasStorm = current.simulated.some(({ storm }) => storm)
  if (hasStorm && !searches.hasFailed && error === undefined) return outcome
  const needed = await neededGuesses(subject, searches)
  const withGuesses = await outcomeOf(searches, needed)
  if (searches.hasFailed && Object.keys(needed).length === 0) return withGuesses
  return { ...outcome, guessed: guessedFinding(subject, { ...withGuesses, error }, needed) }
}

async function withShorterRun(
  outcome: SimulationsOutcome,
  { deep }: CheckSubject,
  { seed }: SearchChoice,
  job: Job,
): Promise<SimulationsOutcome> {
  const { failure } = outcome
  if (!failure?.shrunk || !deep || job.signal.aborted) return outcome
  const { shrunk, property } = failure
  const shorter = await optionalPart(noShorterRun, job.notify, () =>
    shorterRun(deep, shrunk, property, seed, job),
  )
  return { ...outcome, failure: { ...failure, shorter } }
}

/** The report names the needed guesses, so the shrunk run must still have them. */
function keptSettings(
  { deep }: CheckSubject,
  needed: CheckReport['neededGuesses'],
): ShrinkOptions['keep'] {
  return (
    deep && {
      nodes: deep.inputs.nodes,
      parameters: { ...needed, ...userSettingsOf(deep.inputs).parameters },
    }
  )
}

function withoutSkipped(deep: DeepSubject, { skipped }: ExhaustiveSearches): DeepSubject {
  const ownWorlds = deep.inputs.ownWorlds.filter(
    ({ name }) => !skipped.some((world) => world.name === name),
  )
  return { ...deep, inputs: { ...deep.inputs, ownWorlds } }
}

/** A world that the user has chosen gets only a short deep search, which collects the evidence. */
const evidenceSteps = 50_000
/** It gets a longer one if that is the only check of the liveness that the user asks for. */
const livenessSteps = 500_000

function deepStepsOf({ deep, worlds }: CheckSubject, choice: SearchChoice): number {
  if (!deep) return 0
  const { liveness, protocol, onlyOwnWorlds } = deep.inputs
  if (choice.name === 'deep') return choice.steps ?? defaultDeepSteps(protocol)
  if (!choice.isDefault) return 0
  if (choice.steps !== undefined) return choice.steps
  // Whoever limits the search wants a quick answer.
  if (worlds.some(hasLimit)) return 0
  const isSmall = worlds.every(({ options }) => options.nodes <= maxSlots / 2)
  if (!onlyOwnWorlds) return defaultDeepSteps(protocol)
  return !isSmall
    ? 0
    : liveness && !protocol.eventually && !protocol.goals?.length
      ? livenessSteps
      : evidenceSteps
}

/** Liveness needs the whole graph of states, which only a plain breadth-first search keeps. */
function checkGoals(subject: CheckSubject, { name, symmetry, reduction }: SearchChoice): void {
  const plain = name === 'breadth-first' && symmetry === 'none' && reduction === 'none'
  if (
    plain ||
    name === 'deep' ||
    !subject.worlds.some(({ goal, goals, asked }) => (goal ?? goals) && asked)
  )
    return
  throw new UsageError(
    '--liveness needs the whole state graph: leave out --search, --symmetry and --reduction',
  )
}

/** Partial-order reduction skips states, so it checks only the properties of outputs and replies. */
function checkReduction({ worlds, title }: CheckSubject, { reduction }: SearchChoice): void {
  if (reduction === 'none' || worlds.some(({ options }) => options.history?.always.length)) return
  throw new UsageError(
    `partial-order reduction cannot check invariants, and ${title} has no other safety property: leave out --reduction`,
  )
}

/** Tries the server at once, so that a wrong address is not reported only after the exhaustive worlds. */
async function checkRedis({ deep }: CheckSubject, address: string, job: Job): Promise<void> {
  if (!deep) throw new UsageError('workers cannot search a --model: leave out --engine and --redis')
  // Imported only here, since it takes long to load.
  const { RedisLink } = await import('@quorate/jobs/queue/redis-link')
  await RedisLink.to(address, job.notify)
}
