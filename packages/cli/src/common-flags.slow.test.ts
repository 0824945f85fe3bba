import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { faults as clusterFaults } from '@quorate/cluster/chaos/faults'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { randomFaultNames } from '@quorate/simulator/simulation/faults/fault-names'
import { faultKinds } from '@quorate/system-tester'
import { describe, expect, test } from 'vitest'
import { engines } from './testing/bundled-engines.ts'
import { quorateIn } from './testing/command.ts'

const { run, sweep, test: testProgram } = engines

const bin = join(import.meta.dirname, '../../system-tester/src/job/testing/durable-ids/node.mjs')
const ids = `test -w unique-ids --bin ${bin} --nodes 1 --for 4s --rate 5 --no-shrink`

async function resultOf(line: string, folder = temporaryFolder()) {
  const { exitCode, stdout } = await quorateIn(folder, ...line.split(' ').toSpliced(1, 0, '--json'))
  return { exitCode, ...JSON.parse(stdout) }
}

test('the list of faults has exactly the kinds that the harness and the cluster inject', () => {
  const kinds = Object.values(randomFaultNames)
  expect(new Set(kinds.flatMap(({ harness }) => harness ?? []))).toEqual(new Set(faultKinds))
  expect(new Set(kinds.flatMap(({ cluster }) => cluster ?? []))).toEqual(
    new Set(Object.keys(clusterFaults)),
  )
})

test('--faults all is --chaos', async () => {
  const { traceHash, replay } = await resultOf('run raft --chaos --seed 3 --for 2s')
  expect(traceHash).toBeDefined()
  expect(await resultOf('run raft --faults all --seed 3 --for 2s')).toMatchObject({
    traceHash,
    replay,
  })
})

test('a repeated --faults adds its kinds', async () => {
  const { replay } = await resultOf('run raft --faults crash --faults partition --for 2s')
  expect(replay).toContain('--faults crash,partition')
})

test('a run with some kinds of fault is shrunk, and repeated by its commands and by the library', {
  tags: 'long',
}, async () => {
  const protocol = 'raft+two-votes-in-a-term'
  const swept = await resultOf(`sweep ${protocol} --faults partition,kill --runs 20`)
  const [{ replay }] = swept.failures
  expect(replay).toContain('--faults partition,kill')
  const found = await resultOf(replay.replace('quorate ', ''))
  expect(found).toMatchObject({ exitCode: 1, replay })
  expect(found.shrunk.scenario).not.toHaveProperty('randomFaults')
  const scenario = { protocol, faults: ['partition', 'kill'], seed: found.scenario.seed }
  const called = await run(scenario, { drawSettings: true, shrink: false })
  expect(called.traceHash).toBe(found.traceHash)
})

test('a scenario and --vary name kinds of fault as --faults does', async () => {
  const { traceHash } = await run({ protocol: 'raft', faults: ['crash'], for: '2s' })
  const scenario = '{"protocol":"raft","faults":["crash"],"for":"2s"}'
  expect(await resultOf(`run ${scenario}`)).toMatchObject({ traceHash })
  const swept = await resultOf('sweep paxos --vary faults=crash;partition,loss --runs 2')
  expect(swept).toMatchObject({ exitCode: 0, doneRuns: 4 })
})

test('the function sweep takes a number of runs', async () => {
  const scenario = { protocol: 'paxos' }
  expect(await sweep({ scenario, runs: 3 }, { threads: 1 })).toMatchObject({ doneRuns: 3 })
  await expect(sweep({ scenario, runs: 3, seeds: '1-3' })).rejects.toThrow('either seeds or runs')
})

test('a test that is given aliases prints the primary names', async () => {
  const aliases = '--node-count=1 --concurrency 2n --time-limit 2 --nemesis pause --test-count=1'
  const typed = await resultOf(`test -w unique-ids --bin ${bin} ${aliases}`)
  const flags = '--nodes 1 --clients 2n --for 2s --faults pause --seed 1'
  expect(typed.replay).toBe(`quorate test --json -w unique-ids --bin ${bin} ${flags}`)
  expect((await resultOf(`test -w unique-ids --bin ${bin} ${flags}`)).traceHash).toBe(
    typed.traceHash,
  )
  const options = { nodeCount: 1, concurrency: '2n', timeLimit: 2, nemesis: ['pause'] } as const
  expect(await testProgram({ bin, workload: 'unique-ids', ...options })).toMatchObject({
    traceHash: typed.traceHash,
    replay: expect.stringContaining(flags),
  })
})

test('the command that repeats a search has the primary names of its flags', {
  tags: 'long',
}, async () => {
  const system = join(temporaryFolder(), 'idle.system.mjs')
  writeFileSync(
    system,
    `export default {
      roles: { server: { start: () => void setInterval(() => {}, 1_000) } },
      clients: 1,
      client: () => ({ get() {} }),
      requests: () => () => ({ type: 'get' }),
      properties: { fine() {} },
    }`,
  )
  const aliases = '--nemesis partition --nemesis pause --time-limit 2 --test-count 1'
  const typed = await resultOf(`test ${system} ${aliases}`)
  const flags = '--faults partition,pause --for 2s --seed 1 --runs 1'
  expect(typed.replay).toBe(`quorate test --json ${system} ${flags}`)
  expect((await resultOf(`test ${system} ${flags}`)).traceHash).toBe(typed.traceHash)
  const options = { nemesis: ['partition', 'pause'], timeLimit: 2, testCount: 1 } as const
  expect(await testProgram({ system, ...options })).toMatchObject({
    traceHash: typed.traceHash,
    replay: expect.stringContaining(flags),
  })
})

describe('the shards of a search', () => {
  type Run = { readonly seed: number }

  test('together have the runs of the whole search, on any number of threads', {
    tags: 'long',
  }, async () => {
    const search = `${ids} --budget 1h --seeds 11-17`
    const whole = await resultOf(`${search} --threads 1`)
    const runs: Run[] = []
    for (const index of [1, 2]) {
      const folder = temporaryFolder()
      const part = await resultOf(
        `${search} --shard ${index}/2 --threads 2 --junit reports/junit.xml`,
        folder,
      )
      expect(part).toMatchObject({
        shard: { index, count: 2 },
        store: expect.stringMatching(`-shard-${index}-of-2$`),
      })
      expect(readFileSync(join(folder, 'reports/junit.xml'), 'utf8')).toContain(
        `<testsuite name="quorate test unique-ids, shard ${index}/2"`,
      )
      runs.push(...part.runs)
    }
    expect(whole.runs).toHaveLength(7)
    expect(runs.sort((left, right) => left.seed - right.seed)).toEqual(whole.runs)
  })

  test('print a command that repeats the failing seed without the shard', async () => {
    const found = await resultOf(`${ids} --budget 1h --seed 13 --shard=2/3 no-directory-sync`)
    expect(found).toMatchObject({
      shard: { index: 2, count: 3 },
      store: expect.stringMatching('-shard-2-of-3$'),
    })
    expect(found.replay).toMatch(`--budget 1h no-directory-sync --seed ${found.seed} --runs 1`)
    const again = await resultOf(found.replay.replace('quorate ', ''))
    expect(again).toMatchObject({ exitCode: 1, traceHash: found.traceHash })
  })

  test('are also an option of the library', async () => {
    const result = await testProgram({
      bin,
      workload: 'unique-ids',
      nodes: 1,
      for: '1s',
      runs: 2,
      shard: '2/2',
    })
    expect(result.runs.map(({ seed }) => seed)).toEqual([2])
    expect(result.replay).not.toContain('--shard')
  })
})

test.for([
  [`${ids} --node-count 2`, '--node-count is another name for --nodes, but they have different'],
  [`${ids} --time-limit 5`, '--time-limit is another name for --for'],
  [`${ids} --clients 0n`, "--clients is '0n'"],
  [`${ids} --test-count 2 --seeds 1-2`, 'give either --seeds or --test-count'],
  [`${ids} --runs 3 --shard 4/8`, '--shard 4/8 has no seed to try'],
  [`${ids} --shard 9/8`, "--shard is '9/8'"],
  [`${ids} --faults loss`, 'drawn only for simulated protocols'],
  ['test --bin node.js --for 5', "--for: '5' is not a time"],
  ['test --bin node.js --plan plan.json --shard 1/2', '--shard has no effect beside --plan'],
  ['test --bin node.js --plan plan.json --time-limit 1min', '--time-limit has no effect beside'],
  ['test a.system.ts --node-count 3', '--node-count does not apply to a system'],
  ['run raft --faults bit-rot', "--faults has 'bit-rot': this kind is drawn only for a cluster"],
  ['run signed-generals --faults loss', '--faults: loss is outside the assumptions'],
  ['run raft --runs 5', 'quorate sweep runs many'],
  ['check raft --for 1m', 'Did you mean --budget?'],
  ['chaos --faults snapshot', 'drawn only for programs'],
  ['linearizable history.edn --budget 1m --limit-seconds 5', 'another name for --budget'],
])('refusal %# is one line that says why', async ([line = '', why = '']) => {
  const { exitCode, stdout, stderr } = await quorateIn(temporaryFolder(), ...line.split(' '))
  expect([exitCode, stdout, stderr.trimEnd().split('\n')]).toEqual([
    2,
    '',
    [expect.stringContaining(why)],
  ])
})
