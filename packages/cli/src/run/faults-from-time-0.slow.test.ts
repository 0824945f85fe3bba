import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { run } from 'quorate/engines'
import { expect, test } from 'vitest'
import { reportOf } from '../../../lab/src/worker/whole-run.ts'
import { quorate, quorateJson } from '../testing/command.ts'
import { libraryCall } from './library-call.ts'

function fileOf(scenario: object): string {
  const path = join(temporaryFolder(), 'scenario.json')
  writeFileSync(path, JSON.stringify(scenario))
  return path
}

test.for([
  ['failure-detector', 'loss:100%@0s+1s'],
  ['failure-detector', 'drift:1:500ppm@0s'],
  ['gasper', 'clock:1:+50ms@0s'],
] as const)(
  '%s with %s has one trace in flags, a file, the lab and the library',
  async ([protocol, fault]) => {
    const scenario = { protocol, faults: [fault], for: '1500ms' }
    const { traceHash } = await quorateJson('run', protocol, '--fault', fault, '--for', '1500ms')
    const others = [
      await quorateJson('run', fileOf(scenario)),
      reportOf(`#protocol=${protocol}&fault=${encodeURIComponent(fault)}&for=1500ms`),
      await run(scenario),
    ]
    expect(others.map((report) => report.traceHash)).toEqual([traceHash, traceHash, traceHash])
    expect((await run({ ...scenario, nodeStart: 'before-faults' })).traceHash).not.toBe(traceHash)
  },
)

test('faults from time 0 that cannot change start() give the run of 0.8, and no note', async () => {
  const scenario = { protocol: 'byzantine-generals', seed: 2, faults: ['loss:30%@0s'], for: '20s' }
  const { traceHash, note } = await run(scenario, { shrink: false })
  expect([traceHash, note]).toEqual(['08c9643d741b8841', undefined])
})

test('the library call of a scenario that expects a violation keeps its version', () => {
  const scenario = { version: 2, protocol: 'raft', expect: { verdict: 'violated' } }
  expect(libraryCall(scenario, false)).toContain('version: 2')
})

test('the report on a file without a version says that the faults applied to start()', async () => {
  const scenario = { protocol: 'failure-detector', faults: ['loss:100%@0s+1s'], for: '2s' }
  const note = /^ {2}Note: +the faults from 0s also applied to start\(\)/m
  expect((await quorate('run', fileOf(scenario))).stdout).toMatch(note)
  expect(
    reportOf('#protocol=failure-detector&fault=loss:5%25@0s&for=1s&version=2').note,
  ).toBeUndefined()
  const sweep = ['--runs', '1', '--threads', '1', '--results', join(temporaryFolder(), 'results')]
  expect((await quorate('sweep', fileOf(scenario), ...sweep)).stdout).toContain(
    'also applied to start()',
  )
  expect((await quorate('run', fileOf({ version: 2, ...scenario }))).stdout).not.toMatch(note)
})
