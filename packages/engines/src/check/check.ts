import { type AnyNode, displayName, type Protocol } from '@quorate/core/model'
import { type CheckWorld, ImpossibleOpening, worldFrom } from '@quorate/core/model-checker'
import { maxSlots } from '@quorate/core/model-checker/deep/run'
import { defaultDeepSteps } from '@quorate/core/model-checker/deep/trials'
import { protocolNamed } from '@quorate/core/protocols'
import { defineProtocol } from '@quorate/core/user-protocols'
import { jobOptionShapes, type OptionShapes, validOptions } from '../input/options.ts'
import { type Job, type JobOptions, runJob } from '../job.ts'
import { UsageError, withUsageErrors } from '../usage-error.ts'
import { loadForThreads, loadProtocols, pinProtocol } from '../user-files/user-protocol.ts'
import { type CheckReport, checkReport, type SkippedWorld } from './check-report.ts'
import { type CheckedWorld, type CheckSubject, protocolSubject } from './check-subject.ts'
import { type DeepOutcome, runTrials } from './run-trials.ts'
import {
  maxSearchThreads,
  type SearchChoice,
  type SearchOptions,
  searchChoice,
} from './search-choice.ts'
import { limitsOf } from './search-limits.ts'
import { type SearchedWorld, searchWorld } from './search-world.ts'
import { worldReport } from './world-report.ts'

/** The options of `check`. */
export interface CheckOptions extends SearchOptions, JobOptions {
  /** A world, or its name, number or file (default: all the protocol's worlds). */
  readonly world?: CheckWorld | string | number | undefined
  /** Values for the protocol's parameters, in every world. */
  readonly parameters?: { readonly [name: string]: number } | undefined
  /** Also checks that each fair run reaches the protocol's goal, from every state. */
  readonly liveness?: boolean | undefined
  /** The max search depth, in events. */
  readonly depth?: number | undefined
  /** The max number of unique states in each world. */
  readonly states?: number | undefined
}

const optionShapes: OptionShapes<CheckOptions> = {
  world: { type: ['string', 'integer', 'object'] },
  parameters: { type: 'object' },
  liveness: { type: 'boolean' },
  depth: { type: 'integer' },
  states: { type: 'integer' },
  search: { type: 'string' },
  threads: { type: 'integer', minimum: 1, maximum: maxSearchThreads },
  memory: { type: 'string' },
  seed: { type: 'integer', minimum: 0 },
  steps: { type: 'integer', minimum: 0 },
  budget: { type: 'string' },
  redis: { type: 'string' },
  symmetry: { type: ['boolean', 'array'], items: { type: 'integer' } },
  reduction: { type: 'string' },
  ...jobOptionShapes,
}

/**
 * Model-checks a protocol, as `quorate check` does. If the check is aborted, its verdict is inconclusive.
 * @param protocol a name, a file, or the result of `defineProtocol`. A name or a file may end in `+PLANTED-BUG`.
 */
export async function check<N extends AnyNode>(
  protocol: string | Protocol<N>,
  options: CheckOptions = {},
): Promise<CheckReport> {
  const { world, parameters, liveness = false } = validOptions(options, optionShapes)
  const choice = searchChoice(options)
  const name = typeof protocol === 'string' ? protocol : registeredName(protocol)
  const usesThreads =
    (choice.name === 'depth-first' && choice.threads > 1) || choice.redis !== undefined
  return runJob(options, async (job) => {
    if (usesThreads) await loadForThreads([name], job.notify)
    else if (typeof protocol === 'string') await loadProtocols([name], job.notify)
    else pinProtocol(name, job.notify)
    const subject = protocolSubject(name, {
      world: typeof world === 'number' ? String(world) : world,
      isCustom: false,
      change: (base) =>
        withUsageErrors(() =>
          worldFrom({
            ...base,
            ...(parameters && { parameters: { ...base.parameters, ...parameters } }),
            bounds: { ...base.bounds, ...limitsOf(options) },
          }),
        ),
      liveness,
    })
    return checkWorlds(subject, choice, job)
  })
}

/** Reports and counterexamples name their protocol, so it must be the one that is registered under its name. */
function registeredName<N extends AnyNode>(protocol: Protocol<N>): string {
  const isRegistered = (protocolNamed(protocol.name) as unknown) === protocol
  return (isRegistered ? protocol : defineProtocol(protocol)).name
}

/**
 * Explores one world after the other, and then searches deeply, until a violation or an abort.
 * @throws UsageError if the protocol follows the opening of none of the worlds to be explored in full
 */
export async function checkWorlds(
  subject: CheckSubject,
  choice: SearchChoice,
  job: Job,
): Promise<CheckReport> {
  checkGoals(subject, choice)
  if (choice.redis !== undefined) await checkRedis(subject, choice.redis, job)
  const searched: SearchedWorld[] = []
  const skipped: SkippedWorld[] = []
  const report = (deep?: DeepOutcome) =>
    checkReport(
      subject,
      choice.name,
      { searched, skipped, ...(deep && { deep }) },
      job.signal.aborted,
    )
  if (choice.name === 'deep' && subject.deep)
    return report(await runTrials(subject.deep, choice.steps ?? defaultDeepSteps, choice, job))
  for (const given of subject.worlds) {
    const world = worldFor(choice, given)
    try {
      const outcome = await searchWorld(subject.name, world, choice, job)
      const isSample =
        world.capped && !outcome.result.complete && !outcome.result.violation && !hasLimit(world)
      searched.push({
        world: isSample && !outcome.interrupted ? asSample(world) : world,
        searched: outcome,
      })
      if (job.signal.aborted || worldReport(world, outcome).verdict === 'violated') return report()
    } catch (error) {
      if (!(error instanceof UsageError && error.cause instanceof ImpossibleOpening)) throw error
      skipped.push({ name: world.name, because: error.message })
    }
  }
  const [first] = skipped
  if (first && searched.every(({ world }) => world.sampled))
    throw new UsageError(`${displayName(subject.protocol, first.name)}: ${first.because}`)
  const steps = deepStepsAfter(subject, searched, choice)
  if (!subject.deep || steps === 0) return report()
  const { plan } = subject.deep
  const ownWorlds = plan.ownWorlds.filter(
    ({ name }) => !skipped.some((world) => world.name === name),
  )
  return report(
    await runTrials({ ...subject.deep, plan: { ...plan, ownWorlds } }, steps, choice, job),
  )
}

/** A world that the user has chosen gets only a short deep search, which collects the evidence. */
const evidenceSteps = 50_000
/** It gets a longer one if that is the only check of the liveness that the user asks for. */
const livenessSteps = 500_000

function deepStepsAfter(
  { deep }: CheckSubject,
  searched: readonly SearchedWorld[],
  choice: SearchChoice,
): number {
  if (!choice.isDefault) return 0
  if (choice.steps !== undefined) return choice.steps
  // Whoever limits the search wants a quick answer.
  if (searched.some(({ world }) => hasLimit(world))) return 0
  const isSmall = searched.every(({ world }) => world.options.nodes <= maxSlots / 2)
  if (!deep?.plan.onlyOwnWorlds) return defaultDeepSteps
  const { liveness, protocol } = deep.plan
  return !isSmall ? 0 : liveness && !protocol.eventually ? livenessSteps : evidenceSteps
}

function hasLimit({ options: { bounds } }: CheckedWorld): boolean {
  return bounds?.states !== undefined || bounds?.depth !== undefined
}

function asSample({ goal: _goal, asked: _asked, ...world }: CheckedWorld): CheckedWorld {
  return { ...world, sampled: true }
}

function worldFor({ isDefault, reduction }: SearchChoice, given: CheckedWorld): CheckedWorld {
  // Whoever names a search wants its full answer.
  const world = isDefault ? given : { ...given, capped: false }
  return reduction === 'none' || world.sampled ? world : withoutStateProperties(world)
}

/**
 * Partial-order reduction skips some states, so properties of states are dropped. Properties of outputs
 * and replies remain.
 */
function withoutStateProperties({ expectedStates: _, ...world }: CheckedWorld): CheckedWorld {
  const { history } = world.options
  const kept = history && { history: { ...history, settled: [] } }
  return {
    ...world,
    options: { ...world.options, ...kept, invariants: [], settled: [], sometimes: [] },
  }
}

/** Liveness needs the whole graph of states, which only a plain breadth-first search keeps. */
function checkGoals(subject: CheckSubject, { name, symmetry, reduction }: SearchChoice): void {
  const plain = name === 'breadth-first' && symmetry === 'none' && reduction === 'none'
  if (plain || name === 'deep' || !subject.worlds.some(({ goal, asked }) => goal && asked)) return
  throw new UsageError(
    '--liveness needs the whole state graph: leave out --search, --symmetry and --reduction',
  )
}

/** Tries the server at once, so that a wrong address is not reported only after the exhaustive worlds. */
async function checkRedis({ deep }: CheckSubject, address: string, job: Job): Promise<void> {
  if (!deep) throw new UsageError('workers cannot search a --model: leave out --engine and --redis')
  // Imported only here, since it takes long to load.
  const { RedisLink } = await import('../queue/redis-link.ts')
  await RedisLink.to(address, job.notify)
}
