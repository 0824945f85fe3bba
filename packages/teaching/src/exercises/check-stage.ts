import type { Job } from '@quorate/jobs/job'
import { UsageError } from '@quorate/primitives/usage-error'
import {
  type CaseContext,
  type CaseFailure,
  type CaseResult,
  type Checked,
  nothingChecked,
} from './case-result.ts'
import { checkFullCase } from './check-full-case.ts'
import { checkRandomWalkCase } from './check-random-walk-case.ts'
import { checkScriptCase } from './check-script-case.ts'
import { checkSimulationCase } from './check-simulation-case.ts'
import { checkWorldCase } from './check-world-case.ts'
import { atStage, type Exercise, type StageCase } from './exercise.ts'

/** The search for the harm that a broken rule does must not delay the report. */
const maxStatesForHarm = 20_000

/**
 * Checks the cases of a stage in order, and returns the first that does not pass, or the totals of what was checked.
 * @param stage counted from 1
 * @throws UsageError if the exercise has no such stage
 */
export async function checkStage(
  exercise: Exercise,
  stage: number,
  job: Job,
  onRun: CaseContext['onRun'] = () => {},
): Promise<CaseResult> {
  const { stages } = exercise
  const cases = stages[stage - 1]?.cases
  if (cases === undefined)
    throw new UsageError(
      `there is no stage ${stage}: the exercise has the stages 1 to ${stages.length}`,
    )
  const context = { exercise: atStage(exercise, stage), job, onRun }
  // This is also the run that is shown for an endless loop in the full check, whose searches do not say where they are.
  const started = checkScriptCase(
    { situation: 'Three nodes start.', nodes: 3, script: [] },
    context,
  )
  if (started.kind !== 'passed') return started
  let total = nothingChecked
  for (const one of cases) {
    const result = await checkCase(one, context)
    if (result.kind === 'failed' && 'script' in one)
      return (await harmOf(result, cases, context)) ?? result
    if (result.kind !== 'passed' || job.signal.aborted) return result
    total = sum(total, result)
  }
  return { kind: 'passed', ...total }
}

async function checkCase(given: StageCase, context: CaseContext): Promise<CaseResult> {
  if ('script' in given) return checkScriptCase(given, context)
  if ('walks' in given) return checkRandomWalkCase(given, context)
  if ('world' in given) return checkWorldCase(given, context)
  if ('scenario' in given) return checkSimulationCase(given, context)
  return checkFullCase(given, context)
}

/** Looks for a counterexample that breaks the same rule, since that also shows why the rule is needed. */
async function harmOf(
  { brokenRule }: CaseFailure,
  cases: readonly StageCase[],
  context: CaseContext,
): Promise<CaseResult | undefined> {
  if (!brokenRule) return undefined
  for (const one of cases.filter((one) => 'world' in one)) {
    const result = await checkWorldCase(one, context, maxStatesForHarm)
    if (result.kind !== 'failed' || result.property === undefined) continue
    if (result.brokenRule?.rule === brokenRule.rule) return result
  }
  return undefined
}

function sum(left: Checked, right: Checked): Checked {
  return {
    rules: [...new Set([...left.rules, ...right.rules])],
    runs: left.runs + right.runs,
    states: left.states + right.states,
    incompleteWorlds: left.incompleteWorlds + right.incompleteWorlds,
    deepSteps: left.deepSteps + right.deepSteps,
  }
}
