import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joinNetwork, newDirectory, startNetwork } from '../testing/private-network.ts'
import { newSeed } from './stored-node.ts'

const busy = { code: 'EADDRINUSE' }

test.for(['port', 'peerPort'] as const)(
  'a join on a busy %s creates no directory',
  async (port) => {
    const [alice] = await startNetwork({ names: ['alice'] })
    const folder = newDirectory()
    const options = { directory: join(folder, 'dave'), [port]: alice[port] }
    await expect(joinNetwork(alice, options)).rejects.toMatchObject(busy)
    expect(existsSync(folder)).toBe(false)
  },
)

test('a join on a busy port leaves a seed as it was, and an existing node too', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const directory = newDirectory()
  const seed = `${newSeed()}\n`
  mkdirSync(directory)
  writeFileSync(join(directory, 'seed'), seed)
  const failToJoin = () =>
    expect(joinNetwork(alice, { directory, port: alice.port })).rejects.toMatchObject(busy)
  await failToJoin()
  expect(readdirSync(directory)).toEqual(['seed'])
  const dave = await joinNetwork(alice, { directory })
  await dave.stop()
  await failToJoin()
  expect(readFileSync(join(directory, 'seed'), 'utf8')).toBe(seed)
  expect((await joinNetwork(alice, { directory })).address).toBe(dave.address)
})
