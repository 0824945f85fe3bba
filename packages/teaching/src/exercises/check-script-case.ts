import { type CaseContext, type CaseResult, nothingChecked } from './case-result.ts'
import type { ScriptCase } from './exercise.ts'
import { hostCluster, MonitoredRun, problemOf } from './monitored-run.ts'
import { playScript } from './play-script.ts'
import { failureOfRun } from './show-monitored-run.ts'

/** Plays one script of a stage, and checks each step against the rules. */
export function checkScriptCase(given: ScriptCase, { exercise, onRun }: CaseContext): CaseResult {
  const run = new MonitoredRun(exercise, hostCluster(exercise.protocol, given))
  onRun((problem) => failureOfRun(run, given.situation, problem))
  const problem = problemOf(() => {
    run.start()
    playScript(run, given.script)
  })
  if (problem) return { kind: 'failed', ...failureOfRun(run, given.situation, problem) }
  return { kind: 'passed', ...nothingChecked, rules: [...run.appliedRules] }
}
