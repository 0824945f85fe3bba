import { scaled } from '@quorate/primitives/testing/scaled'
import { catalogue } from '@quorate/protocols'
import { expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import { campaignScenario } from '../scenario/drawn-settings.ts'
import { replayCommand } from '../scenario/replay-command.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { decodeTraceFile, encodeTraceFile } from './trace-file.ts'

function startOf(scenario: Scenario) {
  const experiment = new Experiment(planOf(scenario), { recordTrace: true })
  experiment.advance(1_000)
  return experiment.world.trace
}

test.for(catalogue)('a trace of $name states the Byzantine nodes that chaos drew', ({ name }) => {
  for (let seed = 1; seed <= scaled(4); seed++) {
    const scenario = campaignScenario(name, seed)
    const trace = startOf(scenario)
    const { scenario: stated } = decodeTraceFile(encodeTraceFile(scenario, trace, false))
    expect(stated.byzantine).toHaveLength(planOf(scenario).byzantine.size)
    expect(startOf(stated).hash).toBe(trace.hash)
    expect(replayCommand(stated)).toBe(replayCommand(planOf(scenario).scenario))
  }
})
