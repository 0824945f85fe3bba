import { defaultNemesesOfSystem } from '@quorate/core/user-systems/harness/settings'
import { drawSwarmPlan } from '@quorate/core/user-systems/harness/swarm'
import { drawPlan, nemeses, type TestPlan } from '@quorate/core/user-systems/index'
import { UsageError, withUsageErrors } from '../usage-error.ts'
import { checkGivenFaults, readPlan } from './plan-file.ts'
import type { LoadedSystem } from './systems/system-file.ts'
import { isSearch, type TestOptions, withDefaults } from './test-options.ts'
import { settingsBesidePlan, settingsOf } from './test-settings.ts'
import { loadWorkload } from './user-workload.ts'

/** The plan of the run with this index. */
export type Plans = (index: number, isVirtual: boolean) => TestPlan

/** @throws UsageError for a plan or a workload that cannot be read. Bad settings are refused with the first plan. */
export async function plansOf(given: TestOptions, system?: LoadedSystem): Promise<Plans> {
  if (given.plan !== undefined) {
    if (given.budget !== undefined) throw new UsageError('give --plan or --budget, not both')
    const plan = await readPlan(given.plan, given.system)
    // Its faults are no longer drawn at random, so they need not lead to an election.
    const settings = { ...plan.settings, ...settingsBesidePlan(given), nemeses: [] }
    return (index) => ({ ...plan, settings, seed: (given.seed ?? plan.seed) + index })
  }
  const { workload, seed } = withDefaults(given)
  if (!system && given.nemesis?.includes('reset'))
    throw new UsageError(
      'the nemesis reset applies only to a system, since other nodes have no connections: use partition, or --fault reset:1@5s to lose the messages in flight',
    )
  if (!system) await loadWorkload(workload)
  const fixed = {
    ...(given.latency !== undefined && { latencyMs: given.latency }),
    ...(given.latencyDist !== undefined && { latencyDistribution: given.latencyDist }),
    ...(given.nemesisInterval !== undefined && { nemesisIntervalSeconds: given.nemesisInterval }),
  }
  return (index, isVirtual) =>
    withUsageErrors(() => {
      const settings = settingsOf(given)
      checkGivenFaults(settings)
      if (!isSearch(given)) return drawPlan(settings, seed + index)
      const chosen =
        given.nemesis ??
        (system && (system.nemeses ?? defaultNemesesOfSystem)) ??
        defaultNemeses(workload).filter((name) => isVirtual || worksInRealTime(name))
      // Idle minutes are cheap only in virtual time.
      const keepsTimeLimit = given.timeLimit !== undefined || !isVirtual
      const plan = drawSwarmPlan({ ...settings, nemeses: chosen }, seed + index, {
        ...fixed,
        ...(keepsTimeLimit && { timeLimitSeconds: settings.timeLimitSeconds }),
      })
      return given.nemesis || system ? plan : { ...plan, skipsUnsupported: true }
    })
}

/** Raft and Paxos tolerate neither an emptied directory nor, if they have leases, a wrong clock. Only a system has resets. */
function defaultNemeses(workload: string) {
  // Echo requires a reply to every request, which no correct node can give while it is down.
  return workload === 'echo'
    ? []
    : nemeses.filter((name) => name !== 'disk-loss' && name !== 'clock' && name !== 'reset')
}

/** The nemeses that a search leaves out if it has to fall back to real time. */
export function droppedInRealTime(given: TestOptions): string[] {
  if (given.budget === undefined || given.nemesis || given.realTime) return []
  return defaultNemeses(withDefaults(given).workload).filter((name) => !worksInRealTime(name))
}

function worksInRealTime(nemesis: string): boolean {
  if (nemesis === 'pause') return process.platform !== 'win32'
  return nemesis !== 'power-loss' && nemesis !== 'disk-slow'
}
