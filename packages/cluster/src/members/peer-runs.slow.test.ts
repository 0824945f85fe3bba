// A member is started from an old copy of its directory, and a peer has met a later run of that member.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { describe, expect, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { findSurvivor } from '../recovery/survivor.ts'
import { LocalNodes, manualElections } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { runsPath } from './runs-file.ts'

const refusal = /is an old copy, or a copy of it has run in its place: .* Its data is unchanged/

const find = (...directories: string[]) =>
  findSurvivor(directories, {
    create: () => new EtcdStore(),
    countWrites: ({ revision }) => revision - 1,
  })

async function met(nodes: LocalNodes): Promise<void> {
  const running = [...nodes.running.values()]
  const peers = running.length - 1
  await until(() => running.every(({ transport }) => transport.connected().length === peers))
}

/** Three stopped members, and a copy from before the last run of node 2. Node 1 has met that run, or was down. */
async function withOldCopy(protocol: 'raft' | 'multi-paxos', canDate = true) {
  const nodes = await LocalNodes.prepare(protocol)
  await nodes.startAll()
  await nodes.fill('early', 1)
  await nodes.agree()
  await nodes.stop(2)
  const old = { directory: temporaryDirectory() }
  cpSync(nodes.directory(2), old.directory, { recursive: true })
  if (!canDate) await nodes.stop(1)
  await nodes.start(2)
  await met(nodes)
  if (canDate) await nodes.stop(1)
  await nodes.fill('paid', 1)
  await nodes.stopAll()
  return { nodes, old }
}

function logOf(directory: string): Buffer[] {
  const names = readdirSync(directory).filter((name) => /^(log|checkpoint|snapshot)-/.test(name))
  return names.map((name) => readFileSync(join(directory, name)))
}

describe.for(['raft', 'multi-paxos'] as const)('on %s', (protocol) => {
  test('an old copy is refused at every start, and the current directory is not', async () => {
    const { nodes, old } = await withOldCopy(protocol)
    await nodes.start(1)
    await nodes.start(2, '', old)
    expect(await nodes.failureOf(2)).toMatch(refusal)
    await nodes.stop(1)
    const log = logOf(old.directory)
    for (const flags of ['', `--join ${nodes.address(0)}`])
      await expect(nodes.start(2, flags, old)).rejects.toThrow(refusal)
    expect(logOf(old.directory)).toEqual(log)

    for (const index of [1, 2]) await nodes.start(index)
    await nodes.agree()
    expect(nodes.valueAt(1, 'paid0')).toBe('0')
  })

  test('a restored directory that has never run is an old copy once its twin has', async () => {
    const nodes = await LocalNodes.prepare(protocol)
    const backup = {
      protocol: protocolNamed(protocol) as Protocol,
      nodes: 3,
      snapshot: new EtcdStore().snapshot(),
    }
    for (const self of [0, 1, 2])
      await seedDataDirectory({ ...backup, self, directory: nodes.directory(self) })
    const twin = { directory: temporaryDirectory() }
    cpSync(nodes.directory(2), twin.directory, { recursive: true })
    await nodes.startAll()
    await nodes.stop(2)
    await nodes.start(2, '', twin)
    expect(await nodes.failureOf(2)).toMatch(refusal)
  })

  test('a missing or damaged history causes no refusal, even at a later start', async () => {
    const { nodes } = await withOldCopy(protocol)
    rmSync(runsPath(nodes.directory(2)))
    writeFileSync(runsPath(nodes.directory(0)), 'damaged')
    for (const index of [0, 2]) await nodes.start(index)
    await nodes.agree()
    await nodes.stopAll()
    await nodes.startAll()
    await nodes.agree()
    expect([nodes.failures.size, nodes.storageEvents]).toEqual([
      0,
      [{ kind: 'damaged', path: runsPath(nodes.directory(0)) }],
    ])
  })
})

test('further starts do not make an old copy current', async () => {
  const { nodes, old } = await withOldCopy('raft')
  for (let start = 0; start < 3; start += 1) {
    await nodes.start(2, '', old)
    await nodes.stop(2)
  }
  await nodes.start(1)
  await nodes.start(2, '', old)
  expect(await nodes.failureOf(2)).toMatch(refusal)
})

test('a peer still dates an old copy after the current directory has lost its history', async () => {
  const { nodes, old } = await withOldCopy('raft')
  rmSync(runsPath(nodes.directory(2)))
  for (const index of [1, 2]) await nodes.start(index)
  await met(nodes)
  await nodes.stop(2)
  await nodes.start(2, '', old)
  expect(await nodes.failureOf(2)).toMatch(refusal)
})

test('the true directory keeps its data if a peer has accepted a copy in its place', async () => {
  const { nodes, old } = await withOldCopy('raft', false)
  await nodes.start(1, manualElections)
  await nodes.start(2, manualElections, old)
  await met(nodes)
  await nodes.stop(2)
  await nodes.start(2)
  expect(await nodes.failureOf(2)).toMatch(refusal)
  expect(Buffer.concat(logOf(nodes.directory(2))).includes('paid0')).toBe(true)

  await nodes.stop(1)
  for (const index of [0, 1]) await nodes.start(index)
  const replacement = { directory: temporaryDirectory() }
  await eventually(() => nodes.start(2, `--join ${nodes.address(0)}`, replacement))
  await nodes.agree()
  expect(nodes.valueAt(2, 'paid0')).toBe('0')
})

test('a copy that only dials the members does not make them refuse its original', async () => {
  const { nodes } = await withOldCopy('raft')
  cpSync(nodes.directory(2), nodes.directory(3), { recursive: true })
  for (const index of [0, 1]) await nodes.start(index)
  const { transport } = await nodes.start(3, `--join ${nodes.address(0)}`)
  await until(() => [0, 1].every((index) => nodes.at(index).transport.isDialledBy(2)))
  expect(transport.isDialledBy(0)).toBe(false)
  await nodes.stop(3)
  await nodes.start(2)
  await met(nodes)
  await nodes.agree()
  expect(nodes.failures.size).toBe(0)
})

test('a recovery from an old copy and a member that can date it does not rule out a loss', async () => {
  const { nodes, old } = await withOldCopy('raft')
  expect(await find(nodes.directory(1), old.directory)).toMatchObject({
    warnings: [`${old.directory} is an old copy, or a copy of it has run in its place`],
    mayHaveLostWrites: true,
  })
  rmSync(runsPath(old.directory))
  expect(await find(nodes.directory(1), old.directory)).toMatchObject({
    warnings: [expect.stringContaining('may be an old copy')],
    mayHaveLostWrites: true,
  })
  expect(await find(nodes.directory(1), nodes.directory(2))).toMatchObject({
    warnings: [],
    mayHaveLostWrites: false,
  })
})

test('a running node rewrites a damaged history from memory', async () => {
  const { nodes, old } = await withOldCopy('raft')
  const path = runsPath(nodes.directory(1))
  await nodes.start(1)
  writeFileSync(path, 'damaged')
  await nodes.at(1).scrub()
  await nodes.stop(1)
  await nodes.start(1)
  await nodes.start(2, '', old)
  expect(await nodes.failureOf(2)).toMatch(refusal)
  expect(nodes.storageEvents).toEqual([{ kind: 'damaged', path }])
})
