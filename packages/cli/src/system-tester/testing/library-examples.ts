import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect } from 'vitest'
import { quorateJson } from '../../testing/command.ts'

export const examples = join(import.meta.dirname, '../../../../../examples')
export const has = (tool: string) => spawnSync(tool, ['--help']).error === undefined

/** Node 2 misses entries that the others compact. Node 1 is removed and returns. Then all restart from their snapshots. */
export const operatorFlags = [
  ...'--node-count 3 --time-limit 15 --rate 15 --latency 5 --no-shrink'.split(' '),
  ...[
    'isolate:2@0s+5s',
    'snapshot:all@4.5s',
    'transfer:2@8s',
    'remove:1@9.5s+1s',
    'kill:all@12s+100ms',
  ].flatMap((fault) => ['--fault', fault]),
]

export async function expectToHold(bin: string) {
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

/** Searches for a bug that the node around etcd's library plants, from the given seed on. */
export async function expectToFind(bug: string, seed: number) {
  const flags = `--node-count 3 --budget 1h --seed ${seed} --test-count 300 --no-shrink`.split(' ')
  const bin = join(examples, 'go/etcd-raft')
  const found = await quorateJson('test', '--bin', bin, '--store', temporaryFolder(), ...flags, bug)
  expect(found).toMatchObject({ verdict: 'violated', replayable: true })
}
