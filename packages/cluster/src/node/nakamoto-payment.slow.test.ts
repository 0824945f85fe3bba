import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@quorate/operating-system/free-ports'
import { decode, type Outcome, type RequestId } from '@quorate/protocol-api'
import { Balance, Receipt } from '@quorate/protocols/nakamoto/nakamoto.messages'
import { expect, onTestFinished, test } from 'vitest'
import { parseNodeOptions } from '../config/node-options.ts'
import { ensureNodeKey, writePublicKeys } from '../network/node-keys.ts'
import { pollOptions } from '../testing/library-clients.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { ClusterNode } from './cluster-node.ts'

/** The fast chain: 65,537 hashes per block at first, and coins that can be spent after five blocks. */
const parameters = ['chain=0', 'miners=1', 'confirmations=2', 'templateRefreshMs=100']

/** Prepares two miners, and returns a function that starts one. The client port takes no payments, so they run in this process. */
async function prepareMiners(): Promise<(id: number) => Promise<ClusterNode>> {
  const addresses = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  const directories = addresses.map(() => temporaryDirectory())
  const keys = join(temporaryDirectory(), 'public-keys')
  writePublicKeys(
    keys,
    directories.map((directory) => ensureNodeKey(directory)),
  )
  return async (id) => {
    const flags = `--protocol nakamoto --id ${id} --nodes ${addresses.join()} --hashes-per-second 200000 --checkpoint-bytes 500`
    const options = parseNodeOptions([
      ...flags.split(' '),
      `--data=${directories[id]}`,
      `--keys=${keys}`,
      ...parameters.flatMap((parameter) => ['--param', parameter]),
    ])
    const node = await ClusterNode.start(options, {
      failed: (error) => expect.unreachable(error.message),
    })
    onTestFinished(() => node.stop())
    return node
  }
}

/** Proposes a command until the node no longer refuses it, and returns its result. */
async function resultOf({ host }: ClusterNode, command: unknown, request: RequestId) {
  for (;;) {
    const outcome = await new Promise<Outcome>((resolve) => host.propose(command, request, resolve))
    if (outcome.kind === 'done') return outcome.result
    await sleep(100)
  }
}

test('a payment signed by one node becomes final at another exactly once, despite retries and a restart', async () => {
  const start = await prepareMiners()
  const [payer, payee] = await Promise.all([start(0), start(1)])
  const payment = { kind: 'pay', to: 1, amount: 1_000, fee: 10 }
  const pay = async () =>
    decode(Receipt, await resultOf(payer, payment, { client: 9, sequence: 1 }))
  let sequence = 0
  const balanceAt = async (node: ClusterNode) => {
    sequence += 1
    const query = { kind: 'balance', owner: 1 }
    return decode(Balance, await resultOf(node, query, { client: 10, sequence }))
  }
  const paidOnce = { satoshis: 1_000, coins: 1 }
  const heightAt = ({ host }: ClusterNode) => host.outputs.head?.height ?? 0

  const receipt = await pay()
  expect(receipt.block).toMatch(/^[0-9a-f]{64}$/)
  await expect.poll(() => balanceAt(payee), pollOptions).toEqual(paidOnce)
  expect(await pay()).toEqual(receipt)
  const later = heightAt(payer) + 2
  await expect.poll(() => heightAt(payee), pollOptions).toBeGreaterThanOrEqual(later)
  expect(await balanceAt(payee)).toEqual(paidOnce)

  await Promise.all([payer.stop(), payee.stop()])
  expect(await balanceAt(await start(1))).toEqual(paidOnce)
})
