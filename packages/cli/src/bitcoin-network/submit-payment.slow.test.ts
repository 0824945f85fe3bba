import { join } from 'node:path'
import { bootstrapNetwork } from '@quorate/bitcoin/network/bootstrap'
import { NetworkNode } from '@quorate/bitcoin/network-node'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { findNetwork, type LocalNetwork } from '../bitcoin/local-network.ts'
import { submitPayment } from './submit-payment.ts'
import { eventually, Machine } from './testing/machine.ts'

const payee = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'

test('a replaced payment is refused only once a block has its replacement', async () => {
  const directory = join(temporaryFolder(), 'alice')
  await bootstrapNetwork({ initialNodes: [{ name: 'alice', directory }], targetSpacingSeconds: 1 })
  const alice = await NetworkNode.start({ directory, hashesPerSecond: 0 })
  onTestFinished(() => alice.stop())
  let polls = 0
  const options = { timeoutMs: 600_000, onProgress: () => (polls += 1) }
  const network = findNetwork(directory) as LocalNetwork
  const outcome = submitPayment(network, `alice pays ${payee} 1`, undefined, options).catch(String)
  await expect.poll(() => alice.ownPayments(), eventually).toHaveLength(1)
  await alice.rpc('bumpfee', alice.ownPayments()[0]?.id)
  polls = 0
  await expect.poll(() => polls, eventually).toBeGreaterThan(2)
  alice.setHashRate(10_000)
  expect(await outcome).toContain('another payment to the same payee has spent the same coins')
})

test.skipIf(process.platform === 'win32')(
  'a node that is suspended is not said to be stopped (needs signals)',
  async () => {
    const machine = new Machine()
    onTestFinished(() => machine.remove())
    const initialNodes = [{ name: 'alice', directory: machine.pathOf('alice') }]
    await bootstrapNetwork({ initialNodes, targetSpacingSeconds: 1 })
    const alice = await machine.startNode('--data quorate-data/alice')
    const submit = `submit 'alice pays ${payee} 1' --timeout 1s`
    alice.process.kill('SIGSTOP')
    await machine.expectRefusal(submit, 'resume it if it is suspended', 3)
    alice.process.kill('SIGKILL')
    await alice.result
    await machine.expectRefusal(submit, 'start alice with quorate bitcoin', 3)
  },
)
