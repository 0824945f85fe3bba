import {
  Experiment,
  planOf,
  type Scenario,
  Shrinking,
  sizeText,
} from '@quorate/simulator/experiments'
import { explainRun } from '@quorate/simulator/explanation/explain-run'
import { exactSettings } from '../scenario-settings.ts'
import { settingsOf, textOf } from '../setting-texts.ts'
import { loadAnyProtocol } from './load-any-protocol.ts'
import { openedFile } from './opened-file.ts'
import { recordingOf, reportOf } from './whole-run.ts'

/** One-off jobs. Each runs in its own worker, which the page terminates to cancel it. */
export const tasks = {
  open: openedFile,

  async shrink(scenario: Scenario) {
    await loadAnyProtocol(scenario.protocol)
    const shrinking = new Shrinking(scenario)
    while (!shrinking.advance(100_000));
    const { result } = shrinking
    if (!result) throw new RangeError('this run violates nothing, so it cannot be shrunk')
    return {
      settings: exactSettings(result.scenario),
      from: sizeText(result.from),
      to: sizeText(result.to),
    }
  },

  async explain(scenario: Scenario) {
    await loadAnyProtocol(scenario.protocol)
    const explanation = explainRun(new Experiment(planOf(scenario)).complete())
    if (!explanation) throw new RangeError('the run did not violate the property a second time')
    return explanation
  },

  async report(address: string) {
    await loadProtocolOf(address)
    return reportOf(address)
  },

  async record(address: string) {
    await loadProtocolOf(address)
    return recordingOf(address)
  },
}

function loadProtocolOf(address: string): Promise<void> {
  return loadAnyProtocol(textOf(settingsOf(address), 'protocol') ?? '')
}

export type Tasks = typeof tasks

export interface TaskRequest {
  readonly task: keyof Tasks
  readonly input: unknown
}
