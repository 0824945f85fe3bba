import type { TestRun } from '../harness/test-run.ts'
import type { Operation } from '../history/operations.ts'

/** This is room for two short transactions. */
const maxSteps = 10
const [statementsBeforeFault, statementsAfterFault] = [3, 5]

/**
 * The SQL that may explain a violation: the first statements of its operations, and their results. If only reads or
 * final requests show the violation, as with a wrong total, the statements around the faults are taken instead.
 * @param follow finds the events that serve an operation
 */
export function sqlSteps(
  { trace: { events }, plan, workload }: TestRun,
  evidence: readonly Operation[],
  follow: (operation: Operation) => number[],
  faults: readonly number[],
): number[] {
  const kindOf = (number: number) => events[number]?.message?.sql?.kind
  const planned = evidence.filter(({ invocation }) => invocation.timeMicros < plan.endMicros)
  const hasWrite = planned.some(({ invocation }) => !workload.readOnly.includes(invocation.f))
  const own = (hasWrite ? planned : [])
    .flatMap(follow)
    .filter((number) => kindOf(number) === 'statement' || kindOf(number) === 'result')
  const statements = [...events.keys()].filter((number) => kindOf(number) === 'statement')
  const aroundFaults = faults.flatMap((fault) => [
    ...statements.filter((number) => number < fault).slice(-statementsBeforeFault),
    ...statements.filter((number) => number > fault).slice(0, statementsAfterFault),
  ])
  return [...new Set(own.length > 0 ? own : aroundFaults)]
    .sort((one, other) => one - other)
    .slice(0, maxSteps)
}
