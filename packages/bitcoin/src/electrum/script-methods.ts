import type { RpcMethods } from '../rpc/json-rpc.ts'
import type { RpcArguments } from '../rpc/rpc-arguments.ts'
import { RpcError } from '../rpc-error.ts'
import type { ElectrumSession } from './electrum-session.ts'

const parameters = ['scripthash']

/** What became of the coins of one script. */
export const scriptMethods: RpcMethods<ElectrumSession> = {
  'blockchain.scripthash.get_balance': {
    parameters,
    run: ({ ledger }, given) => ledger.balance(scriptHash(given)),
  },
  'blockchain.scripthash.get_history': {
    parameters,
    run: ({ ledger }, given) => ledger.history(scriptHash(given)),
  },
  'blockchain.scripthash.get_mempool': {
    parameters,
    run: ({ ledger }, given) => ledger.waiting(scriptHash(given)),
  },
  'blockchain.scripthash.listunspent': {
    parameters,
    run: ({ node }, given) =>
      node.unspent(scriptHash(given)).map(({ id, index, height, coin }) => ({
        tx_hash: id,
        tx_pos: index,
        height,
        value: coin.value,
      })),
  },
  'blockchain.scripthash.subscribe': {
    parameters,
    run: (session, given) => session.followScript(scriptHash(given)),
  },
  'blockchain.scripthash.unsubscribe': {
    parameters,
    run: (session, given) => session.leaveScript(scriptHash(given)),
  },
}

function scriptHash(given: RpcArguments): string {
  const text = given.text('scripthash').toLowerCase()
  if (/^[0-9a-f]{64}$/.test(text)) return text
  throw new RpcError('invalidParameter', 'a script hash has 64 hexadecimal digits')
}
