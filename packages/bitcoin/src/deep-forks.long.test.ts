/** Forks that are deeper than the headers that a node stores on trust, between real nodes. */

import { cpSync } from 'node:fs'
import { expect, test } from 'vitest'
import { bootstrapBackdated, extendBackdated } from './testing/backdated-network.ts'
import { agreed, mineBlocks, newDirectory, startNode } from './testing/private-network.ts'
import { coin, eventually, someone, start } from './testing/started.ts'

const depth = 23_000

test('a deep fork of a private network heals, and the node starts again afterwards', async () => {
  const [own, other] = [newDirectory(), newDirectory()]
  await bootstrapBackdated({ directory: own, name: 'dave', height: 10, ageSeconds: 20 * depth })
  cpSync(own, other, { recursive: true })
  await extendBackdated(own, 'dave', depth - 1)
  await extendBackdated(other, 'erin', depth + 1)
  const erin = await startNode({ directory: other })
  const dave = await startNode({ directory: own })
  // This is more than the rewards before the fork.
  const { id } = await dave.pay(someone, 1_000 * coin)
  mineBlocks(dave, 1)
  await dave.rpc('addnode', erin.peerAddress, 'onetry')
  await agreed(dave, erin)
  expect(dave.status()).toMatchObject({ tip: { height: depth + 11 }, staleBlocks: depth })
  expect(dave.payment(id)?.state).toBe('undone')
  expect(erin.status().staleBlocks).toBe(0)
  await dave.stop()
  const again = await startNode({ directory: own })
  expect([again.node.tip.id, again.payment(id)?.state]).toEqual([erin.node.tip.id, 'undone'])
})

test('a deep fork of regtest heals', async () => {
  const [loser, winner] = [await start({ seed: 1 }), await start({ seed: 2 })]
  await loser.mine(depth)
  await winner.mine(depth + 1)
  const tip = await winner.rpc('getbestblockhash')
  await loser.rpc('addnode', winner.peerAddress, 'onetry')
  await eventually(() => loser.rpc('getbestblockhash')).toBe(tip)
  expect(await loser.rpc('getblockcount')).toBe(depth + 1)
})
