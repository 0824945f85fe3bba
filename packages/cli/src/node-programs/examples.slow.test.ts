import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quorateJson, temporaryFolder } from '../testing/command.ts'

const examples = join(import.meta.dirname, '../../../../examples')
const has = (tool: string) => spawnSync(tool, ['--help']).error === undefined
const timeout = 900_000
const isLong = Boolean(process.env.QUORATE_LONG_TESTS)

function search(bin: string, ...words: string[]) {
  const flags = ['--node-count', '3', '--budget', '1h', '--store', temporaryFolder()]
  return quorateJson('test', '--bin', join(examples, bin), ...flags, ...words)
}

/** Node 2 misses entries that the others compact. Node 1 is removed and returns. Then all restart from their snapshots. */
const operatorFlags = [
  ...'--node-count 3 --time-limit 15 --rate 15 --latency 5 --no-shrink'.split(' '),
  ...[
    'isolate:2@0s+5s',
    'snapshot:all@4.5s',
    'transfer:2@8s',
    'remove:1@9.5s+1s',
    'kill:all@12s+100ms',
  ].flatMap((fault) => ['--fault', fault]),
]

async function expectToHold(bin: string) {
  const flags = ['--bin', join(examples, bin), '--store', temporaryFolder(), ...operatorFlags]
  expect(await quorateJson('test', ...flags)).toMatchObject({
    time: 'virtual',
    verdict: 'held',
    properties: expect.arrayContaining(
      [
        'replicas agree at each index',
        'replicas keep the committed entries that they have stored',
        'nodes accept requests for snapshots',
        'leadership is transferred on request',
        'nodes accept requests to remove members',
      ].map((name) => expect.objectContaining({ name })),
    ),
  })
}

test.runIf(has('go')).for(['etcd-raft', 'hashicorp-raft'])(
  'the node around %s holds under an operator’s requests (needs go)',
  { timeout },
  (name) => expectToHold(`go/${name}`),
)

// Installing the library takes a download.
test.runIf(isLong && has('python3') && process.platform !== 'win32')(
  'the node around PySyncObj holds, until a power loss takes the journal that the library never syncs',
  { timeout },
  async () => {
    const environment = temporaryFolder()
    execFileSync('python3', ['-m', 'venv', environment])
    const requirements = join(examples, 'pysyncobj/requirements.txt')
    execFileSync(join(environment, 'bin/pip'), ['install', '--quiet', '-r', requirements])
    const flags = ['--bin', join(environment, 'bin/python'), '--store', temporaryFolder()]
    const node = join(examples, 'pysyncobj/node.py')
    const run = (...words: string[]) =>
      quorateJson('test', ...flags, ...operatorFlags, ...words, node)
    expect(await run()).toMatchObject({ time: 'virtual', verdict: 'held' })
    expect(await run('--fault', 'power-loss:all@13s+1s')).toMatchObject({ verdict: 'violated' })
  },
)

test.runIf(isLong && has('go')).for([
  // Old ReadIndex requests, and then their old acknowledgements, reach a deposed leader.
  ['etcd-raft', '8', ['isolate:leader@4s+3s', 'redeliver:all@7001ms', 'redeliver:all@7002ms']],
  // Old forwarded writes reach the leader again.
  ['hashicorp-raft', '5', ['redeliver:all@4s']],
] as const)(
  'the node around %s tolerates duplicate messages, with Go',
  { timeout },
  async ([name, seconds, faults]) => {
    const flags = `--node-count 3 --time-limit ${seconds} --rate 30 --latency 10 --no-shrink`
    const words = [...flags.split(' '), ...faults.flatMap((fault) => ['--fault', fault])]
    const bin = join(examples, 'go', name)
    const result = await quorateJson('test', '--bin', bin, '--store', temporaryFolder(), ...words)
    expect(result).toMatchObject({ verdict: 'held' })
  },
)

// Compiling the library takes two minutes.
test.runIf(isLong && has('cargo') && process.platform === 'linux')(
  'the node around raft-rs holds, with cargo on Linux',
  { timeout },
  async () => {
    execFileSync('cargo', ['build', '--locked', '--quiet', '--target-dir', 'target'], {
      cwd: join(examples, 'raft-rs'),
    })
    await expectToHold('raft-rs/target/debug/raft-rs-node')
  },
)

// These are the first seeds that fail, except that none is known for the last bug. With another version of Go,
// the search may have to go on from them.
const bugs = [
  ['no-fsync', '1'],
  ['send-before-persist', '20'],
  ['local-reads', '1'],
  ['forgotten-vote', '2'],
  ['retried-read-index', '29'],
] as const

test.runIf(has('go')).for(isLong ? bugs : bugs.slice(0, 1))(
  'the search finds %s around etcd’s library (needs go)',
  { timeout },
  async ([bug, seed]) => {
    const found = await search(
      'go/etcd-raft',
      '--seed',
      seed,
      '--test-count',
      '300',
      '--no-shrink',
      bug,
    )
    expect(found).toMatchObject({ verdict: 'violated', replayable: true })
  },
)
