import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { folderWith } from '@quorate/operating-system/testing/folder-with'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const server = `import { createServer } from 'node:http'
  createServer((_, response) => response.end('42')).listen(Number(process.argv[2]))`

const system = `export default {
  roles: {
    api: { command: ({ port }) => ['node', 'server.mjs', port], maxOutageMs: 2000 },
    spare: { command: ({ port }) => ['node', 'server.mjs', port], crashes: 'never' },
  },
  clients: 1,
  client: ({ servers }) => ({ get: async () => (await fetch('http://127.0.0.1:' + servers[0].port)).text() }),
  requests: () => () => ({ type: 'get' }),
  model: { step: (state) => [state, '42'] },
}`

async function pass(...flags: string[]) {
  const folder = folderWith({ 'a.system.mjs': system, 'server.mjs': server })
  const { exitCode, stdout, stderr } = await quorateIn(
    folder,
    'test',
    './a.system.mjs',
    '--rate',
    '1',
    '--threads',
    '1',
    ...flags,
  )
  expect(exitCode, stdout + stderr).toBe(0)
  const stored = (name: string) => readFileSync(join(folder, 'store/latest', name), 'utf8')
  return {
    stdout,
    prose: stdout.replace(/\s+/g, ' '),
    page: stored('report.html'),
    json: JSON.parse(stored('results.json')),
  }
}

test('a pass says what struck each role and what was not tried, on one screen', async () => {
  const { stdout, prose, page, json } = await pass('--faults', 'kill', '--runs', '3')
  const lines = stdout.trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(16)
  expect(lines.filter(({ length }) => length > 80)).toEqual([])
  expect(prose).toContain('✓ held: ./a.system.mjs passed 3 seeds, but only crashes were tried')
  for (const text of [prose, page]) {
    expect(text).toContain('api: crashes; longest outage 2 s (limited by maxOutageMs)')
    expect(text).toContain('spare: no faults')
    expect(text).toContain('power losses, pauses, partitions, resets, shutdowns')
    expect(text).toContain('‘short faults of each role’')
  }
  expect(prose).not.toMatch(/seed 1|trace hash|@/)
  expect(json.faultsByRole[0]).toMatchObject({
    role: 'api',
    longestOutageMs: 2000,
    maxOutageMs: 2000,
  })
  expect(json.properties.map(({ status }: { status: string }) => status)).toContain('held')
  expect(json.notTried.faults).toContain('partition')
  expect(json.notTried.runKinds).toContain('short faults of each role')
})

test('a fault counts only for the role that it has struck, and only if it has struck', async () => {
  const faults = ['--fault', 'isolate:spare@1s+1s', '--fault', 'pause:api@1s,elected+1s']
  const { prose, json } = await pass(...faults, '--for', '4s', '--details')
  expect(
    json.faultsByRole.map(({ role, struck }: { role: string; struck: object }) => [role, struck]),
  ).toEqual([
    ['api', {}],
    ['spare', { partition: 1 }],
    ['client', {}],
  ])
  expect(prose).toContain('but only partitions were tried')
  expect(prose).toMatch(/Not tried: .*pause:\S+, which did not strike in seed 1/)
  expect(prose).toMatch(/The run of seed 1 operations \d+/)
})

test('a kind of fault that has struck only another role counts as not tried for this one', async () => {
  const { prose } = await pass(
    '--fault',
    'pause:spare@1s+1s',
    '--fault',
    'kill:api@1s+1s',
    '--for',
    '4s',
  )
  expect(prose).toMatch(/Not tried: .*; pauses of api; crashes of spare/)
})

test('a fault that finds its host down, or that has the probability 0, does not count', async () => {
  const faults = ['kill:api@1s+3s', 'pause:api@2s+1s', 'reset:api@2s', 'loss:0%@0s']
  const { json } = await pass(...faults.flatMap((fault) => ['--fault', fault]), '--for', '6s')
  expect(json.faultsByRole[0].struck).toEqual({ kill: 1 })
})
