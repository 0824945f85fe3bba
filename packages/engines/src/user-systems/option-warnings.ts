import { timeSpan } from '@quorate/core/base/quantity'
import { nodeRolesOf } from '@quorate/core/user-systems/harness/settings'
import { earliestMicros } from '@quorate/core/user-systems/harness/test-fault'
import type { TestPlan } from '@quorate/core/user-systems/index'
import { parseGivenFault } from './given-fault.ts'
import type { TestOptions } from './test-options.ts'

/**
 * Warnings for options that are probably mistakes. They are not errors, because a script may give the same options
 * to every workload.
 */
export function optionWarnings(given: TestOptions, { settings, endMicros }: TestPlan): string[] {
  // A stored plan replaces these options, which is reported separately.
  if (given.plan !== undefined) return []
  const { workload, faults, nodeIds } = settings
  const warnings: string[] = []
  if (given.topology !== undefined && workload !== 'broadcast')
    warnings.push('--topology has no effect: only the workload broadcast uses it')
  if (given.consistencyModels !== undefined && !workload.startsWith('txn-'))
    warnings.push('--consistency-models has no effect: only the workloads of transactions use it')
  for (const spec of faults)
    if (earliestMicros(parseGivenFault(spec, nodeIds, nodeRolesOf(settings))) > endMicros)
      warnings.push(
        `the fault '${spec}' starts after the time limit of ${timeSpan(endMicros)}, so it may never strike: start it earlier, or raise --for`,
      )
  return warnings
}
