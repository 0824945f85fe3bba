import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { Regtest } from '../regtest.ts'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'quorate-bitcoin-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

const someone = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'

test('a directory of version 1, whose log is not in `blocks`, opens and grows', async () => {
  const mine = async () => {
    const regtest = await Regtest.start({ directory })
    await regtest.mine(2)
    await regtest.stop()
    return regtest.height
  }
  await mine()
  renameSync(join(directory, 'regtest/blocks/log'), join(directory, 'regtest/log'))
  rmSync(join(directory, 'regtest/blocks'), { recursive: true })
  expect([await mine(), await mine()]).toEqual([4, 6])
})

test('the chain, coins and wallets survive a restart', async () => {
  const before = await Regtest.start({ directory, seed: 'kept' })
  await before.faucet(someone, 5_000)
  await before.mine()
  const address = await before.rpc('getnewaddress', 'rent')
  await before.rpc('importaddress', someone)
  await before.stop()
  const after = await Regtest.start({ directory })
  expect(await after.rpc('getaddressinfo', address)).toMatchObject({
    ismine: true,
    labels: ['rent'],
  })
  expect(await after.rpc('getnewaddress')).not.toBe(address)
  expect(await after.rpc('listunspent')).toMatchObject([{ address: someone, spendable: false }])
  expect(after.node.tip.id).toBe(before.node.tip.id)
  expect(after.node.seed).toBe('kept')
  expect(after.faucetAddress).toBe(before.faucetAddress)
  expect(after.balance(someone)).toBe(5_000)
  await after.faucet(someone, 5_000)
  expect(after.balance(someone)).toBe(10_000)
  await after.stop()
})

test('after kill -9 the chain reopens with everything that was acknowledged', async () => {
  const program = fileURLToPath(new URL('testing/busy-node.ts', import.meta.url))
  const child = spawn(process.execPath, [...process.execArgv, program, directory], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const heights: number[] = []
  child.stdout.on('data', (text: Buffer) => {
    heights.push(...text.toString().trim().split('\n').map(Number))
    if (heights.length > 9) child.kill('SIGKILL')
  })
  await once(child, 'close')
  const regtest = await Regtest.start({ directory })
  expect(regtest.height).toBeGreaterThanOrEqual(heights.at(-1) as number)
  await regtest.mine()
  await regtest.stop()
})

test('restoring a snapshot also restores the data directory', async () => {
  const before = await Regtest.start({ directory })
  await before.mine(3)
  const snapshot = before.snapshot()
  await before.mine(4)
  await before.revert(snapshot)
  const [next] = await before.mine(1)
  await before.stop()
  const after = await Regtest.start({ directory })
  expect(after.height).toBe(4)
  expect(after.node.tip.id).toBe(next)
  await after.stop()
})

test('clients of Bitcoin Core find the cookie file', async () => {
  const regtest = await Regtest.start({ directory })
  const cookie = readFileSync(join(directory, 'regtest/.cookie'), 'utf8')
  expect(cookie).toBe(`__cookie__:${regtest.password}`)
  await regtest.stop()
})

test('a directory in use, or with another seed, is rejected', async () => {
  const regtest = await Regtest.start({ directory, seed: 1 })
  await expect(Regtest.start({ directory })).rejects.toThrow(/is in use by process/)
  await regtest.stop()
  await expect(Regtest.start({ directory, seed: 2 })).rejects.toThrow(
    /has a chain with seed 1, not 2/,
  )
  const again = await Regtest.start({ directory, seed: 1 })
  await again.stop()
})
