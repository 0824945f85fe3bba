import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { build } from 'rolldown'
import { beforeAll, describe, expect, test } from 'vitest'
import { quorateJson } from '../testing/command.ts'
import { installBundle } from '../testing/install-bundle.ts'

/** Each workload must pass a correct node, and catch the bugs that are planted in it. */

interface Sample {
  readonly workload: string
  /** Those of the Gossip Glomers challenge if there is one, but with less time where the rate is high. */
  readonly flags: string
  /** For each bug, the first property that it violates. */
  readonly bugs: Readonly<Record<string, string>>
}

const finalSum = 'final reads return the sum of the adds'
const strictSerializable = 'transactions satisfy strict-serializable'
const readCommitted = 'transactions satisfy read-committed'

const samples: readonly Sample[] = [
  {
    workload: 'echo',
    flags: '--node-count 1 --time-limit 10',
    bugs: {
      'first-value': 'replies echo their requests',
      'wrong-field': 'nodes follow the protocol',
    },
  },
  {
    workload: 'unique-ids',
    flags: '--time-limit 1 --rate 1000 --node-count 3 --availability total --nemesis partition',
    bugs: { 'no-node-name': 'ids are unique', timestamp: 'ids are unique' },
  },
  {
    workload: 'broadcast',
    flags: '--node-count 5 --time-limit 20 --rate 10 --nemesis partition --seed 2',
    bugs: { 'no-retry': 'no message is lost', 'one-hop': 'no message is lost' },
  },
  {
    workload: 'g-set',
    flags: '--node-count 3 --time-limit 20 --rate 10 --nemesis partition',
    bugs: { 'replace-on-merge': 'no element is lost', 'only-changes': 'no element is lost' },
  },
  {
    workload: 'g-counter',
    flags: '--node-count 3 --rate 100 --time-limit 3 --nemesis partition',
    bugs: { 'stale-read': finalSum, 'no-cas': finalSum },
  },
  {
    workload: 'pn-counter',
    flags: '--node-count 3 --time-limit 20 --rate 10 --nemesis partition',
    bugs: { 'one-count-per-node': finalSum, 'shared-counts': finalSum },
  },
  {
    workload: 'lin-kv',
    flags: '--node-count 2 --time-limit 10 --rate 30 --latency 200 --latency-dist exponential',
    bugs: {
      'cached-read': 'linearizability',
      'unconditional-cas': 'linearizability',
      'fail-on-timeout': 'linearizability',
    },
  },
  {
    workload: 'txn-list-append',
    flags: '--node-count 2 --time-limit 10 --rate 20 --latency 5',
    bugs: { 'no-cas': strictSerializable, 'cached-read': strictSerializable },
  },
  {
    workload: 'txn-rw-register',
    flags:
      '--node-count 2 --concurrency 2n --time-limit 1 --rate 1000 --consistency-models read-committed --availability total --nemesis partition --nemesis-interval 0.2',
    bugs: {
      'first-write-replicated': readCommitted,
      'abort-without-undo': readCommitted,
      'only-reads-in-reply': readCommitted,
    },
  },
  {
    workload: 'kafka',
    flags: '--node-count 2 --concurrency 2n --time-limit 0.5 --rate 1000',
    bugs: {
      'no-cas': 'each offset has one message',
      'poll-after-offset': 'polls skip no message',
      'poll-omits-last': 'no message is lost',
      'commit-on-send': 'committed offsets skip no message',
      'forgets-commits': 'no committed offset is forgotten',
    },
  },
]

/**
 * The checkers have tests of their own on small histories. So CI runs the correct nodes of the workloads that no other
 * test of the command runs, and two bugs.
 */
const workloadsInCi = [
  'broadcast',
  'g-counter',
  'pn-counter',
  'lin-kv',
  'txn-list-append',
  'txn-rw-register',
  'kafka',
]
const bugsInCi: Readonly<Record<string, string>> = {
  'lin-kv': 'fail-on-timeout',
  'txn-list-append': 'cached-read',
}

async function outcomeOf(bin: string, flags: string) {
  const words = `${flags} --no-shrink`.split(' ')
  const result = await quorateJson('test', '--bin', bin, '--store', temporaryFolder(), ...words)
  const properties: { name: string; verdict: string }[] = result.properties
  const violated = properties.find(({ verdict }) => verdict === 'violated')?.name
  return { time: result.time, verdict: result.verdict, violated }
}

describe.each(samples)('$workload', ({ workload, flags, bugs }) => {
  const source = fileURLToPath(
    new URL(`../../../system-tester/src/job/testing/sample-nodes/${workload}.ts`, import.meta.url),
  )
  let bin = ''

  // Otherwise each process of each run would load a TypeScript compiler, which takes a third of the tests' time.
  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-sample-'))
    bin = join(folder, `${workload}.mjs`)
    await build({ input: source, platform: 'node', output: { file: bin } })
    return () => rmSync(folder, { recursive: true, force: true })
  })

  test('the correct node passes', longUnless(workloadsInCi.includes(workload)), async () => {
    expect(await outcomeOf(bin, `-w ${workload} ${flags}`)).toEqual({
      time: 'virtual',
      verdict: 'held',
    })
  })

  for (const [bug, violated] of Object.entries(bugs)) {
    test(
      `the bug ${bug} violates "${violated}"`,
      longUnless(bugsInCi[workload] === bug),
      async () => {
        expect(await outcomeOf(bin, `${bug} -w ${workload} ${flags}`)).toEqual({
          time: 'virtual',
          verdict: 'violated',
          violated,
        })
      },
    )
  }
})

test('the example of a Raft node is linearizable under partitions', { tags: 'long' }, async () => {
  const root = new URL('../../../../', import.meta.url)
  const source = readFileSync(new URL('examples/raft-node/raft-node.mjs', root), 'utf8')
  const project = temporaryFolder()
  installBundle(project)
  const bin = join(project, 'raft-node.mjs')
  writeFileSync(bin, source)
  const flags = /npx quorate test --bin raft-node.mjs (.*)$/m.exec(source)![1]!
  expect(await outcomeOf(bin, flags)).toEqual({ time: 'virtual', verdict: 'held' })
})
