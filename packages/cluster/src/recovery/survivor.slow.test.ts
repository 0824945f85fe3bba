import { cpSync, rmSync } from 'node:fs'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { memberPath } from '../members/member-identity.ts'
import { markAsOldCopy } from '../members/old-copy.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { LocalNodes, withRetries } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { findSurvivor } from './survivor.ts'

const find = (directories: readonly string[]) =>
  findSurvivor(directories, {
    create: () => new EtcdStore(),
    countWrites: ({ revision }) => revision - 1,
  })

async function stoppedCluster(size: number) {
  const nodes = await LocalNodes.prepare('raft', size)
  await nodes.startAll()
  await nodes.fill('k', 3)
  await nodes.agree()
  await nodes.stopAll()
  const at = (...indexes: number[]) => indexes.map((index) => nodes.directory(index))
  return { nodes, at }
}

/** Empties these members, and restarts them as release 0.8 would, until their term is above that of any survivor. */
async function refound(nodes: LocalNodes, emptied: readonly number[], writes: number) {
  for (const index of emptied) rmSync(nodes.directory(index), { recursive: true })
  for (let restart = 0; restart < 4; restart++) {
    await nodes.startWithoutWaiting(emptied)
    await nodes.fill('other', writes)
    await nodes.agree()
    await nodes.stopAll()
  }
}

test.each([3, 5])(
  'only a majority of %i intact directories proves that nothing is lost',
  async (size) => {
    const { at } = await stoppedCluster(size)
    const majority = [0, 1, 2].slice(0, (size + 1) / 2)
    expect(await find(at(...majority))).toMatchObject({ mayHaveLostWrites: false, warnings: [] })
    const minority = at(...majority.slice(1))
    const copy = temporaryDirectory()
    cpSync(minority[0] as string, copy, { recursive: true })
    expect(await find([...minority, copy])).toMatchObject({ mayHaveLostWrites: true })
  },
)

test('a member that was emptied and restarted does not count towards the majority', async () => {
  const { nodes, at } = await stoppedCluster(3)
  rmSync(nodes.directory(1), { recursive: true })
  await nodes.start(1)
  await nodes.stopAll()
  expect(await find(at(1, 0))).toMatchObject({
    node: { directory: nodes.directory(0) },
    mayHaveLostWrites: true,
    warnings: [expect.stringContaining(`${nodes.directory(1)} was left out`)],
  })
})

test.each([
  { size: 3, emptied: [0, 1] },
  { size: 5, emptied: [0, 1, 3] },
])(
  'a cluster that $emptied of $size founded after being emptied is left out',
  async ({ size, emptied }) => {
    const { nodes, at } = await stoppedCluster(size)
    await refound(nodes, emptied, 0)
    for (const directories of [at(...emptied, 2), at(2, ...emptied)]) {
      const { node, store, mayHaveLostWrites, warnings } = await find(directories)
      expect([node.directory, store.revision, mayHaveLostWrites]).toEqual([
        nodes.directory(2),
        4,
        true,
      ])
      expect(warnings).toHaveLength(emptied.length)
    }
  },
)

test('a cluster that took writes after being emptied is neither preferred nor trusted', async () => {
  const { nodes, at } = await stoppedCluster(3)
  await refound(nodes, [0, 1], 2)
  await expect(find(at(0, 1, 2))).rejects.toThrow(/It seems that .*[01], .*[01] ran after being/)
  expect(await find(at(0, 1))).toMatchObject({ mayHaveLostWrites: true })
  rmSync(memberPath(nodes.directory(0)))
  expect(await find(at(0, 2))).toMatchObject({
    node: { directory: nodes.directory(2) },
    warnings: [expect.stringContaining('give it alone')],
  })
})

test('directories of two clusters with the same flags are refused', async () => {
  const [one, other] = await Promise.all([stoppedCluster(3), stoppedCluster(3)])
  await expect(find([...one.at(0, 1), ...other.at(2)])).rejects.toThrow(
    'Give only the directories of one',
  )
})

test('restored directories that never ran are preferred to emptied ones', async () => {
  const { nodes, at } = await stoppedCluster(3)
  const { node, store } = await find(at(0))
  const restored = [temporaryDirectory(), temporaryDirectory()]
  const backup = { protocol: node.protocol, nodes: 3, snapshot: store.snapshot() }
  for (const [self, directory] of restored.entries())
    await seedDataDirectory({ ...backup, self, directory })
  await refound(nodes, [1, 2], 0)
  expect(await find([...at(1, 2), ...restored])).toMatchObject({
    store: { revision: 4 },
    mayHaveLostWrites: true,
  })
})

test('the directory of a removed member is intact, and an old copy proves nothing', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startAll()
  await nodes.fill('k', 3)
  await nodes.agree()
  const { members } = nodes.at(0)
  await withRetries(
    () => members.remove(members.idOf(2)),
    () => members.list().length === 2,
  )
  await until(() => nodes.failures.has(2))
  await nodes.stopAll()
  markAsOldCopy(nodes.directory(1))
  expect(await find([0, 1, 2].map((index) => nodes.directory(index)))).toMatchObject({
    store: { revision: 4 },
    problems: [],
    warnings: [`${nodes.directory(1)} is an old copy`],
  })
})
