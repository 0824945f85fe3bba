import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import type { JobOptions } from 'quorate/engines'
import { describe, expect, test } from 'vitest'
import { engines } from './testing/bundled-engines.ts'
import { bundled, quorate } from './testing/command.ts'

const { assertHeld, check, compare, run, ScenarioError, sweep, test: testProgram } = engines
const core: typeof import('quorate') = await import(bundled('index.js').href)

/** A result as JSON, without the fields that depend on the clock or on how it was asked for. */
function comparable(json: string): unknown {
  const varying = /^(wallSeconds|seconds|statesPerSecond|eventsPerSecond|replay|command|store)$/
  return JSON.parse(json, (key, value) => (varying.test(key) ? undefined : value))
}

async function expectSame(result: Promise<object>, command: string): Promise<void> {
  const { stdout } = await quorate(...command.split(' '), '--json')
  expect(comparable(JSON.stringify(await result))).toEqual(comparable(stdout))
}

/** A node that answers every echo with the same text. */
function wrongEchoNode(): string {
  const bin = join(temporaryFolder(), 'node.mjs')
  writeFileSync(
    bin,
    `import { createInterface } from 'node:readline'
    createInterface(process.stdin).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line)
      const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, echo: 'always' }
      console.log(JSON.stringify({ src: dest, dest: src, body: reply }))
    })`,
  )
  return bin
}

const failing = { protocol: 'paxos+ballots-shared', chaos: true, seed: 10 }
const endless = { protocol: 'raft', for: '3000s' }
const small = { protocols: ['raft'], nodes: 3, network: 'zones', clients: [4] }

let smallComparison: ReturnType<typeof compare> | undefined

/** Two tests need this result, which takes seconds. */
function compareSmall(): ReturnType<typeof compare> {
  smallComparison ??= compare(small)
  return smallComparison
}

describe('a job returns what its command prints with --json', () => {
  test('check', () =>
    expectSame(check('paxos', { world: 1, depth: 6 }), 'check paxos --world 1 --depth 6'))

  test('run', () => expectSame(run(failing), `run ${JSON.stringify(failing)}`))

  test('sweep', () =>
    expectSame(
      sweep({ scenario: { version: 2, protocol: 'paxos' }, seeds: '1-3' }, { threads: 1 }),
      `sweep paxos --runs 3 --threads 1 --results ${join(temporaryFolder(), 'results')}`,
    ))

  test('compare', { tags: 'long' }, () =>
    expectSame(compareSmall(), 'compare raft --nodes 3 --network zones --clients 4'),
  )

  test('test', () => {
    const bin = wrongEchoNode()
    return expectSame(
      testProgram({ bin, workload: 'echo', nodeCount: 1, timeLimit: 2 }),
      `test --bin ${bin} -w echo --node-count 1 --time-limit 2 --store ${temporaryFolder()}`,
    )
  })
})

describe('assertHeld', () => {
  test('draws the counterexample of a check', async () => {
    const report = await check('raft+two-votes-in-a-term', { steps: 0 })
    expect(() => assertHeld(report)).toThrow(/violated: .*\n\n.*RequestVote/is)
  })

  test('gives the shrunk scenario of a run, and the failing seeds of a sweep', async () => {
    const [ran, swept] = [await run(failing), await sweep({ scenario: failing, seeds: '10-10' })]
    expect(() => assertHeld(ran)).toThrow(/^× violated: .*\nCauses.*\nRepeat it: quorate run/s)
    expect(() => assertHeld(swept)).toThrow(
      /^× violated: .*\nCauses.*1 failed.*seed 10: .*\n {2}replay: quorate run/s,
    )
  })

  test('gives the shrunk requests of a test, and a command that repeats it', {
    tags: 'long',
  }, async () => {
    const result = await testProgram({
      bin: wrongEchoNode(),
      workload: 'echo',
      nodeCount: 1,
      seed: 4,
    })
    expect(() => assertHeld(result)).toThrow(
      /^× violated: .*client 1 +├──┤ +echo .*Repeat it: .*--seed 4/s,
    )
    const again = await quorate(
      'test',
      '--store',
      temporaryFolder(),
      '--json',
      ...result.replay.split(' ').slice(2),
    )
    expect(JSON.parse(again.stdout).traceHash).toBe(result.traceHash)
  })

  test('passes only a verdict that held, or that the scenario expects', async () => {
    assertHeld(await run({ protocol: 'paxos' }))
    assertHeld(await run({ ...failing, expect: { verdict: 'violated' } }))
    const limited = await check('paxos', { world: 1, states: 5 })
    expect(() => assertHeld(limited)).toThrow('inconclusive')
    expect(() => assertHeld(Promise.resolve(limited) as never)).toThrow('awaited result')
  })
})

describe('an aborted job', () => {
  /** Options that abort a job at its first line of progress. */
  function abortedEarly() {
    const controller = new AbortController()
    return {
      signal: controller.signal,
      onProgress: (line: string) => controller.abort(new Error(line)),
    }
  }

  test('reports what it has found, and does not hold', async () => {
    const results = [
      await check('raft', abortedEarly()),
      await run(endless, abortedEarly()),
      await run({ ...endless, expect: { verdict: 'inconclusive' } }, abortedEarly()),
      await sweep({ scenario: endless }, abortedEarly()),
    ]
    for (const result of results) expect(() => assertHeld(result)).toThrow(/inconclusive/)
  })

  test('rejects with the reason if it has nothing to report', async () => {
    await expect(compare({}, abortedEarly())).rejects.toThrow('0 of 4 protocols')
    const signal = AbortSignal.abort(new Error('no time'))
    await expect(testProgram({ bin: wrongEchoNode() }, { signal })).rejects.toThrow('no time')
  })
})

test.for<[string, (options: JobOptions) => Promise<unknown>]>([
  ['check', (options) => check('raft', { ...options, search: 'depth-first', threads: 2 })],
  ['run', (options) => run(endless, options)],
  ['sweep', (options) => sweep({ scenario: endless }, options)],
  ['compare', (options) => compare({}, options)],
  ['test', (options) => testProgram({ bin: wrongEchoNode(), workload: 'echo' }, options)],
])('%s rejects with the error that its progress callback throws', async ([, job]) => {
  const error = new Error('from the callback')
  const onProgress = () => {
    throw error
  }
  await expect(job({ onProgress })).rejects.toBe(error)
})

test('a protocol object can be checked, but a job in threads asks for its file', async () => {
  const paxos = core.protocolNamed('paxos') ?? expect.unreachable()
  const mine = core.defineProtocol({ ...paxos, name: 'my-paxos' })
  expect(await check(mine, { world: 1 })).toMatchObject({ subject: 'my-paxos', verdict: 'held' })
  await expect(sweep({ scenario: { protocol: 'my-paxos' } })).rejects.toThrow("'./my-paxos.ts'")
})

test('wrong options are refused before any work', async () => {
  await expect(check('paxos', { search: 'bitstate', threads: 2 })).rejects.toThrow(
    'goes with --search depth-first',
  )
  await expect(testProgram({ bin: 'none', rate: -1 })).rejects.toThrow('rate must be at least 0')
})

test.for<[string, () => Promise<unknown>]>([
  ['Did you mean depth?', () => check('paxos', { world: 1, dept: 3 } as never)],
  ['steps must be an integer, not NaN', () => check('paxos', { steps: Number.NaN })],
  ['threads must be at least 1, not 0', () => check('paxos', { search: 'deep', threads: 0 })],
  ['threads must be at least 1, not 0', () => sweep({ scenario: failing }, { threads: 0 })],
  ["unknown field 'seed'", () => run(failing, { seed: 3 } as never)],
  ['Did you mean requestSize?', () => compare({ ...small, requestsize: '1kB' } as never)],
  ['clients[1] must be at least 1, not 0', () => compare({ ...small, clients: [4, 0] })],
  ['write ascending numbers', () => compare({ ...small, clients: [8, 4] })],
  ['Did you mean nemesis?', () => testProgram({ bin: 'none', nemeses: ['kill'] } as never)],
  ['Did you mean partition?', () => testProgram({ bin: 'none', nemesis: ['partitions' as never] })],
  ['testCount must be at least 1, not 0', () => testProgram({ bin: 'none', testCount: 0 })],
  ['bin is missing', () => testProgram({} as never)],
])('a misspelt option or one out of range is refused: %s', async ([message, job]) => {
  await expect(job()).rejects.toThrow(message)
})

test('a deployment that cannot exist is refused with the exported ScenarioError', async () => {
  await expect(compare({ ...small, clientsIn: 'Atlantis' })).rejects.toThrow(ScenarioError)
})

test('an option that is undefined keeps its default', { tags: 'long' }, async () => {
  const [given, omitted] = [
    await compare({ ...small, seed: undefined } as never),
    await compareSmall(),
  ]
  expect(given.protocols).toEqual(omitted.protocols)
})

test('a job reads the file of its network', { tags: 'long' }, async () => {
  const network = join(temporaryFolder(), 'Round-Trips.csv')
  writeFileSync(network, 'from,to,rtt\nOslo,Lima,20\n')
  const scenario = { protocol: 'raft', nodes: 3, for: '1s' }
  const varied = await sweep({ scenario, vary: { network: [network, 'lan'] }, seeds: '1-1' })
  const reports = [
    await run({ ...scenario, network }),
    await sweep({ scenario: { ...scenario, network }, seeds: '1-1' }),
    varied.points[0],
    await compare({ ...small, network }),
  ]
  for (const report of reports) expect(report?.placement).toEqual(['Oslo', 'Lima', 'Oslo'])
})
