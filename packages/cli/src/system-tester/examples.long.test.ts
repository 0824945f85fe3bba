import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateJson } from '../testing/command.ts'
import {
  examples,
  expectToFind,
  expectToHold,
  has,
  operatorFlags,
} from './testing/library-examples.ts'

// The first test also downloads and compiles the libraries.
test.runIf(has('go')).for(['etcd-raft', 'hashicorp-raft'])(
  'the node around %s holds under an operator’s requests (needs go)',
  (name) => expectToHold(`go/${name}`),
)

// Installing the library takes a download.
test.runIf(has('python3') && process.platform !== 'win32')(
  'the node around PySyncObj holds, until a power loss takes the journal that the library never syncs (needs python3, and not Windows)',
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

test.runIf(has('go')).for([
  // Old ReadIndex requests, and then their old acknowledgements, reach a deposed leader.
  ['etcd-raft', '8', ['isolate:leader@4s+3s', 'redeliver:all@7001ms', 'redeliver:all@7002ms']],
  // Old forwarded writes reach the leader again.
  ['hashicorp-raft', '5', ['redeliver:all@4s']],
] as const)(
  'the node around %s tolerates duplicate messages (needs go)',
  async ([name, seconds, faults]) => {
    const flags = `--node-count 3 --time-limit ${seconds} --rate 30 --latency 10 --no-shrink`
    const words = [...flags.split(' '), ...faults.flatMap((fault) => ['--fault', fault])]
    const bin = join(examples, 'go', name)
    const result = await quorateJson('test', '--bin', bin, '--store', temporaryFolder(), ...words)
    expect(result).toMatchObject({ verdict: 'held' })
  },
)

// Compiling the library takes two minutes.
test.runIf(has('cargo') && process.platform === 'linux')(
  'the node around raft-rs holds (needs cargo and Linux)',
  async () => {
    execFileSync('cargo', ['build', '--locked', '--quiet', '--target-dir', 'target'], {
      cwd: join(examples, 'raft-rs'),
    })
    await expectToHold('raft-rs/target/debug/raft-rs-node')
  },
)

// Each search begins at a seed that is known to fail. With another version of Go, it may have to go on from there.
test.runIf(has('go')).for([
  ['no-fsync', 1],
  ['send-before-persist', 20],
  ['local-reads', 1],
  ['forgotten-vote', 2],
  ['retried-read-index', 144],
] as const)('the search finds %s around etcd’s library (needs go)', ([bug, seed]) =>
  expectToFind(bug, seed),
)
