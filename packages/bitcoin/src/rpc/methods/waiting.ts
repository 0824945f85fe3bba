import type { BlockEntry } from '@quorate/core/protocols/nakamoto'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { RpcError } from '../../rpc-error.ts'
import { identifier } from '../argument-decoding.ts'
import { tipView } from '../block-view.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'

/** Methods that wait for a block. Timeouts are in milliseconds, and 0 means none. */
export const waitingMethods: Methods = {
  waitfornewblock: {
    parameters: ['timeout', 'current_tip'],
    run: ({ node }, args) => {
      const before = args.text('current_tip', node.tip.id)
      return waitFor(node, args, ({ id }) => id !== before)
    },
  },
  waitforblock: {
    parameters: ['blockhash', 'timeout'],
    run: ({ node }, args) => {
      const wanted = identifier(args, 'blockhash')
      return waitFor(node, args, ({ id }) => id === wanted)
    },
  },
  waitforblockheight: {
    parameters: ['height', 'timeout'],
    run: ({ node }, args) => {
      const wanted = args.integer('height')
      return waitFor(node, args, ({ height }) => height >= wanted)
    },
  },
  // Wallets and indexes are never behind the chain.
  syncwithvalidationinterfacequeue: { parameters: [], run: () => null },
}

async function waitFor(
  node: RegtestNode,
  args: RpcArguments,
  isWanted: (tip: BlockEntry) => boolean,
): Promise<object> {
  const timeoutMs = args.integer('timeout', 0)
  if (timeoutMs < 0 || timeoutMs >= 2 ** 31) throw new RpcError('misc', 'timeout out of range')
  if (isWanted(node.tip)) return tipView(node)
  return await new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer)
      leave()
      resolve(tipView(node))
    }
    const timer = timeoutMs === 0 ? undefined : setTimeout(end, timeoutMs).unref()
    const leave = node.watch(() => isWanted(node.tip) && end())
  })
}
