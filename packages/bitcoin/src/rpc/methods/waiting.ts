import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { RpcError } from '../../rpc-error.ts'
import { identifier } from '../argument-decoding.ts'
import { tipView } from '../block-view.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'

/** Methods that wait for a block. Timeouts are in milliseconds, and 0 means none. */
export const waitingMethods: Methods = {
  waitfornewblock: {
    parameters: ['timeout?: number', 'current_tip?: string'],
    run: ({ node }, args) => {
      const before = args.has('current_tip') ? identifier(args, 'current_tip') : node.tip.id
      return waitFor(node, args, ({ id }) => id !== before)
    },
  },
  waitforblock: {
    parameters: ['blockhash: string', 'timeout?: number'],
    run: ({ node }, args) => {
      const wanted = identifier(args, 'blockhash')
      return waitFor(node, args, ({ id }) => id === wanted)
    },
  },
  waitforblockheight: {
    parameters: ['height: number', 'timeout?: number'],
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
  if (timeoutMs < 0) throw new RpcError('misc', 'Negative timeout')
  if (timeoutMs >= 2 ** 31) throw new RpcError('misc', 'JSON integer out of range')
  await waitForTip(node, timeoutMs, isWanted)
  return tipView(node)
}

/** Resolves when the tip is the wanted one, or when the time is up. A timeout of 0 means none. */
export async function waitForTip(
  node: RegtestNode,
  timeoutMs: number,
  isWanted: (tip: BlockEntry) => boolean,
): Promise<void> {
  if (isWanted(node.tip)) return
  await new Promise<void>((resolve) => {
    const end = () => {
      clearTimeout(timer)
      leave()
      resolve()
    }
    const timer = timeoutMs === 0 ? undefined : setTimeout(end, timeoutMs).unref()
    const leave = node.watch(() => isWanted(node.tip) && end())
  })
}
