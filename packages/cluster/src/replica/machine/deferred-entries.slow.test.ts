import { cpSync, readdirSync } from 'node:fs'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { RefusedError, UnknownOutcomeError } from '../../client/client-errors.ts'
import type { Lease } from '../../client/lease.ts'
import type { EtcdService } from '../../etcd/etcd-service.ts'
import { ClusterNode } from '../../node/cluster-node.ts'
import { electIfAlone } from '../../testing/elect-if-alone.ts'
import { pollOptions } from '../../testing/library-clients.ts'
import { prepareReplicas } from '../../testing/prepare-replicas.ts'
import { quickRaft, steadyRaft } from '../../testing/start-cluster.ts'
import { callOnce } from '../../wire/call-once.ts'
import { leaseKeepAliveRequest, leaseKeepAliveResponse, methods } from '../../wire/etcd-api.ts'
import type { Method } from '../../wire/method.ts'
import type { MachineStore } from '../machine-store.ts'
import { restoreReplica } from '../recover-replica.ts'
import { encodeEntry, unpack } from './formats.ts'
import { holdWalk } from './testing/held-walk.ts'

type List = { items: number[] }
const list = {
  state: { items: [] } as List,
  commands: { push: ({ items }: List, item: number) => items.push(item) },
}
const itemsOf = ({ items }: List) => items
const poll = <Value>(read: () => Value) => expect.poll(read, pollOptions)
const smallLog = { ...quickRaft, snapshotEntries: 10, trailingEntries: 0 }

/** Replicas of the list, with access to their nodes. */
async function prepare(count: number) {
  const starts = vi.spyOn(ClusterNode, 'start')
  onTestFinished(() => starts.mockRestore())
  const { start: startReplica, ...rest } = await prepareReplicas(count, list)
  const start = async (...given: Parameters<typeof startReplica>) => {
    const replica = await startReplica(...given)
    const own = given[1]?.directory ?? `${rest.folder}/${given[0]}`
    const call = starts.mock.calls.findLastIndex(([{ directory }]) => directory === own)
    const node = (await starts.mock.results[call]?.value) as ClusterNode
    const { proposer, store } = node.clientSide.etcd as EtcdService
    const { machine, deferred } = store as MachineStore<object>
    electIfAlone(node)
    await replica.ready()
    return Object.assign(replica, { node, proposer, deferred, hold: () => holdWalk(machine) })
  }
  /** The leader comes first. */
  const startThree = async (options: Parameters<typeof startReplica>[1] = {}) => {
    const all = await Promise.all([start(0, options), start(1, options), start(2, options)])
    return all.sort((a, b) => +b.node.host.status.isLeader - +a.node.host.status.isLeader)
  }
  return { ...rest, start, startThree }
}

/** Sends `push(item)` as the request with this number in the session of `client`. */
async function push(
  proposer: EtcdService['proposer'],
  client: number,
  sequence: number,
  item: number,
) {
  const command = encodeEntry({ name: 'push', arguments: [item] })
  return unpack((await proposer.write(command, { client, sequence })).body)
}

/** A lease renews itself too, but only after seconds. @returns its TTL */
async function renew(node: ClusterNode, { id }: Lease): Promise<number> {
  const method = (node.clientSide.etcd as EtcdService).methods.get(methods.leaseKeepAlive) as Method
  const request = leaseKeepAliveRequest.encode({ ID: BigInt(`0x${id}`) })
  const connection = { unreadBytes: 0, close: () => {} }
  return leaseKeepAliveResponse.decode(await callOnce(method, request, { connection })).TTL
}

const snapshotsIn = (directory: string) =>
  readdirSync(directory).filter((name) => /^snapshot-\d+$/.test(name))

describe('while a walk of the state is open', () => {
  test('keys, watches, leases and locks work on every replica, and commands and reads wait', async () => {
    const all = await (await prepare(3)).startThree({ parameters: steadyRaft })
    const releases = all.map((one) => one.hold())
    let answered = 0
    // These are more calls than a replica has in flight.
    const pushes = all.flatMap((one) => Array.from({ length: 600 }, () => one.run.push(1)))
    for (const one of all) await poll(() => one.deferred.isEmpty).toBe(false)
    const reads = all.map((one) => one.read(({ items }) => items.length))
    for (const call of [...pushes, ...reads]) void call.then(() => (answered += 1))
    for (const [index, one] of all.entries()) {
      const changes = await one.watch('key')
      await one.put('key', `${index}`)
      expect(await one.get('key')).toBe(`${index}`)
      expect((await changes.next()).value).toMatchObject({ value: `${index}` })
      const lease = await one.lease(30)
      expect(await renew(one.node, lease)).toBe(30)
      await lease.revoke()
      const lock = await one.lock('job', { ttlSeconds: 30 })
      await lock.release()
    }
    expect(answered).toBe(0)
    for (const release of releases) release()
    expect(new Set(await Promise.all(pushes)).size).toBe(1_800)
    for (const length of await Promise.all(reads)) expect(length).toBeGreaterThan(0)
  })

  test("a follower's calls wait for the commands that the leader has already run", async () => {
    const [leader, follower] = await (await prepare(3)).startThree({ parameters: steadyRaft })
    if (!(leader && follower)) throw new Error('a replica is missing')
    const release = follower.hold()
    await leader.run.push(1)
    const read = follower.read(itemsOf)
    const ownWrite = follower.run.push(2).then(() => follower.read(itemsOf, { stale: true }))
    await poll(() => leader.read(itemsOf)).toEqual([1, 2])
    await follower.put('key', 'value')
    release()
    expect(await read).toContain(1)
    expect(await ownWrite).toEqual([1, 2])
  })

  test("a lock's next holder finds the last holder's command with a stale read and with observe", async () => {
    const [leader, follower] = await (await prepare(3)).startThree({ parameters: steadyRaft })
    if (!(leader && follower)) throw new Error('a replica is missing')
    const earlier = follower.observe(itemsOf)
    await earlier.next()
    await follower.run.push(1)
    const release = follower.hold()
    expect(await follower.read(itemsOf, { stale: true })).toEqual([1])
    const lock = await leader.lock('job', { ttlSeconds: 30 })
    await leader.run.push(2)
    await lock.release()
    await follower.lock('job', { ttlSeconds: 30 })
    const read = follower.read(itemsOf, { stale: true })
    const values = [follower.observe(itemsOf).next(), earlier.next()]
    await follower.put('key', 'value')
    release()
    expect(await read).toEqual([1, 2])
    for (const next of values) expect((await next).value).toEqual([1, 2])
  })

  test('a stale read times out, and an observer ends with its signal or with the replica', async () => {
    const one = await (await prepare(1)).start(0, { timeoutMs: 500 })
    const release = one.hold()
    one.run.push(1).catch(() => {})
    await poll(() => one.deferred.isEmpty).toBe(false)
    const controller = new AbortController()
    const aborted = one.observe(itemsOf, { signal: controller.signal }).next()
    const open = one.observe(itemsOf).next()
    controller.abort()
    await expect(one.read(itemsOf, { stale: true })).rejects.toThrow(RefusedError)
    expect((await aborted).done).toBe(true)
    const closed = one.close()
    expect((await open).done).toBe(true)
    release()
    await closed
  })

  test('a retry runs once, and finds its result after the walk and after a snapshot', async () => {
    const { start, folder } = await prepare(1)
    const one = await start(0, { parameters: smallLog })
    const release = one.hold()
    const first = push(one.proposer, 7, 1, 5)
    await poll(() => one.deferred.isEmpty).toBe(false)
    const retry = push(one.proposer, 7, 1, 5)
    const before = snapshotsIn(`${folder}/0`)
    for (let i = 0; i < 20; i += 1) await one.put('key', `${i}`)
    release()
    expect(await Promise.all([first, retry])).toEqual([{ result: 1 }, { result: 1 }])
    await poll(() => snapshotsIn(`${folder}/0`)).not.toEqual(before)
    await one.close()
    const again = await start(0, { parameters: smallLog })
    expect(await push(again.proposer, 7, 1, 5)).toEqual({ result: 1 })
    expect(await again.read(itemsOf)).toEqual([5])
  })

  test('a command whose session is evicted still runs once, and its caller gets the result', async () => {
    const one = await (await prepare(1)).start(0, { parameters: { ...quickRaft, maxSessions: 4 } })
    const release = one.hold()
    const pushes = Array.from({ length: 10 }, (_, i) => push(one.proposer, i + 1, 1, i))
    await one.put('key', 'value')
    release()
    expect(await Promise.all(pushes)).toEqual(pushes.map((_, i) => ({ result: i + 1 })))
  })

  test('a crash loses neither a deferred command nor a later write, although a snapshot is due', async () => {
    const { start, folder } = await prepare(1)
    const one = await start(0, { parameters: smallLog })
    const release = one.hold()
    const pushed = one.run.push(1)
    await poll(() => one.deferred.isEmpty).toBe(false)
    for (let i = 0; i < 30; i += 1) await one.put('key', `${i}`)
    await one.node.stop()
    cpSync(`${folder}/0`, `${folder}/crashed`, { recursive: true })
    release()
    await pushed
    await one.close()
    const again = await start(0, { directory: `${folder}/crashed` })
    expect([await again.read(itemsOf), await again.get('key')]).toEqual([[1], '29'])
  })

  test('a backup has every command that precedes its last write', async () => {
    const { start, folder } = await prepare(1)
    const one = await start(0)
    const { comparison } = one.node.clientSide.etcd as EtcdService
    const compare = comparison.compare.bind(comparison)
    // The walk begins after the backup's barrier, and before it captures the state.
    vi.spyOn(comparison, 'compare').mockImplementationOnce(async () => {
      await compare()
      const release = one.hold()
      void one.run.push(1)
      await poll(() => one.deferred.isEmpty).toBe(false)
      await one.put('key', 'after the command')
      setImmediate(release)
    })
    await one.backup(`${folder}/backup`)
    await one.close()
    const directory = `${folder}/restored`
    await restoreReplica<List, typeof list.commands>({
      machine: list,
      from: `${folder}/backup`,
      directory,
    })
    const again = await start(0, { directory })
    expect(await again.read(itemsOf)).toEqual([1])
    expect(await again.get('key')).toBe('after the command')
  })

  test('a command that times out has an unknown outcome, and runs before the replica closes', async () => {
    const one = await (await prepare(1)).start(0, { timeoutMs: 500 })
    const release = one.hold()
    await expect(one.run.push(1)).rejects.toThrow(UnknownOutcomeError)
    const closed = one.close()
    await poll(() => one.node.host.isRunning).toBe(false)
    release()
    await closed
    expect(one.status().machine?.commandsRun).toBe(1)
  })

  test('a deferred command that the release lacks stops the replica, and nothing after it runs', async () => {
    const errors: Error[] = []
    const one = await (await prepare(1)).start(0, { onFailure: (error) => errors.push(error) })
    const release = one.hold()
    one.proposer.write(encodeEntry({ name: 'absent', arguments: [] })).catch(() => {})
    await poll(() => one.deferred.isEmpty).toBe(false)
    const calls = Promise.allSettled([
      one.run.push(1),
      one.read(itemsOf),
      one.read(itemsOf, { stale: true }),
    ])
    await one.put('key', 'value')
    release()
    expect((await calls).map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected'])
    expect(errors.map(String)).toEqual([expect.stringContaining("the command 'absent'")])
    expect(one.status().machine?.commandsRun).toBe(0)
  })
})
