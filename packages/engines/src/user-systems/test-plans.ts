import { allFaults } from '@quorate/core/simulator/faults/fault-names'
import { defaultNemesesOfSystem } from '@quorate/core/user-systems/harness/settings'
import { drawSwarmPlan } from '@quorate/core/user-systems/harness/swarm'
import { parseTestFault } from '@quorate/core/user-systems/harness/test-fault'
import {
  drawPlan,
  nemeses,
  type TestPlan,
  type TestSettings,
} from '@quorate/core/user-systems/index'
import { UsageError, withUsageErrors } from '../usage-error.ts'
import { checkGivenFaults, readPlan } from './plan-file.ts'
import { seedOffset, shardIn } from './shard.ts'
import type { LoadedSystem } from './systems/system-file.ts'
import {
  isSearch,
  primaryOptions,
  seedsOfSystem,
  type TestOptions,
  withDefaults,
} from './test-options.ts'
import { settingsBesidePlan, settingsOf } from './test-settings.ts'
import { loadWorkload } from './user-workload.ts'

/** The plan of the run with this index. With `hasLegacyResets`, a search draws its resets as 0.6 did. */
export type Plans = (index: number, isVirtual: boolean, hasLegacyResets?: boolean) => TestPlan

/** @throws UsageError for a plan or a workload that cannot be read. Bad settings are refused with the first plan. */
export async function plansOf(written: TestOptions, system?: LoadedSystem): Promise<Plans> {
  const given = primaryOptions(written)
  if (given.plan !== undefined) {
    if (given.budget !== undefined) throw new UsageError('give --plan or --budget, not both')
    if (given.shard !== undefined) throw new UsageError('give --plan or --shard, not both')
    const plan = await readPlan(given.plan, given.system)
    // Its faults are no longer drawn at random, so they need not lead to an election.
    const settings = { ...plan.settings, ...settingsBesidePlan(given), nemeses: [] }
    return (index) => ({ ...plan, settings, seed: (given.seed ?? plan.seed) + index })
  }
  const { workload, seed } = withDefaults(given)
  const shard = shardIn(given.shard)
  const isChosen = given.faults !== undefined && !hasAllFaults(given)
  if (!system && given.faults?.includes('reset'))
    throw new UsageError(
      'the random fault reset applies only to a system, since other nodes have no connections: use partition, or --fault reset:1@5s to lose the messages in flight',
    )
  if (!system) await loadWorkload(workload)
  return (index, isVirtual, hasLegacyResets) =>
    withUsageErrors(() => {
      const settings = settingsOf(given)
      checkGivenFaults(settings)
      const ownSeed = seed + seedOffset(shard, index)
      if (!isSearch(given) && !hasAllFaults(given)) return drawPlan(settings, ownSeed)
      const defaults = system
        ? (system.nemeses ?? defaultNemesesOfSystem)
        : defaultNemeses(given).filter((name) => isVirtual || worksInRealTime(name))
      const withFaults = isChosen ? settings : { ...settings, nemeses: defaults }
      const plan = isSearch(given)
        ? drawSwarmPlan(
            withFaults,
            ownSeed,
            fixedSettings(given, settings, isVirtual),
            hasLegacyResets,
          )
        : drawPlan(withFaults, ownSeed)
      return isChosen || system ? plan : { ...plan, skipsUnsupported: true }
    })
}

/**
 * In 0.6, the seeds 2, 6, 10 and so on had resets, and tests of only a few seeds rely on exactly those. So a short search
 * runs such a seed once more, with those resets. That run is an addition, because other tests rely on what the same
 * seed draws by itself. A search of the default length already has more resets than it had in 0.6.
 * @param count the number of seeds that have run
 */
export function indexesToRunWithResets(planOf: Plans, count: number): number[] {
  if (count >= seedsOfSystem) return []
  const hasReset = ({ faults, settings }: TestPlan) =>
    faults.some((spec) => parseTestFault(spec, settings.nodeIds).action.kind === 'reset')
  return Array.from({ length: count }, (_, index) => index).filter((index) => {
    const plan = planOf(index, true, true)
    return plan.seed % 4 === 2 && hasReset(plan)
  })
}

/** The settings that the seeds of a search do not draw. */
function fixedSettings(given: TestOptions, settings: TestSettings, isVirtual: boolean) {
  const { latencyMs, latencyDistribution, nemesisIntervalSeconds, timeLimitSeconds } = settings
  return {
    ...(given.latency !== undefined && { latencyMs }),
    ...(given.latencyDist !== undefined && { latencyDistribution }),
    ...(given.faultInterval !== undefined && { nemesisIntervalSeconds }),
    // Idle minutes are cheap only in virtual time.
    ...((given.for !== undefined || !isVirtual) && { timeLimitSeconds }),
  }
}

function hasAllFaults({ faults }: TestOptions): boolean {
  return faults?.includes(allFaults) ?? false
}

/** Raft and Paxos tolerate neither an emptied directory nor, if they have leases, a wrong clock. Only a system has resets. */
function defaultNemeses(given: TestOptions) {
  // Echo requires a reply to every request, which no correct node can give while it is down.
  return given.workload === 'echo' && !hasAllFaults(given)
    ? []
    : nemeses.filter((name) => name !== 'disk-loss' && name !== 'clock' && name !== 'reset')
}

/** The nemeses that a search leaves out if it has to fall back to real time. */
export function droppedInRealTime(given: TestOptions): string[] {
  const hasDefaults = hasAllFaults(given) || (given.budget !== undefined && !given.faults)
  if (!hasDefaults || given.realTime) return []
  return defaultNemeses(given).filter((name) => !worksInRealTime(name))
}

function worksInRealTime(nemesis: string): boolean {
  if (nemesis === 'pause') return process.platform !== 'win32'
  return nemesis !== 'power-loss' && nemesis !== 'disk-slow'
}
