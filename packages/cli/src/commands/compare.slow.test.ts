import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { launcher, quorate, quorateIn, quorateJson } from '../testing/command.ts'

const root = fileURLToPath(new URL('../../../../', import.meta.url))
const small = ['--nodes', '4', '--network', 'lan', '--clients', '4,16']

const twoLogs = ['compare', 'raft', 'multi-paxos', ...small]
let twoLogsResult: ReturnType<typeof quorateJson> | undefined

/** Two tests need this result, which takes seconds. */
function twoLogsAsJson(): ReturnType<typeof quorateJson> {
  twoLogsResult ??= quorateJson(...twoLogs)
  return twoLogsResult
}

test('quorate compare shows one column per protocol, and writes a self-contained page', async () => {
  const file = join(temporaryFolder(), 'comparison.html')
  const { exitCode, stdout } = await quorate(
    'compare',
    'raft',
    'nakamoto',
    ...small,
    '--details',
    '--html',
    file,
  )
  expect(exitCode).toBe(0)
  expect(stdout).toMatch(/\n +raft +nakamoto\n/)
  expect(stdout).toMatch(/\ntolerates +1 of 4 crashed +under half/)
  expect(stdout).toMatch(/\nincluded +0\.\d+ ms; .* 7 min; .*\nfinal +0\.\d+ ms; .* 57 min; /)
  expect(stdout).toMatch(/\nfinality +immediate +probabilistic/)
  expect(stdout).toMatch(/\nverdict +held +held/)
  expect(stdout).toContain('is open to anyone, and not to 4 known nodes')
  const page = readFileSync(file, 'utf8')
  expect(page).toMatch(/^<!doctype html>/)
  expect(page.match(/<svg /g)?.length).toBe(10)
  expect(page).not.toMatch(/(src|href)=/)
  expect(page).not.toContain('NaN')
})

test('the default report begins with a warning, leaves out what does not fit, and has at most 40 lines', async () => {
  const { exitCode, stdout } = await quorate(
    'compare',
    '--regions',
    'Dallas=2,Tokyo=1',
    '--clients',
    '1',
  )
  const lines = stdout.trimEnd().split('\n')
  expect([exitCode, lines[1]]).toEqual([
    0,
    expect.stringContaining('! The loss of Dallas halts Raft.'),
  ])
  expect(stdout).toMatch(/PBFT .* tolerates no fault among 3 nodes, so it is left out/)
  expect(stdout).toMatch(/\nwithout Dallas +halts /)
  expect(lines.length).toBeLessThanOrEqual(40)
  // Neither the chance wait for a block, nor a latency beside the throughput.
  expect(stdout).toMatch(/\nleader crash +[\d.]+ m?s +no leader\n/)
  expect(stdout).toMatch(/\nwithout Tokyo .* continues; \d+ min\n/)
  expect(stdout).toMatch(/\nthroughput +[\d,.]+\/s, with too few +6\.7\/s\n/)
})

test('--place chooses the regions, for a protocol that is named by its system', async () => {
  const args = [
    '--place',
    '3',
    '--clients-in',
    'Tokyo',
    '--candidates',
    'Tokyo,Osaka,Sydney,London',
    '--clients',
    '1',
  ]
  const { stdout, stderr } = await quorate('compare', 'etcd', ...args, '--json')
  const { schema, placement, placements, protocols } = JSON.parse(stdout)
  expect(schema).toBe('quorate.compare/1')
  expect(stderr).toContain('etcd uses raft')
  expect([protocols[0].protocol, placement.toSorted()]).toEqual([
    'raft',
    ['Osaka', 'Sydney', 'Tokyo'],
  ])
  expect(placements).toHaveLength(3)
  expect(protocols[0].regionLoss.Tokyo).toMatchObject({
    continues: true,
    gapMs: expect.any(Number),
  })
})

test('quorate compare --json prints one document', { tags: 'long' }, async () => {
  const document = await twoLogsAsJson()
  expect(Object.keys(document)[0]).toBe('schema')
  expect(document.schema).toBe('quorate.compare/1')
  const [raft] = document.protocols
  expect(raft.alone.messageDelays).toBe(2)
  expect(raft.load).toHaveLength(2)
  expect(raft.verdict).toBe('held')
})

test('quorate compare --csv has the figures of --json', async () => {
  const args = ['compare', 'raft', '--regions', 'Dallas=2,Tokyo=1', '--clients', '4']
  const [header = '', row = ''] = (await quorate(...args, '--csv')).stdout.split(/\r?\n/)
  const cell = (name: string) => row.split(',')[header.split(',').indexOf(name)]
  const [{ leader, throughput, latencyByRegionMs }] = (await quorateJson(...args)).protocols
  expect([cell('protocol'), cell('leaderRegion')]).toEqual(['raft', leader.region])
  expect(cell('costsPer')).toBe('write')
  expect(Number(cell('decisionsPerSecond'))).toBeCloseTo(throughput.perSecond)
  expect(Number(cell('latencyP50Ms:Tokyo'))).toBeCloseTo(latencyByRegionMs.Tokyo.p50)
})

test('the manual’s placement runs as printed', { tags: 'long' }, async () => {
  const page = readFileSync(join(root, 'docs/design/compare.md'), 'utf8')
  const [, command = '', shown = ''] =
    /```sh\nnpx quorate (compare raft --place .*)\n```\s+```text\n([^`]+)```/.exec(page) ?? []
  const { exitCode, stdout } = await quorateIn(temporaryFolder(), ...command.split(' '))
  expect(exitCode).toBe(0)
  for (const part of shown.split(/^\.\.\.\n/m)) expect(stdout).toContain(part)
})

test('the book’s table of trade-offs has the figures of its command', {
  tags: 'long',
}, async () => {
  const chapter = readFileSync(join(root, 'docs/book/trade-offs.md'), 'utf8')
  const [, command = ''] = /`quorate (compare .*)`/.exec(chapter) ?? []
  const { stdout } = await quorate(...command.split(' '))
  for (const row of ['final', 'throughput', '40% offline']) {
    const cells = new RegExp(`^${row} +(.*)$`, 'm').exec(stdout)?.[1]?.split(/ {2,}/) ?? []
    const [pbft, nakamoto] = cells.map((cell) => cell.replace(/;.*|\/s.*/, ''))
    expect(chapter).toContain(`| ${pbft} | ${nakamoto}`)
  }
})

/** A table with a region whose name is markup, and a scenario that places three nodes on it. */
function ownDeployment(): string {
  const folder = temporaryFolder()
  const rows = ['| from | to | RTT (ms) |', '|---|---|---|', '| a | <i>b | 40 |', '| a | c | 100 |']
  writeFileSync(join(folder, 'rtt.md'), [...rows, '| <i>b | c | 120 |'].join('\n'))
  const settings = 'regions: {a: 1, <i>b: 1, c: 1}\nrequest-size: 2kB\nbandwidth: 10Mbit\ndisk: 1ms'
  const rest = 'reads: 25%\nparameters: {heartbeatMs: 50}\nfor: 5s'
  writeFileSync(join(folder, 'ours.yaml'), `network: rtt.md\n${settings}\n${rest}\n`)
  return folder
}

test('a scenario file gives the deployment, and flags override it', async () => {
  const args = ['compare', 'raft', 'ours.yaml', '--leader', 'c', '--reads', '0', '--json']
  const { stdout, stderr } = await quorateIn(ownDeployment(), ...args)
  expect(stderr).toContain('does not use the scenario’s for\n')
  const { placement, assumptions, protocols } = JSON.parse(stdout)
  expect(placement).toEqual(['a', '<i>b', 'c'])
  expect(assumptions).toMatchObject({
    bitsPerSecond: { min: 1e7, max: 1e7 },
    requestBytes: 2000,
    readShare: 0,
    fsyncMicros: 1000,
    signatureBytes: 64,
    parameters: { raft: { heartbeatMs: 50 } },
  })
  const [{ leader, latencyByRegionMs, throughput }] = protocols
  expect(leader.region).toBe('c')
  // The round trips to the leader and from there to a, the fsync, and 1.6 ms for each copy of the request.
  expect(latencyByRegionMs.a.p50 / (100 + 100 + 1 + 3.2)).toBeCloseTo(1, 1)
  expect(latencyByRegionMs.c.p50 / (100 + 1 + 3.2)).toBeCloseTo(1, 1)
  expect(throughput.limit).toBe('uplink')
  expect(throughput.perSecond / (1_250_000 / 4_000)).toBeCloseTo(1, 1)
})

test('the reports name the best leader and every assumption, and keep names as text', {
  tags: 'long',
}, async () => {
  const folder = ownDeployment()
  const { stdout } = await quorateIn(
    folder,
    'compare',
    'raft',
    'ours.yaml',
    '--details',
    '--html',
    'page.html',
  )
  const page = readFileSync(join(folder, 'page.html'), 'utf8')
  for (const report of [stdout.replace(/\s+/g, ' '), page]) {
    for (const fact of [
      'Keep the leader in a.',
      '2,000 bytes',
      '25% reads',
      '10 Mbit/s',
      '1 ms per fsync',
    ])
      expect(report).toContain(fact)
    expect(report).toMatch(/maxEntriesPerAppend=\d+/)
    expect(report).toContain('raft: heartbeatMs=50')
  }
  expect(page).toContain('Latency against throughput')
  expect(page).toContain('Latency by region')
  expect(page).toContain('any one of these 3 locations')
  expect(page).toContain('&lt;i&gt;b')
  expect(page).not.toContain('<i>')
  expect(page).toContain('npx quorate compare raft ours.yaml<')
})

const hasTaskset = spawnSync('taskset', ['--version']).status === 0

test.runIf(hasTaskset)(
  'the result does not depend on the number of processors (needs taskset)',
  { tags: 'long' },
  async () => {
    const [cpu = '0'] =
      /(?<=Cpus_allowed_list:\s*)\d+/.exec(readFileSync('/proc/self/status', 'utf8')) ?? []
    const onOne = execFileSync('taskset', [
      '-c',
      cpu,
      process.execPath,
      launcher,
      ...twoLogs,
      '--json',
    ])
    expect(JSON.parse(onOne.toString()).protocols).toEqual((await twoLogsAsJson()).protocols)
  },
)

test.each([
  [['raft', '--regions', 'Dallas=2,Tokio=1'], "--regions: unknown region 'Tokio'"],
  [
    ['raft', '--regions', 'Dallas=3', '--nodes', '5'],
    '--regions: they have 3 nodes in all, but nodes is 5',
  ],
  [['raft', '--regions', 'Dallas=3,Tokyo=0', '--leader', 'Tokyo'], '--leader: Tokyo has no node'],
  [['raft', '--clients-in', 'Tokio'], "--clients-in: unknown region 'Tokio'"],
  [['nakamoto', '--place', '5'], '--place: Nakamoto consensus has no quorum'],
  [['hotstuff', '--leader', 'Dallas'], '--leader: none of these protocols has a stable leader'],
  [['raft', '--param', 'maxBatch=4'], "none of raft has the parameter 'maxBatch'"],
  [['raft', 'pbft', '--param', 'raft.maxBatch=4'], "unknown parameter 'maxBatch'"],
  [['raft', '--request-size', '2MB'], "--request-size: '2MB' is out of range"],
  [['raft', '--request-size', '4GB'], "--request-size: '4GB' is out of range: write 16B to 1MiB"],
  [
    ['raft', '--request-size', '4K'],
    "--request-size: '4K' is not a size: write a number and B, kB,",
  ],
  [
    ['raft', '--reads', '120%'],
    "--reads is '120%': it must be a number from 0 to 1, or a percentage from 0% to 100%",
  ],
  [['raft', '--bandwidth', '100'], "--bandwidth: '100' is not a bandwidth"],
  [['raft', '--reads', '90'], "--reads is '90'"],
  [['paxos'], 'Paxos cannot be compared: it does not replicate a log; multi-paxos does'],
  [['raft', '--nodes', 'many'], "--nodes is 'many': it must be a whole number from 1 to 1000"],
  [['raft', '--clients', '8,4'], '--clients is 8,4: write ascending numbers'],
  [['raft', '--risk', '2'], "--risk is '2': it must be more than 0% and less than 100%"],
  [['raft', '--attacker', '50%'], "--attacker is '50%': it must be more than 0% and less than 50%"],
  [['raft', '--html', '/nowhere/at/all.html'], "cannot write '/nowhere/at/all.html'"],
])('quorate compare %j is refused in one line', async (args, reason) => {
  const { exitCode, stdout, stderr } = await quorate('compare', ...args)
  expect(exitCode).toBe(2)
  expect(stdout).toBe('')
  expect(stderr).toContain(`quorate: ${reason}`)
  expect(stderr.trimEnd()).not.toContain('\n')
})

test('a rejected command writes no page', async () => {
  const file = join(temporaryFolder(), 'comparison.html')
  await quorate('compare', 'raft', 'zab', '--html', file)
  expect(existsSync(file)).toBe(false)
})

test('a copy of a chain keeps its real settings, and a chain without clients has no gaps', {
  tags: 'long',
}, async () => {
  const copy = join(temporaryFolder(), 'copy.ts')
  writeFileSync(
    copy,
    `import { defineProtocol, protocolNamed } from 'quorate'
export default defineProtocol({ ...protocolNamed('nakamoto'), name: 'copy' })`,
  )
  const signed = ['clique.ts', 'aura.ts'].map((name) => join(root, 'bench/bugs/chains', name))
  const { stdout } = await quorate('compare', copy, ...signed, ...small, '--details')
  expect(stdout).toMatch(/\nfinal +57 min; /)
  expect(stdout).toMatch(/\npartition +gap of .* no clients +no clients\n/)
  expect(stdout).not.toMatch(/gap of 0 ms|– times/)
})
