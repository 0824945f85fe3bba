import type { Scenario } from '@quorate/simulator/experiments'
import { Command } from 'commander'
import { addScenarioFlags, drawnAround, givenScenario, type RunFlags } from '../run/run-flags.ts'

/** The scenario that `quorate run` simulates if it is given these arguments. */
export async function scenarioBy(words: readonly string[]): Promise<Scenario> {
  const command = addScenarioFlags(new Command('run').argument('<subject>'))
  command.exitOverride().parse([...words], { from: 'user' })
  const subject = command.args[0] as string
  return drawnAround(await givenScenario(subject, command.opts<RunFlags>()), subject)
}
