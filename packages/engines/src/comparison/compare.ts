import {
  type Compared,
  type Comparison,
  type ComparisonSettings,
  checkComparison,
  defaultComparison,
} from '@quorate/core/experiments'
import { comparisonOf } from '@quorate/core/experiments/comparison/comparison'
import { jobOptionShapes, type OptionShapes, validOptions } from '../input/options.ts'
import { type Job, type JobOptions, runJob } from '../job.ts'
import { inThreads, workerFile } from '../process/thread-pool.ts'
import { withNetworkFile } from '../run/scenario-file.ts'
import { UsageError } from '../usage-error.ts'
import { loadForThreads } from '../user-files/user-protocol.ts'

/** One protocol's column; the columns are computed in parallel. */
export interface ColumnTask {
  readonly name: string
  readonly settings: ComparisonSettings
}

export const maxComparedClients = 1_000_000

const settingShapes: OptionShapes<ComparisonSettings> = {
  protocols: { type: 'array', items: { type: 'string' } },
  nodes: { type: 'integer' },
  network: { type: ['string', 'object'] },
  seed: { type: 'integer' },
  clients: { type: 'array', items: { type: 'integer', minimum: 1, maximum: maxComparedClients } },
  risk: { type: 'number', minimum: 0, maximum: 1 },
  attackerShare: { type: 'number', minimum: 0, maximum: 0.5 },
  regions: { type: ['string', 'object'] },
  leader: { type: 'string' },
  requestSize: { type: 'string' },
  reads: { type: 'number' },
  bandwidth: { type: 'string' },
  disk: { type: 'string' },
  parameters: { type: 'object' },
}

/**
 * Compares protocols on one deployment, as `quorate compare` does. A protocol of your own is named by its file.
 * @throws the signal's reason if it is aborted, since a partial comparison has no figures
 */
export async function compare(
  given: Partial<ComparisonSettings> = {},
  options: JobOptions = {},
): Promise<Comparison> {
  validOptions(options, jobOptionShapes)
  const settings = withNetworkFile({ ...defaultComparison, ...validOptions(given, settingShapes) })
  return runJob(options, async (job) => {
    await loadForThreads(settings.protocols, job.notify)
    checkSettings(settings)
    return compareAll(settings, job)
  })
}

/** Refuses wrong settings before anything runs. `checkComparison` is public, and its callers need not give `clients`. */
export function checkSettings(settings: ComparisonSettings): void {
  const { clients } = settings
  if (clients.some((count, i) => i > 0 && count <= (clients[i - 1] as number)))
    throw new UsageError(
      `clients is ${clients.join(',')}: write ascending numbers, such as 16,256,2048`,
    )
  checkComparison(settings)
}

/** Runs a comparison whose settings are valid, as many protocols at once as there are cores. */
export async function compareAll(settings: ComparisonSettings, job: Job): Promise<Comparison> {
  const tasks = settings.protocols.map((name): ColumnTask => ({ name, settings }))
  const file = workerFile('comparison-worker', import.meta.url)
  const protocols = await inThreads<ColumnTask, Compared>(file, tasks, 'protocols', job)
  return comparisonOf(settings, protocols, job.wallSeconds)
}
