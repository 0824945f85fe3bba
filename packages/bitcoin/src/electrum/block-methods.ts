import { encodeHeader, merkleBranch, merkleRoot } from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { RpcMethods } from '../rpc/json-rpc.ts'
import { RpcError } from '../rpc-error.ts'
import type { ElectrumSession } from './electrum-session.ts'

/** One retarget period, which is how clients fetch headers. */
const maxHeaders = 2_016

/** The headers of the active chain. */
export const blockMethods: RpcMethods<ElectrumSession> = {
  'blockchain.block.header': {
    parameters: ['height', 'cp_height'],
    run: ({ node }, args) => {
      const block = blockAt(node, args.integer('height'))
      const checkpoint = args.integer('cp_height', 0)
      const header = toHex(encodeHeader(block.header))
      return checkpoint === 0 ? header : { header, ...proof(node, block.height, checkpoint) }
    },
  },
  'blockchain.block.headers': {
    parameters: ['start_height', 'count', 'cp_height'],
    run: ({ node }, args) => {
      const start = args.integer('start_height')
      const asked = args.integer('count')
      if (start < 0 || asked < 0) throw new RpcError('invalidParameter', 'negative height or count')
      const headers: string[] = []
      for (let height = start; headers.length < Math.min(asked, maxHeaders); height += 1) {
        const block = node.blockAt(height)
        if (block === undefined) break
        headers.push(toHex(encodeHeader(block.header)))
      }
      const checkpoint = args.integer('cp_height', 0)
      const isProved = checkpoint > 0 && headers.length > 0
      return {
        count: headers.length,
        hex: headers.join(''),
        max: maxHeaders,
        ...(isProved && proof(node, start + headers.length - 1, checkpoint)),
      }
    },
  },
  'blockchain.headers.subscribe': {
    // Protocol 1.2 clients pass `raw` to request the header as bytes, which is now the only format.
    parameters: ['raw'],
    run: (session) => session.subscribeToTip(),
  },
}

export function blockAt(node: RegtestNode, height: number): BlockEntry {
  const block = node.blockAt(height)
  if (block === undefined) throw new RpcError('invalidParameter', `there is no block ${height}`)
  return block
}

/** A merkle proof that a header is among the headers up to a checkpoint. */
function proof(node: RegtestNode, height: number, checkpoint: number): object {
  if (height > checkpoint) {
    throw new RpcError('invalidParameter', `block ${height} is above the checkpoint ${checkpoint}`)
  }
  const end = blockAt(node, checkpoint)
  const ids = Array.from({ length: end.height + 1 }, (_, each) => blockAt(node, each).id)
  return { branch: merkleBranch(ids, height), root: merkleRoot(ids).root }
}
