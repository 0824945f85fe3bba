// The files of 0.8.0 depend on its names, on what its chaos seeds drew, and on when its nodes started.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { run } from 'quorate/engines'
import { expect, test } from 'vitest'
import { quorateIn } from '../../packages/cli/src/testing/command.ts'
import { expectSameRun, type FileOutcome, recordedIn } from './testing/recorded-runs.ts'
import { bytesOf, copyOf, expectUnchanged } from './testing/released-files.ts'

const traces = '0.8.0/traces'
const shrunk = '0.8.0/shrunk'
const counterexamples = '0.8.0/counterexamples'

const shrunkRuns = recordedIn<FileOutcome>(`${shrunk}/expected.json`)

/** Runs the command in a copy of a stored folder, and checks that it changes no file. */
async function quorateInCopy(folder: string, ...words: string[]) {
  const copy = copyOf(folder)
  const result = await quorateIn(copy, ...words)
  expectUnchanged(copy, folder)
  return result
}

test.for(recordedIn<FileOutcome>(`${traces}/expected.json`))(
  'the trace $file replays with its recorded hash',
  async (recorded) => {
    const result = await quorateInCopy(traces, 'replay', recorded.file, '--json')
    expect(result.exitCode, result.stderr).toBe(recorded.exitCode)
    expectSameRun(JSON.parse(result.stdout), recorded)
  },
)

test.for(shrunkRuns)('the shrunk scenario $file gives its recorded run', async (recorded) => {
  const result = await quorateInCopy(shrunk, 'run', recorded.file, '--json')
  expect(result.exitCode, result.stderr).toBe(recorded.exitCode)
  expectSameRun(JSON.parse(result.stdout), recorded)
})

test.for([
  ['old-names.yaml', 'one-announcement-decides', 'decided value is locked'],
  ['steps.json', 'ballots-shared', 'one value per ballot'],
  ['own-names.yaml', 'wrong-value', 'a single value'],
] as const)('the shrunk scenario %s shows that %s breaks ‘%s’', async ([file, bug, property]) => {
  const { exitCode, stdout, stderr } = await quorateInCopy(shrunk, 'run', file)
  expect(exitCode, stderr).toBe(0)
  expect(stdout).toContain(`with ${bug} breaks the property ‘${property}’`)
})

test.for(shrunkRuns.filter(({ file }) => file.endsWith('.json')))(
  'the library gives the recorded run of the shrunk scenario $file',
  async (recorded) => {
    const copy = copyOf(shrunk)
    const text = readFileSync(join(copy, recorded.file), 'utf8')
    // The library looks for a protocol's file in the working directory, not beside the scenario.
    const scenario = () => {
      const stored = JSON.parse(text)
      const isFile = stored.protocol.startsWith('./')
      return isFile ? { ...stored, protocol: join(copy, stored.protocol) } : stored
    }
    // `run` comes first, because it loads the protocol's file for `planOf`.
    expectSameRun(await run(scenario()), recorded)
    expectSameRun(new Experiment(planOf(scenario())).complete().report(0), recorded)
    expectUnchanged(copy, shrunk)
  },
)

test.for([
  ['paxos-decisions.json', 'own-value', 'uniform agreement'],
  ['paxos-ballots.json', 'ballots-shared', 'one value per ballot'],
  ['paxos-acceptances.json', 'accepted-before-written', 'acceptances are durable'],
  ['raft-committed.json', 'commit-beyond-append', 'state-machine safety'],
  ['raft-retry.json', 'retry-applied-twice', 'exactly once'],
  ['dls.json', 'one-announcement-decides', 'agreement'],
  ['generals.json', 'relayed-orders-ignored', 'IC1'],
  ['paxos-copy.json', 'accepted-before-written', 'acceptances are durable'],
  ['own-names.json', 'wrong-value', 'a single value'],
] as const)('the counterexample %s shows that %s breaks ‘%s’', async ([file, bug, property]) => {
  const { exitCode, stdout, stderr } = await quorateInCopy(counterexamples, 'replay', file)
  expect(exitCode, stderr).toBe(1)
  expect(stdout).toContain(`with ${bug} breaks the property ‘${property}’`)
})

// The sweep repeats its runs, because the code has changed. Their results may therefore differ from the stored ones.
test.for([
  ['paxos+told-before-written --chaos', 'old-bug.results'],
  ['failure-detector --nodes 3 --fault loss:100%@0s+1s --for 2s', 'loss.results'],
  // 0.8.0 recorded no `nodeStart` for Paxos, whose nodes send nothing in `start()`.
  ['paxos --fault loss:100%@0s+1s --for 3s', 'loss-paxos.results'],
] as const)('sweep %s appends to %s', async ([words, file]) => {
  const stored = bytesOf(`0.8.0/sweeps/${file}`)
  const copy = copyOf('0.8.0/sweeps')
  const flags = ['--runs', '3', '--threads', '1', '--results', file, '--json']
  const { exitCode, stdout, stderr } = await quorateIn(copy, 'sweep', ...words.split(' '), ...flags)
  expect([0, 1], stderr).toContain(exitCode)
  expect(JSON.parse(stdout)).toMatchObject({ complete: true, doneRuns: 3 })
  const results = readFileSync(join(copy, file))
  expect(results.length).toBeGreaterThan(stored.length)
  expect(results.subarray(0, stored.length).toString()).toBe(stored.toString())
})
