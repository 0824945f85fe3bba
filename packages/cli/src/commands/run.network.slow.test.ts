import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const table =
  '| from | to | rtt |\n|-|-|-|\n| Oslo | <b>Lima | 20 |\n| Oslo | Pune | 30 |\n| <b>Lima | Pune | 40 |\n'
const oneThread = ['--threads', '1']
const short = ['--for', '4s', '--think-time', '200ms']

/** A folder whose subfolder `files` has these files, and the table as `rtt.md`. */
function folderWith(files: { readonly [name: string]: string } = {}): string {
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'files'))
  for (const [name, text] of Object.entries({ 'rtt.md': table, ...files }))
    writeFileSync(join(folder, 'files', name), text)
  return folder
}

async function json(folder: string, ...args: string[]) {
  return JSON.parse((await quorateIn(folder, ...args, '--json')).stdout)
}

test('a run and its replay say where each node is', async () => {
  const folder = folderWith()
  const own = ['--regions', 'pune=2,Oslo=1', '--request-size', '1kB', '--bandwidth', '10MB/s']
  const flags = ['--network', 'files/rtt.md', ...own, ...short, '--trace', 'run.trace']
  const report = await json(folder, 'run', 'raft', ...flags)
  expect(report.placement).toEqual(['Pune', 'Pune', 'Oslo'])
  const [again, replayed] = [
    await json(folder, ...report.replay.split(' ').slice(1)),
    await quorateIn(folder, 'replay', 'run.trace'),
  ]
  expect(again.traceHash).toBe(report.traceHash)
  expect(replayed.stdout).toMatch(/nodes +0-1 in Pune; 2 in Oslo\n/)
  expect(replayed.stdout).toContain(report.traceHash)
})

test('--regions overrides the nodes of a scenario, whose network needs no extension', async () => {
  const folder = folderWith({ RTT: table, 's.yaml': 'protocol: raft\nnodes: 5\nnetwork: RTT\n' })
  const report = await json(folder, 'run', 'files/s.yaml', '--regions', 'Oslo=1', ...short)
  expect(report.placement).toEqual(['Oslo'])
})

test('a missing pair gets one line and exit code 2', async () => {
  const folder = folderWith({ 'gap.txt': 'a b 1\nb c 2\n' })
  expect(await quorateIn(folder, 'run', 'raft', '--network', 'files/gap.txt')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/^quorate: --network: .* between 'a' and 'c': .*\n$/),
  })
})

test('a sweep over network files names each file, and the regions of its nodes', async () => {
  const folder = folderWith({ 'two.csv': 'x,y,10' })
  const vary = [
    '--vary',
    'network=files/rtt.md,files/two.csv,lan',
    '--nodes',
    '3',
    '--runs',
    '1',
    '--details',
    ...oneThread,
  ]
  const { stdout } = await quorateIn(folder, 'sweep', 'raft', ...vary, ...short, '--html', 'p.html')
  expect(stdout).toContain('network files/rtt.md: 0 in Oslo; 1 in <b>Lima; 2 in Pune\n')
  expect(stdout).toContain('network files/two.csv: 0, 2 in x; 1 in y\n')
  expect(readFileSync(join(folder, 'p.html'), 'utf8')).toContain('1 in &lt;b&gt;Lima')
})

test('a sweep varies the regions, the request size and the bandwidth', {
  tags: 'long',
}, async () => {
  const vary = ['regions=Oslo=2,Pune=1;Pune=3', 'request-size=1kB,2kB', 'bandwidth=1Gbit,5MB/s']
  const flags = [
    ...vary.flatMap((text) => ['--vary', text]),
    '--network',
    'files/rtt.md',
    ...oneThread,
  ]
  const report = await json(folderWith(), 'sweep', 'raft', ...flags, '--runs', '1', ...short)
  expect(report.doneRuns).toBe(8)
  expect(report.points[0].placement).toEqual(['Oslo', 'Oslo', 'Pune'])
  expect(report.points[7].placement).toEqual(['Pune', 'Pune', 'Pune'])
})

test('a sweep file names networks relative to itself, or to the working directory', async () => {
  const sweep = (scenario: string, vary: string) =>
    `scenario: {protocol: raft, nodes: 2, ${scenario}}\nvary: {${vary}}\nseeds: 1\n`
  const folder = folderWith({
    'own.yaml': sweep('network: rtt.md', ''),
    'working.yaml': sweep('network: files/rtt.md', ''),
    'varied.yaml': sweep('', 'network: [rtt.md]'),
  })
  for (const name of ['own', 'working', 'varied']) {
    const { placement } = await json(folder, 'sweep', `files/${name}.yaml`, ...short)
    expect(placement).toEqual(['Oslo', '<b>Lima'])
  }
})
