import { drawPlan, nemeses, type TestPlan } from '@quorate/core/maelstrom'
import { drawSwarmPlan } from '@quorate/core/maelstrom/harness/swarm'
import { UsageError, withUsageErrors } from '../usage-error.ts'
import { checkSettings, readPlan } from './plan-file.ts'
import { settingsOf, type TestOptions, withDefaults } from './test-options.ts'
import { loadWorkload } from './user-workload.ts'

/** The plan of the run with this index. */
export type Plans = (index: number, isVirtual: boolean) => TestPlan

/** @throws UsageError for a plan or a workload that cannot be read. Bad settings are refused with the first plan. */
export async function plansOf(given: TestOptions): Promise<Plans> {
  if (given.plan !== undefined) {
    if (given.budget !== undefined) throw new UsageError('give --plan or --budget, not both')
    const plan = await readPlan(given.plan)
    return () => plan
  }
  const { workload, seed } = withDefaults(given)
  await loadWorkload(workload)
  const latency = {
    ...(given.latency !== undefined && { latencyMs: given.latency }),
    ...(given.latencyDist !== undefined && { latencyDistribution: given.latencyDist }),
  }
  return (index, isVirtual) =>
    withUsageErrors(() => {
      const settings = settingsOf(given)
      checkSettings(settings)
      if (given.budget === undefined) return drawPlan(settings, seed + index)
      const all = isVirtual ? nemeses : nemeses.filter(worksInRealTime)
      // Echo requires a reply to every request, which no correct node can give while it is down.
      const chosen = given.nemesis ?? (workload === 'echo' ? [] : all)
      return drawSwarmPlan({ ...settings, nemeses: chosen }, seed + index, latency)
    })
}

function worksInRealTime(nemesis: string): boolean {
  return nemesis !== 'power-loss' && (nemesis !== 'pause' || process.platform !== 'win32')
}
