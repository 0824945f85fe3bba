import { allFaults } from '@quorate/core/simulator/faults/fault-names'
import { drawCrashPointPlan } from '@quorate/core/user-systems/harness/crash-point-plan'
import {
  drawFaultlessPlan,
  planOfUnservedRun,
} from '@quorate/core/user-systems/harness/faultless-plan'
import { withSnapshots } from '@quorate/core/user-systems/harness/planned-snapshots'
import { deploymentOf } from '@quorate/core/user-systems/harness/role-faults'
import { withSecondLook } from '@quorate/core/user-systems/harness/second-look'
import { defaultFaultsOfSystem, hostsOf } from '@quorate/core/user-systems/harness/settings'
import { drawSwarmPlan } from '@quorate/core/user-systems/harness/swarm'
import { parseTestFault } from '@quorate/core/user-systems/harness/test-fault'
import {
  drawPlan,
  type FaultKind,
  faultKinds,
  type TestPlan,
  type TestRun,
  type TestSettings,
  workloadNamed,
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

/** Version 0.8 had neither shutdowns nor snapshots of Redis, and 0.6 also drew other resets. */
type EarlierVersion = '0.6' | '0.8'

/** The plan of the run with this index, or the plan that an earlier version drew for it. */
export type Plans = (index: number, isVirtual: boolean, version?: EarlierVersion) => TestPlan

/** @throws UsageError for a plan or a workload that cannot be read. Bad settings are refused with the first plan. */
export async function plansOf(written: TestOptions, system?: LoadedSystem): Promise<Plans> {
  const given = primaryOptions(written)
  if (given.plan !== undefined) {
    if (given.budget !== undefined) throw new UsageError('give --plan or --budget, not both')
    if (given.shard !== undefined) throw new UsageError('give --plan or --shard, not both')
    const plan = await readPlan(given.plan, given.system)
    // Its faults are no longer drawn at random, so they need not lead to an election.
    const settings = { ...plan.settings, ...settingsBesidePlan(given), randomFaults: [] }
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
  const draw = (index: number, isVirtual: boolean, version?: EarlierVersion): TestPlan => {
    const settings = settingsOf(given)
    checkGivenFaults(settings)
    const ownSeed = seed + seedOffset(shard, index)
    if (!isSearch(given) && !hasAllFaults(given)) return drawPlan(settings, ownSeed)
    const defaults = system
      ? faultsOfSystem(system, version)
      : defaultFaults(given).filter((name) => isVirtual || worksInRealTime(name))
    const withFaults = isChosen ? settings : { ...settings, randomFaults: defaults }
    if (isChosen || system?.randomFaults) checkCrashesHaveVictims(withFaults)
    const fixed = fixedSettings(given, settings, isVirtual)
    const plan = isSearch(given)
      ? drawSwarmPlan(withFaults, ownSeed, fixed, version === '0.6')
      : drawPlan(withFaults, ownSeed)
    return isChosen || system ? plan : { ...plan, skipsUnsupported: true }
  }
  return (index, isVirtual, version) => {
    const plan = withUsageErrors(() => draw(index, isVirtual, version))
    return version ? plan : withSecondLook(withSnapshots(plan))
  }
}

function faultsOfSystem(system: LoadedSystem, version?: EarlierVersion): readonly FaultKind[] {
  return (
    system.randomFaults ?? defaultFaultsOfSystem.filter((name) => !version || name !== 'shutdown')
  )
}

/** The plans that follow the first run of the seed with this index. */
export type FurtherPlans = (index: number, first: TestRun) => TestPlan[]

/**
 * In a search of a system, some seeds have a run that strikes at crash points, and the run without faults follows the first.
 * In any test of a system, a run that has served no request is repeated without its faults.
 */
export function furtherPlansOf(written: TestOptions, system?: LoadedSystem): FurtherPlans {
  const given = primaryOptions(written)
  if (!system || given.plan !== undefined) return () => []
  return (index, first) => {
    const unserved = planOfUnservedRun(first)
    if (!isSearch(given)) return unserved ? [unserved] : []
    const settings = settingsOf(given)
    const isChosen = given.faults !== undefined && !hasAllFaults(given)
    const kinds = isChosen ? settings.randomFaults : faultsOfSystem(system)
    const fixed = fixedSettings(given, settings, true)
    return [
      unserved,
      drawCrashPointPlan(first, kinds, fixed),
      index === 0 ? drawFaultlessPlan(settings, fixed) : undefined,
    ].filter((plan) => plan !== undefined)
  }
}

/** @throws RangeError if a kind of fault that the user has listed could strike no host, so that `held` would mislead */
function checkCrashesHaveVictims(settings: TestSettings): void {
  const { leases } = workloadNamed(settings.workload).system ?? {}
  const hosts = leases ? settings.nodeIds : hostsOf(settings).servers
  const crashes = hosts.map((host) => deploymentOf(settings, host).crashes)
  const kind = settings.randomFaults.find((name) => {
    const needsRestart = name === 'shutdown' || name === 'disk-loss'
    if (needsRestart) return !crashes.includes('recover')
    return (name === 'kill' || name === 'power-loss') && crashes.every((one) => one === 'never')
  })
  if (kind)
    throw new RangeError(
      `the faults include ${kind}, but the member crashes of every role rules it out: remove ${kind}, or change a role`,
    )
}

/**
 * A test of only a few seeds relies on exactly what its seeds drew when it was written. So a short test also runs the
 * earlier plans of its seeds, where those differ: the seeds with shutdowns or snapshots as 0.8 drew them, and the seeds
 * 2, 6, 10 and so on of a search with the resets of 0.6. A search of the default length has enough seeds without
 * shutdowns, and more resets than it had in 0.6.
 * @param count the number of seeds that have run
 */
export function earlierRuns(
  planOf: Plans,
  count: number,
): { readonly index: number; readonly version: EarlierVersion }[] {
  if (count >= seedsOfSystem) return []
  const hasReset = ({ faults, settings }: TestPlan) =>
    faults.some((spec) => parseTestFault(spec, settings.nodeIds).action.kind === 'reset')
  const indexes = Array.from({ length: count }, (_, index) => index)
  const changed = indexes.filter(
    (index) => planOf(index, true, '0.8').faults.join() !== planOf(index, true).faults.join(),
  )
  const withResets = indexes.filter((index) => {
    const plan = planOf(index, true, '0.6')
    return plan.isSwarm && plan.seed % 4 === 2 && hasReset(plan)
  })
  return [
    ...changed.map((index) => ({ index, version: '0.8' as const })),
    ...withResets.map((index) => ({ index, version: '0.6' as const })),
  ]
}

/** The settings that the seeds of a search do not draw. */
function fixedSettings(given: TestOptions, settings: TestSettings, isVirtual: boolean) {
  const { latencyMs, latencyDistribution, faultIntervalSeconds, timeLimitSeconds } = settings
  return {
    ...(given.latency !== undefined && { latencyMs }),
    ...(given.latencyDist !== undefined && { latencyDistribution }),
    ...(given.faultInterval !== undefined && { faultIntervalSeconds }),
    // Idle minutes are cheap only in virtual time.
    ...((given.for !== undefined || !isVirtual) && { timeLimitSeconds }),
  }
}

function hasAllFaults({ faults }: TestOptions): boolean {
  return faults?.includes(allFaults) ?? false
}

/** Raft and Paxos tolerate neither an emptied directory nor, if they have leases, a wrong clock. Only a system has resets and shutdowns. */
function defaultFaults(given: TestOptions) {
  // Echo requires a reply to every request, which no correct node can give while it is down.
  return given.workload === 'echo' && !hasAllFaults(given)
    ? []
    : faultKinds.filter(
        (name) =>
          name !== 'disk-loss' && name !== 'clock' && name !== 'reset' && name !== 'shutdown',
      )
}

/** The kinds of fault that a search leaves out if it has to fall back to real time. */
export function droppedInRealTime(given: TestOptions): string[] {
  const hasDefaults = hasAllFaults(given) || (given.budget !== undefined && !given.faults)
  if (!hasDefaults || given.realTime) return []
  return defaultFaults(given).filter((name) => !worksInRealTime(name))
}

function worksInRealTime(kind: string): boolean {
  if (kind === 'pause') return process.platform !== 'win32'
  return kind !== 'power-loss' && kind !== 'disk-slow'
}
