import { timeSpan } from '@quorate/primitives/quantity'
import { deploymentOf, endsProcess } from '../harness/role-faults.ts'
import { nodeRolesOf } from '../harness/settings.ts'
import { earliestMicros } from '../harness/test-fault.ts'
import type { SystemTestPlan, TestSettings } from '../index.ts'
import { parseGivenFault } from './given-fault.ts'
import type { TestOptions } from './test-options.ts'

/**
 * Warnings for options that are probably mistakes. They are not errors, because a script may give the same options
 * to every workload.
 * @param kindsOfFile the kinds of fault that a system's file lists
 */
export function optionWarnings(
  given: TestOptions,
  plan: SystemTestPlan,
  kindsOfFile: readonly string[] = [],
): string[] {
  // A stored plan replaces these options, which is reported separately.
  if (given.plan !== undefined) return []
  const { workload } = plan.settings
  const warnings: string[] = []
  if (given.topology !== undefined && workload !== 'broadcast')
    warnings.push('--topology has no effect: only the workload broadcast uses it')
  if (given.consistencyModels !== undefined && !workload.startsWith('txn-'))
    warnings.push('--consistency-models has no effect: only the workloads of transactions use it')
  if ((given.faults ?? kindsOfFile).includes('shutdown'))
    for (const role of rolesThatNeverRestart(plan.settings))
      warnings.push(`no shutdown strikes the role ${role}, since it has crashes: 'stop'`)
  return [...warnings, ...faultWarnings(plan)]
}

function rolesThatNeverRestart(settings: TestSettings): Set<string> {
  const stops = (node: number) => deploymentOf(settings, `n${node}`).crashes === 'stop'
  return new Set(nodeRolesOf(settings)?.filter((_, node) => stops(node)))
}

function faultWarnings({ settings, endMicros }: SystemTestPlan): string[] {
  const { faults, nodeIds, randomFaults } = settings
  const roles = nodeRolesOf(settings)
  const parse = (spec: string) => parseGivenFault(spec, nodeIds, roles)
  const mayCrash = randomFaults.length > 0 || faults.map(parse).some(endsProcess)
  return faults.flatMap((spec) => {
    const fault = parse(spec)
    if (earliestMicros(fault) > endMicros)
      return `the fault '${spec}' starts after the time limit of ${timeSpan(endMicros)}, so it may never strike: start it earlier, or leave out --for`
    if (fault.action.kind === 'restart' && !mayCrash)
      return `the fault '${spec}' has no effect, since it only starts a node that is down: use ${roles ? 'shutdown, or ' : ''}kill with a duration`
    return []
  })
}
