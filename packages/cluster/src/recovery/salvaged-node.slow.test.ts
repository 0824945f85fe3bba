import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Disk } from '../storage/disk.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { defaultMaxSessions, SalvagedNode } from './salvaged-node.ts'

/** Keeps the snapshot with this number from being completed, until `release` is called. */
function delaySnapshot(number: number) {
  const delay = { hasBegun: false, release: () => {} }
  const released = new Promise<void>((resolve) => {
    delay.release = resolve
  })
  const { rename } = Disk.prototype
  const spy = vi.spyOn(Disk.prototype, 'rename')
  spy.mockImplementation(async function (this: Disk, from, to) {
    if (new RegExp(`snapshot-0*${number}$`).test(to)) {
      delay.hasBegun = true
      await released
    }
    return rename.call(this, from, to)
  })
  onTestFinished(() => spy.mockRestore())
  return delay
}

function lastFile(directory: string, prefix: string): string {
  const names = readdirSync(directory).filter((name) => name.startsWith(prefix))
  return join(directory, names.sort().at(-1) as string)
}

async function recovered(directory: string) {
  const node = await SalvagedNode.open(directory)
  const store = new EtcdStore()
  node.ownLog.replayInto(store, node.maxSessions ?? defaultMaxSessions(node.protocol))
  return { damage: node.damage, revision: store.revision, lastIndex: node.lastIndex }
}

test.each([
  ['raft', 1, 4],
  ['raft', 2, 4],
  ['raft', 2, 2],
  ['multi-paxos', 1, 4],
  ['multi-paxos', 2, 4],
  ['multi-paxos', 2, 2],
] as const)(
  '%s keeps the writes made during snapshot %i in format %i, if only the record of that snapshot is damaged',
  async (protocol, number, format) => {
    const delay = delaySnapshot(number)
    const nodes = await LocalNodes.prepare(protocol, 1)
    if (format === 2) await nodes.keepFormat2()
    await nodes.startAll('--checkpoint-bytes 1000000')
    // A new node proposes the cluster's version after a moment. That entry must not follow the snapshot's record.
    await until(() => nodes.at(0).clientSide.etcd?.store.isUpgraded === true)
    for (let round = 0; !delay.hasBegun; round++) await nodes.fill(`before${round}-`, 1)
    await nodes.fill('during', 3)
    delay.release()
    const { node } = nodes.at(0).host
    await until(() => Reflect.get(node, 'pendingSnapshot') === undefined)
    const directory = nodes.directory(0)
    await until(
      () => readdirSync(directory).filter((name) => name.startsWith('snapshot')).length === 1,
    )
    await nodes.stopAll()
    const intact = await recovered(directory)

    const path = lastFile(directory, 'log-')
    const bytes = readFileSync(path)
    writeFileSync(path, bytes.with(-1, (bytes.at(-1) as number) ^ 1))
    expect(await recovered(directory)).toEqual({ ...intact, damage: expect.stringContaining(path) })
  },
)
