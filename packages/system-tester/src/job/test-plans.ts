import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { allFaults } from '@quorate/simulator/simulation/faults/fault-names'
import { deploymentOf } from '../harness/role-faults.ts'
import { withRoomForGivenFaults } from '../harness/room-for-faults.ts'
import { planOfUnservedRun } from '../harness/search/faultless-runs.ts'
import { roundOf } from '../harness/search/run-kinds.ts'
import { drawFurtherPlans, drawSearchPlan, runKindsLeftOut } from '../harness/search/search-plan.ts'
import { withSecondLook } from '../harness/second-look.ts'
import { defaultFaultsOfSystem, hostsOf } from '../harness/settings.ts'
import {
  drawPlan,
  faultKinds,
  type SystemTestPlan,
  type TestRun,
  type TestSettings,
  workloadNamed,
} from '../index.ts'
import type { LoadedSystem } from '../system-files/system-file.ts'
import { checkGivenFaults, readPlan } from './plan-file.ts'
import { seedOffset, shardIn } from './shard.ts'
import { isSearch, primaryOptions, type TestOptions, withDefaults } from './test-options.ts'
import { settingsBesidePlan, settingsOf } from './test-settings.ts'
import { loadWorkload } from './user-workload.ts'

/** The plan of the run with this index. */
export type Plans = (index: number, isVirtual: boolean) => SystemTestPlan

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
  if (!system && given.faults?.includes('reset'))
    throw new UsageError(
      'the random fault reset applies only to a system, since other nodes have no connections: use partition, or --fault reset:1@5s to lose the messages in flight',
    )
  if (!system) await loadWorkload(workload)
  const draw = (index: number, isVirtual: boolean): SystemTestPlan => {
    const asGiven = settingsOf(given)
    checkGivenFaults(asGiven)
    const ownSeed = seed + seedOffset(shard, index)
    if (!isSearch(given) && !hasAllFaults(given)) return drawPlan(asGiven, ownSeed)
    const settings = searchSettings(given, system, isVirtual)
    if (choosesFaults(given) || system?.randomFaults) checkCrashesHaveVictims(settings)
    const plan = isSearch(given)
      ? drawSearchPlan(settings, ownSeed, fixedSettings(given, settings, isVirtual))
      : drawPlan(settings, ownSeed)
    return choosesFaults(given) || system ? plan : { ...plan, skipsUnsupported: true }
  }
  return (index, isVirtual) =>
    withUsageErrors(() => withSecondLook(fitted(draw(index, isVirtual), given)))
}

/** Unless the user has said how long a run is, it grows to fit the given faults. */
function fitted(plan: SystemTestPlan, given: TestOptions): SystemTestPlan {
  return given.for === undefined ? withRoomForGivenFaults(plan) : plan
}

function searchSettings(
  given: TestOptions,
  system: LoadedSystem | undefined,
  isVirtual: boolean,
): TestSettings {
  const settings = settingsOf(given)
  if (choosesFaults(given)) return settings
  const randomFaults = system
    ? (system.randomFaults ?? defaultFaultsOfSystem)
    : defaultFaults(given).filter((name) => isVirtual || worksInRealTime(name))
  return { ...settings, randomFaults }
}

/** The number of seeds. By default, the search of a system has one round of the kinds of run. */
export function seedCountOf(given: TestOptions, system: LoadedSystem | undefined): number {
  const isOneRound = isSearch(given) && given.budget === undefined && given.runs === undefined
  return isOneRound ? roundOf(searchSettings(given, system, true)).length : withDefaults(given).runs
}

/** The kinds of run that a search of these seeds has left out, in whole or for some roles. */
export function untriedRunKinds(
  written: TestOptions,
  system: LoadedSystem | undefined,
  {
    seeds,
    isVirtual,
  }: { readonly seeds: readonly { readonly seed: number }[]; readonly isVirtual: boolean },
): string[] {
  const given = primaryOptions(written)
  if (given.plan !== undefined || !isSearch(given)) return []
  const settings = searchSettings(given, system, isVirtual)
  return runKindsLeftOut(
    settings,
    seeds.map(({ seed }) => seed),
    fixedSettings(given, settings, isVirtual),
  )
}

/** The plans that follow the first run of a seed. */
export type FurtherPlans = (first: TestRun) => SystemTestPlan[]

/**
 * In a search of a system, some seeds have runs that aim at what their first run has done. In any test of a system, a run
 * that has served no request is repeated without its faults.
 */
export function furtherPlansOf(written: TestOptions, system?: LoadedSystem): FurtherPlans {
  const given = primaryOptions(written)
  if (!system || given.plan !== undefined) return () => []
  return (first) => {
    const settings = searchSettings(given, system, true)
    const aimed = isSearch(given)
      ? drawFurtherPlans(settings, first, fixedSettings(given, settings, true))
      : []
    return [planOfUnservedRun(first) ?? [], aimed.map((plan) => fitted(plan, given))].flat()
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

function choosesFaults(given: TestOptions): boolean {
  return given.faults !== undefined && !hasAllFaults(given)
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
