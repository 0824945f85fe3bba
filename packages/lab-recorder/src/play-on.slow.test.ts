import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import type { ChainRules } from '@quorate/user-chains/declaration'
import { defineChain } from '@quorate/user-chains/define-chain'
import { expect, test } from 'vitest'
import type { Recording } from './recording.ts'
import { SeekableRecording } from './seekable-recording.ts'

const rules: ChainRules = {
  signAtMs: (parent, { random }) => parent.timeMs + 1 + Math.floor(40_000 * random()),
  final: (head) => (head.height > 3 ? head.ancestor(3) : undefined),
}

defineChain({ ...rules, name: 'plain-chain' })
defineChain({
  ...rules,
  name: 'failing-chain',
  valid({ height }) {
    if (height === 5) throw new Error('no fifth block')
    return true
  },
})

function lastWindowOf(scenario: Scenario) {
  const run = new SeekableRecording(planOf(scenario), { playsOn: true, eventsInWindow: 300 })
  let recording: Recording | undefined
  while (!recording) recording = run.advance(Number.MAX_SAFE_INTEGER, 1_000)
  const reported = new Experiment(planOf(scenario)).complete()
  return { recording, outcome: run.firstPass.outcome, reported }
}

test('a chain plays on to the heal, and keeps the verdicts and the hash of the reported run', () => {
  const { recording, outcome, reported } = lastWindowOf({
    protocol: 'plain-chain',
    faults: ['partition:0,1|2,3@0s+400s'],
    for: '500s',
  })
  const { nowMicros, trace } = reported.world
  expect(nowMicros).toBeLessThan(400_000_000)
  expect(outcome).toMatchObject({
    stoppedMicros: nowMicros,
    endMicros: 500_000_000,
    report: { verdict: 'violated', traceHash: trace.hash },
  })
  expect(recording).toMatchObject({
    toMicros: 500_000_000,
    traceHash: trace.hash,
    verdicts: outcome?.verdicts,
  })
  expect(recording.captions.map(({ title }) => title).join()).toContain('All nodes agree')
})

test('a run does not play on after a node has failed', () => {
  const { recording, outcome, reported } = lastWindowOf({ protocol: 'failing-chain' })
  expect(outcome?.report.verdict).toBe('violated')
  expect(recording.toMicros).toBe(reported.world.nowMicros)
})
