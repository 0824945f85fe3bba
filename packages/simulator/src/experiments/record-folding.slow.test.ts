import { afterEach, expect, test, vi } from 'vitest'
import { RecordFolding } from '../simulation/node/record-folding.ts'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import type { Scenario } from './scenario/scenario.ts'

afterEach(() => vi.restoreAllMocks())

const scenarios: Scenario[] = [
  { protocol: 'raft', for: '2s', faults: ['crash:0@1.7s+10ms', 'crash:0,1@1.9s+10ms'] },
  { protocol: 'raft', for: '2s', faults: ['disk-loss:0@1.7s+10ms', 'crash:0@1.9s+10ms'] },
  { protocol: 'pbft', for: '600ms', byzantine: ['3=twins@150ms'], faults: ['crash:3@500ms+5ms'] },
]

test.each(scenarios)('a run is the same if disks keep all records: $faults', (scenario) => {
  const run = () => new Experiment(planOf(scenario)).complete().world
  const folded = run()
  vi.spyOn(RecordFolding.prototype, 'synced').mockReturnValue()
  expect(folded.hostOf(1).disk.checkpointPosition).toBeGreaterThan(512)
  expect(folded.trace.hash).toBe(run().trace.hash)
})
