import { jobOptionShapes, validOptions } from '@quorate/jobs/input/options'
import { type Job, type JobOptions, runJob } from '@quorate/jobs/job'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { loadForThreads } from '@quorate/user-code/loader/user-protocol'
import { inThreads } from '@quorate/user-code/threads/thread-pool'
import type { Compared } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { comparisonOf, type Measurements } from '../measurements/comparison.ts'
import type { ComparisonSettings } from '../measurements/comparison-settings.ts'
import { place } from '../measurements/place.ts'
import {
  type Column,
  type ComparisonOptions,
  checkSettings,
  settingsOf,
} from './comparison-options.ts'
import { withSystemDefaults } from './system-defaults.ts'

/** One protocol's column; the columns are computed in parallel. */
export interface ColumnTask {
  readonly name: string
  readonly settings: ComparisonSettings
  readonly measurements: Measurements
}

/**
 * Compares protocols on one deployment, as `quorate compare` does. Give your own protocol as a file name.
 * @throws UsageError or ScenarioError for options that cannot be used
 * @throws the signal's reason if it is aborted, since a partial comparison has no figures
 */
export async function compare(
  given: ComparisonOptions = {},
  options: JobOptions = {},
): Promise<Comparison> {
  validOptions(options, jobOptionShapes)
  return runJob(options, async (job) => compareAll(await prepareComparison(given, job.notify), job))
}

/** A comparison whose settings are valid, and whose protocols are loaded. */
interface PreparedComparison {
  readonly settings: ComparisonSettings
  /** By default, there is one for each protocol of the settings. */
  readonly columns?: readonly Column[]
  readonly leftOut: NonNullable<Comparison['leftOut']>
  readonly notes?: Comparison['notes']
  readonly systems?: Comparison['systems']
}

/** Does all that can refuse a comparison, so that the command can wait with its files until then. */
export async function prepareComparison(
  given: ComparisonOptions,
  notify: Job['notify'],
): Promise<PreparedComparison> {
  const prepared = settingsOf(given, notify)
  await loadForThreads(prepared.settings.protocols, notify)
  checkSettings(prepared.settings)
  for (const { name, system } of prepared.columns)
    if (name !== undefined) checkSettings(withSystemDefaults(prepared.settings, system))
  return prepared
}

/** Runs a comparison, as many protocols at once as there are cores. */
export async function compareAll(
  {
    settings: given,
    columns = given.protocols.map((protocol) => ({ protocol })),
    leftOut,
    notes = [],
    systems = [],
  }: PreparedComparison,
  job: Job,
  measurements: Measurements = 'all',
): Promise<Comparison> {
  const placed =
    given.place === undefined
      ? undefined
      : place(given, given.place, (part) => job.progress(() => part), columns[0]?.system)
  const settings = placed?.settings ?? given
  const tasks = columns.map(
    ({ protocol, system }): ColumnTask => ({
      name: protocol,
      settings: withSystemDefaults(settings, system),
      measurements,
    }),
  )
  const file = siblingModule(import.meta.url, 'comparison-worker')
  const figures = await inThreads<ColumnTask, Compared>(file, tasks, 'protocols', job)
  const protocols = figures.map((compared, i) => withName(compared, columns[i] as Column))
  return {
    ...comparisonOf(settings, protocols, job.wallSeconds),
    ...(placed && { placements: placed.placements }),
    ...(notes.length > 0 && { notes }),
    ...(systems.length > 0 && { systems }),
    ...(Object.keys(leftOut).length > 0 && { leftOut }),
  }
}

function withName(compared: Compared, { name, system }: Column): Compared {
  if (name === undefined) return compared
  return { ...compared, name, title: system ? `${compared.title} (${name})` : compared.title }
}
