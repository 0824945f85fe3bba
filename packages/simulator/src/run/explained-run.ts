import type { Explanation } from '@quorate/reports/explanation/explanation'
import { shortCommand } from '@quorate/reports/output/explanation-report'
import { Experiment, planOf, type Scenario } from '../experiments/index.ts'
import { explainRun } from '../explanation/explain-run.ts'

/** An explanation repeats its run twice, so a longer run gets one only after it has been shrunk. */
const maxUnshrunkEvents = 200_000

const ofOtherCommand =
  'This is the shrunk run. The command below repeats the whole run, and shrinks it again.'

/**
 * Explains the violation of a shrunk scenario.
 * @param ofShrunk the command that runs it
 * @param ofWhole the command of the whole run, which serves if the other is long
 */
export function explainShrunk(
  scenario: Scenario,
  ofShrunk: string,
  ofWhole: string,
): Explanation | undefined {
  const explanation = explainRun(new Experiment(planOf(scenario)).complete())
  if (!explanation) return undefined
  const command = shortCommand(ofShrunk, ofWhole)
  const remarks = command === ofShrunk ? [] : [ofOtherCommand]
  return { ...explanation, remarks: [...explanation.remarks, ...remarks], command }
}

/** Explains the violation of a run that was not shrunk, unless the run is very long. */
export function explainUnshrunk(experiment: Experiment, command: string): Explanation | undefined {
  if (experiment.world.trace.length > maxUnshrunkEvents) return undefined
  const explanation = explainRun(experiment)
  return explanation && { ...explanation, command }
}

/** An explanation without its command, and without the remark about that command. */
export function withoutCommand({ command: _, ...explanation }: Explanation): Explanation {
  return { ...explanation, remarks: explanation.remarks.filter((one) => one !== ofOtherCommand) }
}
