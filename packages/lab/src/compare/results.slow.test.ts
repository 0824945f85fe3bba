import { type Outcome, Recorder } from '@quorate/lab-recorder'
import { FirstPass } from '@quorate/lab-recorder/first-pass'
import { planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { scenarioOf } from '../scenario-address.ts'
import { settingsOf } from '../setting-texts.ts'
import { comparedIn, settingsFor, withDefaultWorld } from './compared-settings.ts'
import { advisedSeconds, resultNotes, verdictNotes } from './result-notes.ts'
import { type FinishedRun, resultRows } from './result-rows.ts'

/** The table and the notes that the page shows at this address. */
function resultsAt(fragment: string) {
  const common = withDefaultWorld(settingsOf(fragment))
  const runs = comparedIn(common).map((name): FinishedRun => {
    const { shape, title } = planOf({ protocol: name }).protocol
    const plan = planOf(scenarioOf(settingsFor(name, shape, common)))
    const pass = new FirstPass(plan, 1_000)
    while (!pass.outcome) pass.advance(1_000)
    const { protocol } = new Recorder(plan).takeWindow()
    return { title, protocol, outcome: pass.outcome as Outcome }
  })
  const rows = Object.fromEntries(resultRows(runs).map(({ title, cells }) => [title, cells]))
  return { runs, rows, notes: resultNotes(runs).join('\n') }
}

test('a value that four nodes decide is one decision, in the table and in the plot', () => {
  const { runs, rows, notes } = resultsAt('compare=paxos,raft,nakamoto,lamport-clocks&for=3s')
  const { report, growth } = (runs[0] as FinishedRun).outcome
  expect(report.decided?.map(({ nodes }) => nodes)).toEqual([[0, 1, 2, 3]])
  expect(rows.decisions?.join()).toMatch(/^1 value,\d+ commands,\d+ blocks?,–$/)
  expect(rows['messages per decision']?.[0]).toBe(String(report.metrics.messages))
  expect(growth.at(-1)?.decisions).toBe(1)
  expect(rows.duration?.join()).toMatch(/^[\d.]+ ms,3 s,3 s,3 s$/)
  expect(notes).toMatch(/^These protocols do different jobs, so they have different clients.\n/)
})

test('an inconclusive verdict has its reason without a flag, and the advised duration decides it', () => {
  const address = 'compare=gasper,nakamoto&fault=crash:random@2.2s+3s'
  const { runs } = resultsAt(address)
  expect(verdictNotes(runs)).toEqual([
    'The verdict on Gasper is “inconclusive” (progress: the run ended too soon after the last fault: the only client had no answer).',
  ])
  const longer = resultsAt(`${address}&for=${advisedSeconds(runs)}s`).runs
  expect(longer.map(({ outcome }) => outcome.report.verdict)).toEqual(['held', 'held'])
  expect(advisedSeconds(longer)).toBeUndefined()
})

test('the page says why a run has no latency', () => {
  const { notes } = resultsAt('compare=raft,nakamoto&for=1s')
  expect(notes.match(/no latency.*/g)).toEqual([
    'no latency for Nakamoto consensus, because no client sent it a request.',
  ])
})

test('runs with the same faults need no note', () => {
  const { rows, notes } = resultsAt('compare=raft,pbft&for=3s&fault=crash:random@1s+1s')
  expect(rows).not.toHaveProperty('faults that took effect')
  expect(notes).toBe('')
})

test('the restart of a running node is not among the faults that took effect', () => {
  const { runs } = resultsAt('compare=raft,pbft&for=2s&fault=restart:2@1s')
  expect(runs.map(({ outcome }) => outcome.faults)).toEqual([[], []])
})

test('under chaos, the page says that the faults differ, and counts them', () => {
  const { rows, notes } = resultsAt('compare=raft,pbft,nakamoto&chaos&version=2')
  expect(notes).toMatch(/^These runs have different faults.* within its own assumptions/)
  expect(new Set(rows['faults that took effect']).size).toBeGreaterThan(1)
  expect(rows['requests that timed out']?.[0]).not.toBe('0')
  expect(rows['Byzantine nodes']).toEqual(['0', '1', '0'])
})

test('a fault that hits another node in each run is a different fault', () => {
  const { runs, notes } = resultsAt('compare=raft,pbft&for=4s&fault=crash:leader@3s')
  expect(runs.map(({ outcome }) => outcome.faults.length)).toEqual([1, 1])
  expect(notes).toMatch(/^These runs have different faults.* such as the leader/)
})

test('the page says where the latency of a chain ends, and if a run is too short for a block', () => {
  expect(resultsAt('compare=praos,snowman').notes).toMatch(/^A blockchain’s latency ends when/)
  expect(resultsAt('compare=nakamoto,nakamoto&param=targetSpacingSeconds=600').notes).toContain(
    'Nakamoto consensus makes a block every 10 min on average, so this run is too short for it.',
  )
})
