import { cpSync, readdirSync } from 'node:fs'
import { type Protocol, parameterValues } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import { encodeCommand } from '@quorate/state-machines'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { describe, expect, test } from 'vitest'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { DataLossError } from './log-format.ts'
import { logFormatOf } from './log-head.ts'
import { logOwnerOf } from './node-storage.ts'
import { released } from './testing/released-directory.ts'

function snapshotsIn(directory: string): string[] {
  return readdirSync(directory).filter((name) => name.startsWith('snapshot'))
}

describe.for(['raft', 'multi-paxos'] as const)('%s', (name) => {
  test('a lagging node receives a snapshot, and restarts from its file', async () => {
    const nodes = await LocalNodes.prepare(name)
    await nodes.startAll()
    await nodes.agree()
    await nodes.stop(2)
    await nodes.fill('a', 30)
    await until(() => [0, 1].every((index) => snapshotsIn(nodes.directory(index)).length === 1))
    // The messages queued for node 2 are lost.
    await nodes.stopAll()
    await nodes.startAll()
    await nodes.agree()
    await nodes.stopAll()
    await nodes.start(2)
    expect(nodes.valueAt(2, 'a0')).toBe('0')
  })

  test('directories of format 1 open, and all nodes give the keys the same revisions', async () => {
    const nodes = await LocalNodes.prepare(name)
    for (const node of [0, 1, 2])
      cpSync(released(name, node), nodes.directory(node), { recursive: true })
    await nodes.startAll()
    await nodes.agree()
    await nodes.fill('new', 1)
    await nodes.agree()
    expect(['k0', 'k3', 'k19', 'new0'].map((key) => nodes.valueAt(1, key))).toEqual([
      'v0',
      undefined,
      'v19',
      '0',
    ])
  })

  test('an old directory migrates at its start, and a majority raises the cluster version', async () => {
    const nodes = await LocalNodes.prepare(name)
    for (const node of [0, 1]) {
      cpSync(released(name, node), nodes.directory(node), { recursive: true })
      await nodes.start(node)
      expect(logFormatOf(nodes.directory(node))).toBe(4)
    }
    await until(() => [0, 1].every((node) => nodes.at(node).clientSide.etcd?.store.isUpgraded))
    expect(nodes.valueAt(1, 'k19')).toBe('v19')
  })

  test('a new cluster begins from a backup, and a node that began without it stops', async () => {
    const store = new EtcdStore()
    store.apply(encodeCommand({ kind: 'put', key: 'old', value: 'kept' }))
    const nodes = await LocalNodes.prepare(name)
    const protocol = protocolNamed(name) as Protocol
    const seed = (self: number) =>
      seedDataDirectory({
        directory: nodes.directory(self),
        protocol,
        self,
        nodes: 3,
        snapshot: store.snapshot(),
      })
    await seed(0)
    await seed(1)
    await expect(seed(1)).rejects.toThrow('holds the data of a node')
    for (const index of [0, 1, 2]) await nodes.start(index)
    expect(await nodes.failureOf(2)).toContain('restore the same backup into it')
    await seed(2)
    await nodes.start(2)
    await nodes.agree()
    expect([0, 2].map((index) => nodes.valueAt(index, 'old'))).toEqual(['kept', 'kept'])
  })
})

test.each([1, 1_000])(
  'a checkpoint of %i bytes with other fields is refused, and not repaired',
  (length) => {
    const protocol = protocolNamed('raft') as Protocol
    const parameters = parameterValues(protocol.node.schema.parameters)
    const node = new protocol.node({ self: 0, nodes: [0], peers: [] } as never, parameters as never)
    const restore = () => logOwnerOf(protocol, node, 'data').restore(new Uint8Array(length))
    expect(restore).toThrow('has a checkpoint that this version of raft cannot read')
    expect(restore).not.toThrow(DataLossError)
  },
)
