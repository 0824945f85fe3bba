/** What a block of 100 payments costs one node of a chain with a state, at two heights and with two sizes of state. */

import { defineChain } from '@quorate/core'
import { Random } from '@quorate/core/model'
import { genesisBlock } from '@quorate/core/user-chains/messages'
import { inColumns } from '@quorate/engines/output/text-layout'
import { LoneNode } from '../packages/core/src/user-chains/state/testing/lone-node.ts'
import { sized } from './size.ts'

const paymentsPerBlock = 100
const lowHeight = sized(200, 10)
const measuredBlocks = lowHeight / 2

function coinWith(accounts: number) {
  return defineChain({
    name: 'measured-coin',
    state: Object.fromEntries(Array.from({ length: accounts }, (_, i) => [`account${i}`, 1e9])),
    apply(state, transaction) {
      const [from = '', to = ''] = transaction.split(' ')
      state.set(from, (state.get(from) ?? 0) - 1)
      state.set(to, (state.get(to) ?? 0) + 1)
    },
  })
}

function heapBytes(): number {
  globalThis.gc?.()
  return process.memoryUsage().heapUsed
}

const rows = [['accounts', 'height', 'median time per block', 'memory per block']]
for (const accounts of sized([0, 1_000, 100_000], [0, 10])) {
  const lone = new LoneNode(accounts > 0 ? coinWith(accounts) : defineChain({ name: 'opaque' }))
  const random = new Random(1)
  const account = () => `account${random.below(accounts || 1_000)}`
  let [block, nonce] = [genesisBlock, 0]
  /** Returns the time that the node took for the block, in milliseconds. */
  const grow = () => {
    const payments = Array.from(
      { length: paymentsPerBlock },
      () => `${account()} ${account()} #${nonce++}`,
    )
    block = lone.blockOn(block, payments)
    const startMs = performance.now()
    if (!lone.deliver(block)) throw new Error(lone.warnings.join())
    return performance.now() - startMs
  }
  for (const height of [lowHeight, 10 * lowHeight]) {
    while (block.height < height) grow()
    const beforeBytes = heapBytes()
    const timesMs = Array.from({ length: measuredBlocks }, grow).sort((left, right) => left - right)
    const kilobytes = (heapBytes() - beforeBytes) / measuredBlocks / 1_000
    const medianMs = timesMs[measuredBlocks >> 1] as number
    rows.push([
      `${accounts || 'no state'}`,
      `${height}`,
      `${medianMs.toFixed(2)} ms`,
      `${kilobytes.toFixed(0)} kB`,
    ])
  }
}
console.log(inColumns(rows))
