import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { engines } from '../testing/bundled-engines.ts'
import { quorate } from '../testing/command.ts'

const { check, run, sweep } = engines
const failing = ['paxos+ballots-shared', '--chaos']

/** Makes the first library call that a report shows. */
async function traceHashOfCall(report: string): Promise<string> {
  const [, call = ''] = /^ +library +(run\(.*\))$/m.exec(report) ?? []
  const json = runInNewContext(call, { run: (...given: unknown[]) => JSON.stringify(given) })
  const [scenario, options] = JSON.parse(json)
  return (await run(scenario, { ...options, shrink: false })).traceHash
}

test('the library call of a failing run gives the same trace hash', async () => {
  const { stdout } = await quorate('run', ...failing, '--seed', '2', '--no-shrink')
  expect(stdout).toContain(`trace hash   ${await traceHashOfCall(stdout)}`)
})

test('the library call names the file of a network', async () => {
  const path = join(temporaryFolder(), 'round-trips.csv')
  writeFileSync(path, 'a,b,1\nb,c,1\na,c,1\nc,d,1')
  const flags = ['--network', path, '--regions', 'a=1,b=1,c=1', '--fault', 'disk-loss:a,b,c@2s+1ms']
  const { stdout } = await quorate('run', 'raft', ...flags, '--chaos', '--for', '6s', '--no-shrink')
  expect(stdout).toContain(`network: ${JSON.stringify(path)}`)
  expect(stdout).toContain(`trace hash   ${await traceHashOfCall(stdout)}`)
})

test('the library call of a sweep’s failing seed gives that seed’s trace hash', async () => {
  const results = join(temporaryFolder(), 'results.jsonl')
  const swept = await quorate('sweep', ...failing, '--seeds', '2-2', '--results', results)
  const { stdout } = await quorate('run', ...failing, '--seed', '2', '--no-shrink', '--json')
  expect(await traceHashOfCall(swept.stdout)).toBe(JSON.parse(stdout).traceHash)
})

test('run and sweep take the values of their flags', async () => {
  const base = { protocol: 'raft', for: '1s' }
  const texts = { nodes: '3', reads: '90%', faults: 'crash:0@1s', parameters: ['heartbeatMs=20'] }
  const values = { nodes: 3, reads: 0.9, faults: ['crash:0@1s'], parameters: { heartbeatMs: 20 } }
  expect((await run({ ...base, ...texts })).scenario).toEqual({ version: 2, ...base, ...values })
  const given = { scenario: { ...base, ...texts }, vary: { reads: ['10%', 0.5] }, seeds: '1-1' }
  expect((await sweep(given, { threads: 1 })).sweep).toMatchObject({
    scenario: values,
    vary: { reads: [0.1, 0.5] },
  })
  await expect(run({ ...base, reads: '190%' })).rejects.toThrow("reads is '190%'")
})

test('check takes the values of its flags', async () => {
  const options = { world: 1, states: 50, search: 'breadth-first' } as const
  await expect(check('raft', { ...options, parameters: 'heartbeatMs=0' })).rejects.toThrow(
    /heartbeatMs is 0/,
  )
  await expect(check('raft', { ...options, symmetry: '1' })).rejects.toThrow('such as 1,2')
})
