import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { encode, type Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import type { Raft } from '@quorate/protocols/raft/raft'
import { encodeCommand, Sessions } from '@quorate/state-machines'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { describe, expect, test } from 'vitest'
import { markAsLastCopy } from '../members/last-copy.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { readLabel } from '../storage/file-label.ts'
import { snapshotFile } from '../storage/snapshot-format.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { findSurvivor } from './survivor.ts'

const find = (...directories: string[]) =>
  findSurvivor(directories, {
    create: () => new EtcdStore(),
    countWrites: ({ revision }) => revision - 1,
  })

function filesIn(directory: string, kind: string): string[] {
  return readdirSync(directory)
    .filter((name) => name.startsWith(kind))
    .map((name) => join(directory, name))
}

/** A copy of a directory, with a flipped bit in each file of one kind. */
function damagedCopy(
  directory: string,
  kind: string,
  offsetIn = (bytes: Buffer) => bytes.length - 1,
): string {
  const copy = temporaryDirectory()
  cpSync(directory, copy, { recursive: true })
  for (const path of filesIn(copy, kind)) {
    const bytes = readFileSync(path)
    writeFileSync(path, bytes.with(offsetIn(bytes), (bytes[offsetIn(bytes)] as number) ^ 1))
  }
  return copy
}

const inWrite = (key: string) => (bytes: Buffer) => bytes.indexOf(key)

/** Member 2 has 3 keys. The others have 60, of which the last 20 are only in their last segments. */
async function stoppedCluster(protocol: 'raft' | 'multi-paxos', format: number) {
  const nodes = await LocalNodes.prepare(protocol)
  if (format === 2) await nodes.keepFormat2()
  await nodes.startAll()
  await nodes.fill('first', 3)
  await nodes.agree()
  await nodes.stop(2)
  await nodes.fill('second', 37)
  await nodes.agree()
  await nodes.stopAll()
  const noSnapshots = `--checkpoint-bytes 1000000 --param snapshot${protocol === 'raft' ? 'Entries' : 'Slots'}=1000`
  for (const index of [0, 1]) await nodes.start(index, noSnapshots)
  await nodes.fill('third', 20)
  await nodes.agree()
  await nodes.stopAll()
  return [0, 1, 2].map((index) => nodes.directory(index)) as [string, string, string]
}

const keysOf = ({ store }: { store: EtcdStore }) => store.history.live.count('')

describe.each([
  ['raft', 4],
  ['raft', 2],
  ['multi-paxos', 4],
] as const)('%s in format %i', (protocol, format) => {
  test('recovery combines the intact parts of damaged directories, and reports what each one had', async () => {
    const [first, second, lagging] = await stoppedCluster(protocol, format)

    const withoutCheckpoint = damagedCopy(first, 'checkpoint-')
    const alone = keysOf(await find(withoutCheckpoint))
    expect(alone).toBeGreaterThan(20)
    expect(keysOf(await find(withoutCheckpoint, lagging))).toBe(alone)

    expect(keysOf(await find(damagedCopy(first, 'log-', () => 0)))).toBe(60)

    const withGap = damagedCopy(second, 'log-', inWrite('third5'))
    expect(keysOf(await find(damagedCopy(first, 'snapshot-'), withGap))).toBe(60)
    expect(keysOf(await find(damagedCopy(first, 'log-', inWrite('third12')), withGap))).toBe(60)

    const survivor = await find(withGap, lagging)
    const reportOn = (path: string) =>
      survivor.directories.find(({ directory }) => directory === path)
    expect([keysOf(survivor), survivor.mayHaveLostWrites]).toEqual([45, true])
    expect(reportOn(lagging)).toMatchObject({
      lastRevision: (await find(lagging)).store.revision,
      droppedWrites: 0,
      damage: [],
    })
    expect(reportOn(withGap)).toMatchObject({
      lastRevision: survivor.store.revision,
      damage: [expect.stringContaining('is damaged at byte')],
    })
    // The nodes' own commands are writes too.
    expect(reportOn(withGap)?.droppedWrites).toBeGreaterThanOrEqual(14)
  })
})

test("a peer's snapshot under the same name is damage, and a recovery can still use it", async () => {
  const [first, second] = await stoppedCluster('raft', 4)
  for (const path of filesIn(first, 'snapshot-'))
    cpSync(filesIn(second, 'snapshot-').at(-1) as string, path)
  rmSync(second, { recursive: true })
  const survivor = await find(first)
  expect(survivor.problems).toEqual([
    expect.stringContaining('comes from another data directory, which belonged to node 1'),
  ])
  expect(keysOf(survivor)).toBeGreaterThan(30)
})

/** Member 1 is turned back, so that only member 0 has the lost writes. */
async function withOldCopy(protocol: 'raft' | 'multi-paxos', flags: string, lost: number) {
  const nodes = await LocalNodes.prepare(protocol)
  const writeWith = async (members: number[], prefix: string, count: number) => {
    for (const index of members) await nodes.start(index, flags)
    await nodes.fill(prefix, count)
    await nodes.agree()
    await nodes.stopAll()
  }
  await nodes.startAll(`--param snapshot${protocol === 'raft' ? 'Entries' : 'Slots'}=1000`)
  await writeWith([], 'first', 2)
  const oldCopy = temporaryDirectory()
  cpSync(nodes.directory(1), oldCopy, { recursive: true })
  await writeWith([0, 1], 'lost', lost)
  rmSync(nodes.directory(1), { recursive: true })
  cpSync(oldCopy, nodes.directory(1), { recursive: true })
  return { nodes, writeWith, all: [0, 1, 2].map((index) => nodes.directory(index)) }
}

test.each(['raft', 'multi-paxos'] as const)(
  'if %s has overwritten committed writes, they are kept, unless clients have written since',
  async (protocol) => {
    const noSnapshots = `--param snapshot${protocol === 'raft' ? 'Entries' : 'Slots'}=1000`
    const { writeWith, all } = await withOldCopy(protocol, noSnapshots, 5)
    await writeWith([1, 2], 'none', 0)
    const survivor = await find(...all)
    expect([keysOf(survivor), survivor.mayHaveLostWrites]).toEqual([7, true])
    expect(survivor.warnings).toEqual(
      [1, 2].map(() => expect.stringContaining('lacks committed entries of')),
    )

    await writeWith([1, 2], 'later', 1)
    await expect(find(...all)).rejects.toThrow('The two histories cannot be merged')
  },
)

test.each([
  ['raft', 'the side that has lost writes', 2, 30],
  ['raft', 'the last copy', 30, 2],
  ['multi-paxos', 'the side that has lost writes', 2, 30],
] as const)(
  'a fork of %s is found although %s has compacted its log',
  async (protocol, _, lost, later) => {
    const { nodes, writeWith, all } = await withOldCopy(protocol, '', lost)
    await writeWith([1, 2], 'later', later)
    await expect(find(...all)).rejects.toThrow('The two histories cannot be merged')
    expect(keysOf(await find(nodes.directory(0)))).toBe(2 + lost)
  },
)

test('a directory that has stopped with the last copy still combines with a later one of its history', async () => {
  const nodes = await LocalNodes.prepare()
  // The recovery knows the history by its last write. No snapshot may cover that, and its client may not write again.
  await nodes.startAll('--param snapshotEntries=1000')
  await nodes.fill('first', 3)
  const rafts = [0, 1, 2].map((index) => nodes.at(index).host.node as Raft)
  await until(() => rafts.every(({ lastIndex }) => lastIndex === rafts[2]?.commitIndex))
  await nodes.stopAll()
  for (const index of [0, 1]) await nodes.start(index)
  await nodes.fill('second', 37)
  await nodes.agree()
  await nodes.stopAll()
  markAsLastCopy(nodes.directory(2))
  const survivor = await find(nodes.directory(0), nodes.directory(2))
  expect([keysOf(survivor), survivor.mayHaveLostWrites]).toEqual([40, true])
})

test("a fork is found although the client of the last copy's write has gone on in the other history", async () => {
  const nodes = await LocalNodes.prepare()
  const putWith = async (members: number[], flags: string, sequence: number) => {
    for (const index of members) await nodes.start(index, flags)
    const command = {
      kind: 'write',
      body: encodeCommand({ kind: 'put', key: `${sequence}`, value: '' }),
    }
    while (!members.every((index) => nodes.valueAt(index, `${sequence}`) === '')) {
      nodes.at(await nodes.leader()).host.propose(command, { client: 7, sequence }, () => {})
      await setTimeout(100)
    }
  }
  const noSnapshots = '--param snapshotEntries=1000'
  await putWith([0, 1, 2], noSnapshots, 1)
  await nodes.stopAll()
  const oldCopy = temporaryDirectory()
  cpSync(nodes.directory(1), oldCopy, { recursive: true })
  await putWith([0, 1], noSnapshots, 2)
  await nodes.stopAll()
  markAsLastCopy(nodes.directory(0))
  rmSync(nodes.directory(1), { recursive: true })
  cpSync(oldCopy, nodes.directory(1), { recursive: true })
  await putWith([1, 2], '', 3)
  await nodes.fill('later', 30)
  await nodes.stopAll()
  await expect(find(nodes.directory(0), nodes.directory(1))).rejects.toThrow('cannot be merged')
})

test('a last copy with a snapshot is taken if no client has written since the loss', async () => {
  const { nodes, all } = await withOldCopy('raft', '', 30)
  for (const index of [1, 2]) await nodes.start(index, '--param snapshotEntries=1000')
  await nodes.agree()
  await nodes.stopAll()
  expect(keysOf(await find(...all))).toBe(32)
})

test('of two equal logs after different snapshots, neither is taken', async () => {
  const [first, second] = await stoppedCluster('raft', 4)
  for (const path of filesIn(first, 'snapshot-')) {
    const label = readFileSync(path).subarray(0, readLabel(path).start)
    const session = { sequence: 1, result: new Uint8Array(), lastUsed: 1 }
    const head = {
      sessions: encode(Sessions, new Map([[1, session]])),
      addressBook: new Uint8Array(),
    }
    writeFileSync(path, Buffer.concat([label, ...snapshotFile(head, new EtcdStore().pieces())]))
  }
  await expect(find(first, second)).rejects.toThrow(/[gG]ive only the directories/)
})

test('in format 2, a misplaced snapshot is found by comparing it with the other logs', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.keepFormat2()
  await nodes.start(0)
  await nodes.start(1, '--param snapshotEntries=1000')
  await nodes.start(2)
  const writeAndStop = async (afterIndex: number) => {
    const raft = nodes.at(0).host.node as Raft
    // A snapshot is written in the background, so a fixed number of writes may not complete one.
    do await nodes.fill('k', 20)
    while (raft.snapshotIndex <= afterIndex)
    await nodes.agree()
    await nodes.stop(0)
    return raft.lastIndex
  }
  const lastIndex = await writeAndStop(0)
  const earlier = readFileSync(filesIn(nodes.directory(0), 'snapshot-')[0] as string)
  await nodes.start(0)
  // The first entries after a restart may be no-ops, which leave the store as it was.
  await writeAndStop(lastIndex + 5)
  await nodes.stopAll()
  for (const path of filesIn(nodes.directory(0), 'snapshot-')) writeFileSync(path, earlier)
  await expect(find(nodes.directory(0), nodes.directory(1))).rejects.toThrow(
    "the members' stores differ",
  )
})

test('in format 2, a directory without its file `member` is recognised by its clients', async () => {
  const [first, , lagging] = await stoppedCluster('raft', 2)
  rmSync(join(first, 'member'))
  expect(keysOf(await find(first, lagging))).toBe(60)
})

test('in format 2, a restored directory that has lost its log still gives its snapshot', async () => {
  const store = new EtcdStore()
  store.apply(encodeCommand({ kind: 'put', key: 'k', value: '' }))
  const directory = temporaryDirectory()
  const protocol = protocolNamed('raft') as Protocol
  await seedDataDirectory({ directory, protocol, self: 0, nodes: 1, snapshot: store.snapshot() })
  const [path] = filesIn(directory, 'snapshot-') as [string]
  writeFileSync(path, readFileSync(path).subarray(readLabel(path).start))
  for (const file of filesIn(directory, 'log')) rmSync(file)
  expect(keysOf(await find(directory))).toBe(1)
})
