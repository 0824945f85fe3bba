import type { Transaction, TransactionOutput } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { scriptHashOf } from '../../node/script-hash.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount } from '../amount.ts'
import { blockFromArgument, bodyOf } from '../argument-decoding.ts'
import { describedScriptsFrom } from '../descriptor-arguments.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { scriptView } from '../script-view.ts'

/** What the scripts of descriptors have received and spent, in given blocks and the mempool. */
export const descriptorActivityMethods: Methods = {
  getdescriptoractivity: {
    parameters: ['blockhashes: array', 'scanobjects: array', 'include_mempool?: bool'],
    run: ({ node }, args) => {
      const blocks = new Set(
        args
          .list('blockhashes')
          .map((blockhash) => blockFromArgument(node, RpcArguments.of({ blockhash }))),
      )
      if ([...blocks].some((block) => !node.machine.isActive(block)))
        throw new RpcError('invalidParameter', 'Block is not in main chain')
      const scripts = describedScriptsFrom(args.list('scanobjects'))
      const isWatched = ({ lockingScript }: TransactionOutput) =>
        scripts.has(scriptHashOf(lockingScript))
      const confirmed = [...blocks]
        .sort((one, other) => one.height - other.height)
        .flatMap((block) =>
          bodyOf(node, block).transactions.flatMap((one) =>
            activityOf(node, one, isWatched, block),
          ),
        )
      const waiting = args.flag('include_mempool', true) ? [...node.machine.pool.values()] : []
      return {
        activity: confirmed.concat(
          waiting.flatMap(({ transaction }) => activityOf(node, transaction, isWatched)),
        ),
      }
    },
  },
}

function activityOf(
  node: RegtestNode,
  { id, inputs, spends, outputs }: Transaction,
  isWatched: (output: TransactionOutput) => boolean,
  block?: BlockEntry,
): object[] {
  const event = (type: string, { value }: TransactionOutput) => ({
    type,
    amount: new Amount(value),
    blockhash: block?.id,
    height: block?.height,
  })
  const spent = spends.flatMap((outpoint, i) => {
    const coin = node.output(outpoint)
    if (coin === undefined || !isWatched(coin)) return []
    return {
      ...event('spend', coin),
      spend_txid: id,
      spend_vin: i,
      prevout_txid: inputs[i]?.previousId,
      prevout_vout: inputs[i]?.previousIndex,
      prevout_spk: scriptView(coin.lockingScript),
    }
  })
  const received = outputs.flatMap((output, vout) =>
    isWatched(output)
      ? {
          ...event('receive', output),
          txid: id,
          vout,
          output_spk: scriptView(output.lockingScript),
        }
      : [],
  )
  return [...spent, ...received]
}
