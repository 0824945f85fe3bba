import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { SweepPlan } from '@quorate/simulator/sweep-rows'
import { expect, test } from 'vitest'
import { type SweepFlags, sweepOf } from './sweep-flags.ts'

test("varied values are parsed by the setting's type: numbers, booleans, lists, strings", async () => {
  const vary = [
    'nodes=3,5',
    'param.heartbeatMs=20,50.5',
    'chaos=true,false',
    'network=lan, wan',
    'think-time=10ms',
    'fault=none;partition:0,1|2@1s+1s',
    'hash-power=3,1,1;1,1,1',
  ]
  expect((await sweepOf('raft', { vary })).vary).toEqual({
    nodes: [3, 5],
    'parameters.heartbeatMs': [20, 50.5],
    chaos: [true, false],
    network: ['lan', 'wan'],
    thinkTime: ['10ms'],
    faults: [[], ['partition:0,1|2@1s+1s']],
    hashPower: [
      [3, 1, 1],
      [1, 1, 1],
    ],
  })
})

test('a varied network may be a file, and is labelled with the name in that file', async () => {
  const file = join(temporaryFolder(), 'mine.yaml')
  const text = 'name: mine\nunit: ms\nregions: [a]\noneWayLatencyMs: [[1]]\n'
  writeFileSync(file, text)
  const plan = new SweepPlan(await sweepOf('raft', { vary: [`network=lan,${file}`] }))
  expect(plan.points.map(({ label }) => label)).toEqual(['network lan', 'network mine'])
})

test('a varied fault comes after the faults common to all runs', async () => {
  const flags = { fault: ['crash:0@1s'], vary: ['fault=none;crash:1@2s'] }
  expect((await sweepOf('raft', flags)).vary.faults).toEqual([
    ['crash:0@1s'],
    ['crash:0@1s', 'crash:1@2s'],
  ])
})

test('seeds start at 1 by default', async () => {
  expect((await sweepOf('raft', {})).seeds).toBe('1-100')
  expect((await sweepOf('raft', { runs: 7 })).seeds).toBe('1-7')
  expect((await sweepOf('raft', { seeds: '5-9' })).seeds).toBe('5-9')
})

test.each<[string, SweepFlags, RegExp]>([
  ['nosuch', {}, /nosuch/],
  ['raft', { seed: 3 }, /--seeds 1-1000/],
  ['raft', { seeds: '1-10', runs: 10 }, /give either --seeds or --runs, not both/],
  ['raft', { seeds: '10-1' }, /seeds are '10-1'/],
  ['raft', { vary: ['nodes'] }, /--vary 'nodes': expected a value like/],
  ['raft', { vary: ['nodes='] }, /--vary 'nodes=': expected a value like/],
  ['raft', { vary: ['nodes=3,x'] }, /--vary nodes: 'x' must be a number/],
  ['raft', { vary: ['nodes=3,'] }, /--vary nodes: '' must be a number/],
  ['raft', { vary: ['nodes=0x3'] }, /--vary nodes: '0x3' must be a number/],
  ['raft', { vary: ['nodes=3', 'chaos=true', 'nodes=5'] }, /--vary has nodes twice/],
  ['raft', { vary: ['constructor=1'] }, /'constructor' cannot be varied/],
  ['raft', { vary: ['__proto__=1'] }, /'__proto__' cannot be varied/],
  ['raft', { vary: ['chaos=maybe'] }, /--vary chaos: 'maybe' must be true or false/],
  ['raft', { vary: ['colour=red'] }, /'colour' cannot be varied/],
  ['raft', { vary: ['fault=crash:9@1s'] }, /at faults crash:9@1s: /],
  ['raft', { runs: 2_000_000 }, /at most 1,000,000/],
])('quorate sweep %s with %j is refused', async (subject, flags, message) => {
  const plan = sweepOf(subject, flags).then((sweep) => new SweepPlan(sweep))
  await expect(plan).rejects.toThrow(message)
})
