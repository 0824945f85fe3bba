import type { RpcMethods } from '../rpc/json-rpc.ts'
import type { RpcArguments } from '../rpc/rpc-arguments.ts'
import { RpcError } from '../rpc-error.ts'
import type { ElectrumSession } from './electrum-session.ts'

const parameters = ['scripthash']

/** The `blockchain.scripthash` methods. */
export const scriptMethods: RpcMethods<ElectrumSession> = {
  'blockchain.scripthash.get_balance': {
    parameters,
    run: ({ scripts }, args) => scripts.balance(scriptHash(args)),
  },
  'blockchain.scripthash.get_history': {
    parameters,
    run: ({ scripts }, args) => scripts.history(scriptHash(args)),
  },
  'blockchain.scripthash.get_mempool': {
    parameters,
    run: ({ scripts }, args) => scripts.unconfirmed(scriptHash(args)),
  },
  'blockchain.scripthash.listunspent': {
    parameters,
    run: ({ node }, args) =>
      node.unspent(scriptHash(args)).map(({ id, index, height, coin }) => ({
        tx_hash: id,
        tx_pos: index,
        height,
        value: coin.value,
      })),
  },
  'blockchain.scripthash.subscribe': {
    parameters,
    run: (session, args) => session.subscribeToScript(scriptHash(args)),
  },
  'blockchain.scripthash.unsubscribe': {
    parameters,
    run: (session, args) => session.unsubscribeFromScript(scriptHash(args)),
  },
}

function scriptHash(args: RpcArguments): string {
  const text = args.text('scripthash').toLowerCase()
  if (/^[0-9a-f]{64}$/.test(text)) return text
  throw new RpcError('invalidParameter', 'a script hash has 64 hexadecimal digits')
}
