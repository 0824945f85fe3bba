import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { resolveMember } from '../node/etcd-bootstrap.ts'
import { Disk } from '../storage/disk.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { memberFilesIn } from './joined-directory.ts'
import { memberPath } from './member-identity.ts'

/** Copies a directory after each change of a name, as a crash would leave it, until the join is complete. */
class CopyingDisk extends Disk {
  readonly copies: string[] = []
  readonly #directory: string

  constructor(directory: string) {
    super()
    this.#directory = directory
  }

  override async rename(from: string, to: string): Promise<void> {
    await super.rename(from, to)
    if (!readdirSync(this.#directory).includes('joining')) return
    const copy = temporaryDirectory()
    cpSync(this.#directory, copy, { recursive: true, filter: (path) => !/lock[.\w]*$/.test(path) })
    this.copies.push(copy)
  }
}

async function withoutNode2(): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare()
  await nodes.startAll()
  await nodes.fill('k', 12)
  await nodes.agree()
  await nodes.stop(2)
  await nodes.fill('later', 1)
  return nodes
}

test.each(['join', 'repair'])('a %s is completed after a crash at any step', async (what) => {
  const nodes = await withoutNode2()
  const directory = nodes.directory(2)
  const flags = what === 'join' ? `--join ${nodes.address(0)}` : ''
  for (const name of what === 'join' ? readdirSync(directory) : ['log'])
    rmSync(join(directory, name))
  const oldFiles = memberFilesIn(directory)
  const disk = new CopyingDisk(directory)
  const { self } = (await eventually(() => nodes.start(2, flags, { disk }))).host
  await nodes.stopAll()
  expect(disk.copies).toHaveLength(oldFiles.length + 3)
  for (const copy of disk.copies) {
    // After the first start, etcd's flags need not list the peers.
    const address = { host: '127.0.0.1', port: 1 }
    const etcdFlags = { name: 'a', address, isAdvertised: false, listed: undefined, token: '' }
    const resolved = await resolveMember(copy, { ...etcdFlags, state: 'existing' }, () => {})
    expect(resolved.join?.through.length).toBeGreaterThanOrEqual(2)

    expect((await nodes.start(2, flags, { directory: copy })).host.self).toBe(self)
    await nodes.stop(2)
    expect(readdirSync(copy)).not.toContain('joining')
    if (what === 'repair') expect(readdirSync(join(copy, 'damaged'))).toEqual(oldFiles)
  }
  for (const index of [0, 1]) await nodes.start(index)
  await nodes.start(2, flags, { directory: disk.copies[0] as string })
  await nodes.agree()
  expect(nodes.valueAt(2, 'later0')).toBe('0')
})

test('--replace can be repeated after a crash that lost the answer, but not with a wrong number', async () => {
  const nodes = await withoutNode2()
  const replacing = (node: number) => `--join ${nodes.address(0)} --replace ${node}`
  await eventually(() => expect(nodes.start(3, replacing(7))).rejects.toThrow('no such member'))
  const first = (await eventually(() => nodes.start(3, replacing(2)))).host.self
  await nodes.stop(3)
  rmSync(nodes.directory(3), { recursive: true })
  const { host, members } = await eventually(() => nodes.start(3, replacing(2)))
  expect(host.self).toBeGreaterThan(first)
  expect(members.list()).toHaveLength(3)
})

test('a node joins with the empty log that a crash in its first start has left', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.start(2)
  await nodes.stop(2)
  rmSync(memberPath(nodes.directory(2)))
  await nodes.startWithoutWaiting([0, 1])
  await nodes.fill('k', 1)
  await eventually(() => nodes.start(2, `--join ${nodes.address(0)}`))
  await nodes.agree()
  expect(nodes.valueAt(2, 'k0')).toBe('0')
})
