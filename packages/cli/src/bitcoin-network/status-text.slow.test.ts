import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { bootstrapNetwork } from '@quorate/bitcoin/network/bootstrap'
import { NetworkNode } from '@quorate/bitcoin/network-node'
import { expect, onTestFinished, test } from 'vitest'
import { findNetwork, type LocalNetwork } from '../bitcoin/local-network.ts'
import { statusText } from './status-text.ts'
import { eventually } from './testing/machine.ts'

test('status says that a payment is undone only for the payer, until a peer follows its branch', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-status-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const initialNodes = ['alice', 'bob'].map((name) => ({ name, directory: join(folder, name) }))
  await bootstrapNetwork({ initialNodes, targetSpacingSeconds: 1 })
  const start = async (name: string, peers: string[]) => {
    const directory = join(folder, name)
    const node = await NetworkNode.start({ directory, join: peers, hashesPerSecond: 0 })
    onTestFinished(() => node.stop())
    return node
  }
  const network = findNetwork(folder) as LocalNetwork
  const alice = await start('alice', [])
  const text = () => statusText(network, [alice.status(), undefined], undefined)

  alice.takeBack((await alice.pay(network.nodes[1]?.address as string, 500_000_000)).id)
  alice.setHashRate(10_000)
  const line = 'alice pays bob 5: another payment has spent the same coins'
  await expect.poll(text, eventually).toContain(`${line}, so far only for alice\n`)
  alice.setHashRate(0)
  await start('bob', [alice.peerAddress])
  await expect.poll(text, eventually).toContain(`${line}\n`)
})
