import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '@quorate/engines'
import { expect, test } from 'vitest'
import { reportOf } from '../../../lab/src/worker/whole-run.ts'
import { quorate, quorateJson, temporaryFolder } from '../testing/command.ts'

function fileOf(scenario: object): string {
  const path = join(temporaryFolder(), 'scenario.json')
  writeFileSync(path, JSON.stringify(scenario))
  return path
}

// The failure detector sends in `start()`, and Raft does not.
test.for([
  ['failure-detector', 'loss:100%@0s+1s'],
  ['failure-detector', 'drift:1:500ppm@0s'],
  ['raft', 'partition:0|1,2,3,4@0s+1s'],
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

test('the report on a file without a version says that the faults applied to start()', async () => {
  const scenario = { protocol: 'failure-detector', faults: ['loss:100%@0s+1s'], for: '2s' }
  const note = /^ {2}note +the faults from 0s also applied to start\(\)/m
  expect((await quorate('run', fileOf(scenario))).stdout).toMatch(note)
  const sweep = ['--runs', '1', '--threads', '1', '--results', join(temporaryFolder(), 'results')]
  expect((await quorate('sweep', fileOf(scenario), ...sweep)).stdout).toContain(
    'also applied to start()',
  )
  expect((await quorate('run', fileOf({ version: 2, ...scenario }))).stdout).not.toMatch(note)
})
