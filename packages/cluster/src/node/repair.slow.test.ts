import { existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StoredLog } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { SalvagedNode } from '../recovery/salvaged-node.ts'
import { LocalNodes } from '../testing/local-nodes.ts'

const kinds = ['member', 'log', 'log-', 'checkpoint-', 'snapshot-']
const harms = {
  'a flipped bit': (path: string) => {
    const bytes = readFileSync(path)
    // Early in the file, since the head and an open segment end in zeros.
    writeFileSync(path, bytes.with(9, (bytes[9] as number) ^ 4), { flag: 'r+' })
  },
  truncation: (path: string) => truncateSync(path, 12),
  deletion: (path: string) => rmSync(path),
}

function fileOf(directory: string, kind: string): string {
  const matches = (name: string) =>
    new RegExp(`^${kind}${kind.endsWith('-') ? '\\d+' : ''}$`).test(name)
  return join(directory, readdirSync(directory).filter(matches).sort().at(-1) as string)
}

/** Waits until the node has written one file of each kind, and deleted the older ones. */
async function settled(directory: string): Promise<void> {
  await eventually(() => {
    const numbered = readdirSync(directory).filter((name) => /-\d+/.test(name))
    expect(numbered.map((name) => name.replace(/\d+$/, '')).sort()).toEqual([
      'checkpoint-',
      'log-',
      'snapshot-',
    ])
  })
}

describe.each(['raft', 'multi-paxos'] as const)('a running node of %s', (protocol) => {
  test('rewrites any damaged file from memory, and restarts with all its data', async () => {
    const nodes = await LocalNodes.prepare(protocol, 1)
    const directory = nodes.directory(0)
    await nodes.startAll()
    // A new node rewrites the file `member` when the cluster's version is set, which would hide the damage.
    await eventually(() => expect(nodes.at(0).clientSide.etcd?.store.isUpgraded).toBe(true))
    await nodes.fill('k', 30)
    await nodes.at(0).scrub()
    expect(nodes.storageEvents).toEqual([])
    // A deletion must not be last: only the removal of a damaged snapshot shows that the log refers to the new one.
    for (const harm of Object.values(harms).reverse()) {
      for (const kind of kinds) {
        await settled(directory)
        const path = fileOf(directory, kind)
        harm(path)
        await eventually(async () => {
          await nodes.at(0).scrub()
          // The head is rewritten in place soon after each record, which may have undone the damage.
          if (kind === 'log' && nodes.storageEvents.length === 0) harm(path)
          expect(nodes.storageEvents).toContainEqual({ kind: 'damaged', path })
        })
        await eventually(async () => {
          nodes.storageEvents.length = 0
          await nodes.at(0).scrub()
          expect(nodes.storageEvents).toEqual([])
          if (kind === 'snapshot-') expect(fileOf(directory, kind)).not.toBe(path)
        })
      }
    }
    await settled(directory)
    await nodes.write({ kind: 'put', key: 'last', value: 'write' })
    await nodes.stop(0)
    await nodes.startAll()
    await nodes.agree()
    expect([nodes.valueAt(0, 'k0'), nodes.valueAt(0, 'last')]).toEqual(['0', 'write'])
  })

  test('does not send a damaged snapshot, but replaces it and sends the new one', async () => {
    const nodes = await LocalNodes.prepare(protocol)
    await nodes.startAll()
    await nodes.agree()
    await nodes.stop(2)
    await nodes.fill('k', 30)
    for (const index of [0, 1]) await nodes.stop(index)
    for (const index of [0, 1])
      await nodes.start(index, `--param snapshot${protocol === 'raft' ? 'Entries' : 'Slots'}=1000`)
    // A node that is still catching up could replace its damaged snapshot without reading it.
    await nodes.agree()
    for (const index of [0, 1]) harms['a flipped bit'](fileOf(nodes.directory(index), 'snapshot-'))
    await nodes.start(2)
    await nodes.agree()
    expect(nodes.valueAt(2, 'k0')).toBe('0')
    expect(new Set(nodes.storageEvents.map(({ kind }) => kind))).toEqual(new Set(['damaged']))
    expect(nodes.failures.size).toBe(0)
  })

  test('discards a snapshot that arrives corrupt, and takes the next one', async () => {
    const nodes = await LocalNodes.prepare(protocol)
    await nodes.startAll()
    await nodes.agree()
    await nodes.stop(2)
    await nodes.fill('k', 30)
    // A restart drops the messages that are queued for node 2.
    for (const index of [0, 1]) await nodes.stop(index)
    for (const index of [0, 1]) await nodes.start(index)
    // The bytes change after the sender has checked them.
    for (const index of [0, 1]) {
      const { snapshots } = nodes.at(index).host
      const read = snapshots.read.bind(snapshots)
      snapshots.read = (...range) =>
        nodes.storageEvents.length > 0 ? read(...range) : read(...range).map((byte) => byte ^ 1)
    }
    await nodes.start(2)
    await nodes.agree()
    expect(nodes.storageEvents[0]).toMatchObject({ kind: 'snapshot rejected' })
    expect([nodes.valueAt(2, 'k0'), nodes.failures.size]).toEqual(['0', 0])
  })
})

test.each(['member', 'log-', 'checkpoint-', 'snapshot-'])(
  'a Raft node that starts with a damaged %s file rejoins as a new member',
  async (kind) => {
    const nodes = await LocalNodes.prepare()
    await nodes.startAll()
    await nodes.fill('k', 30)
    await nodes.agree()
    await settled(nodes.directory(2))
    await nodes.stop(2)
    const directory = nodes.directory(2)
    const path = kind === 'snapshot-' ? join(directory, kind) : fileOf(directory, kind)
    if (kind === 'snapshot-') {
      // The node may have stopped before it used its newest snapshot, which it then would not miss.
      for (const name of readdirSync(directory).filter((one) => one.startsWith(kind)))
        harms.deletion(join(directory, name))
    } else harms['a flipped bit'](path)
    const { host, members } = await nodes.start(2)
    expect(host.self).toBe(3)
    expect(nodes.storageEvents).toEqual([
      { kind: 'rejoined', damage: expect.stringContaining(path) },
    ])
    expect(existsSync(join(directory, 'damaged', 'member'))).toBe(true)
    await eventually(() =>
      expect(
        members
          .list()
          .filter(({ isLearner }) => !isLearner)
          .map(({ node }) => node),
      ).toEqual([0, 1, 3]),
    )
    await nodes.stop(2)
    expect((await nodes.start(2)).host.self).toBe(3)
    await nodes.agree()
    expect(nodes.valueAt(2, 'k29')).toBe('29')
  },
)

test("a flipped bit in the head's version byte is not mistaken for a later format", async () => {
  const nodes = await LocalNodes.prepare('raft', 1)
  await nodes.startAll()
  await nodes.fill('k', 3)
  await nodes.stop(0)
  const path = fileOf(nodes.directory(0), 'log')
  writeFileSync(path, readFileSync(path).with(7, 6))
  expect((await SalvagedNode.open(nodes.directory(0))).damage).toBeUndefined()
  await nodes.startAll()
  await nodes.agree()
  expect(nodes.valueAt(0, 'k2')).toBe('2')
})

test.each(['raft', 'multi-paxos'] as const)(
  '%s keeps a bounded number of log bytes before its snapshot',
  async (protocol) => {
    const nodes = await LocalNodes.prepare(protocol, 1)
    await nodes.startAll(`--param trailing${protocol === 'raft' ? 'Entries' : 'Slots'}=1000`)
    const { host } = nodes.at(0)
    const stored = () => host.protocol.storedLogOf?.(host.node) as StoredLog
    while (stored().snapshotIndex < 16)
      await nodes.write({ kind: 'put', key: 'k', value: 'v'.repeat(1 << 20) })
    const trailing = Reflect.get(host.node, 'log').slice(0, -stored().entries.length || undefined)
    // Seven values of 1 MiB fit into the limit of 8 MiB, beside a few small entries.
    expect(trailing.length).toBeGreaterThanOrEqual(7)
    expect(trailing.length).toBeLessThan(12)
  },
)
