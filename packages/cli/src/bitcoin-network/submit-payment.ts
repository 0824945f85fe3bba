import { setTimeout as sleep } from 'node:timers/promises'
import { parseCoins } from '@quorate/bitcoin/network/coin-amount'
import { NetworkClient } from '@quorate/bitcoin/network/network-client'
import { NodeUnavailable, PaymentRefused } from '@quorate/bitcoin/network/network-errors'
import type { Payment } from '@quorate/bitcoin/network/network-status'
import {
  type SubmitOptions,
  type TransactionReceipt,
  TransactionRefusedError,
} from '@quorate/cluster'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import type { LocalNetwork, LocalNode } from '../bitcoin/local-network.ts'
import { printNotice } from '../process/terminal-job.ts'
import { addressOf, nodeByNumberOrName, payerNamed, unknownName } from './node-names.ts'
import { ifAvailable, noAnswer, pollMs, statusesOf } from './node-requests.ts'

export interface PaymentReceipt extends TransactionReceipt {
  readonly txid: string
  readonly confirmations: number
}

/** Bitcoin's convention. No number of confirmations rules out a reorg. */
const finalConfirmations = 6
const minDefaultTimeoutMs = 30_000

/**
 * Makes a payment such as `alice pays bob 5`, and waits as `Client.submit` does.
 * @param nodeWord the node that chooses the coins and gets the payment (default: the payer's)
 * @throws TransactionRefusedError, NodeUnavailable, UsageError or RangeError
 */
export async function submitPayment(
  network: LocalNetwork,
  text: string,
  nodeWord: string | undefined,
  options: SubmitOptions,
): Promise<PaymentReceipt> {
  const { payer, address, satoshis } = parsePayment(network, text)
  const node = nodeWord === undefined ? payer : nodeByNumberOrName(network, nodeWord)
  // An earlier call with this nonce may have paid.
  const unpaid = options.nonce === undefined ? 'nothing was paid' : 'this call has paid nothing'
  const { id, isRepeat } = await new NetworkClient(node.directory, options.timeoutMs)
    .pay(payer.directory, address, satoshis, options.nonce)
    .catch((error: unknown) => {
      if (error instanceof PaymentRefused) throw new TransactionRefusedError(error.message)
      if (!(error instanceof NodeUnavailable)) throw error
      if (error.payment === undefined)
        throw new NodeUnavailable(`${unpaid}, since ${noAnswer(network, [node]).message}`)
      // The node may have stored the payment before it stopped answering.
      printNotice(oneLine(error.message))
      return { id: error.payment, isRepeat: undefined }
    })
  // Each notice is a reason why the payment may take long, or may not last.
  const [status] = await statusesOf([node], options.timeoutMs)
  for (const notice of status?.notices ?? []) printNotice(oneLine(`${node.name}: ${notice.text}`))
  return { ...(await awaitPayment(node, id, options)), ...(isRepeat && { isRepeat }) }
}

function parsePayment(network: LocalNetwork, text: string) {
  const [, from, to, amount] = /^(.{1,99}?) +pays +(.{1,99}?) +([^\s#]+)$/.exec(text.trim()) ?? []
  if (from === undefined || to === undefined || amount === undefined)
    throw new UsageError(
      "a Bitcoin network takes only payments: write 'PAYER pays PAYEE AMOUNT', such as 'alice pays bob 5'",
    )
  const payer = payerNamed(network, from)
  const address = addressOf(network, to)
  if (address === undefined) throw new UsageError(unknownName(network, to))
  return { payer, address, satoshis: parseCoins(amount) }
}

async function awaitPayment(
  node: LocalNode,
  txid: string,
  options: SubmitOptions,
): Promise<PaymentReceipt> {
  const awaitsFinal = options.awaits === 'final'
  const intervalsMs = (awaitsFinal ? 200 : 20) * node.targetSpacingSeconds * 1_000
  const deadline =
    performance.now() + (options.timeoutMs ?? Math.max(minDefaultTimeoutMs, intervalsMs))
  const client = new NetworkClient(node.directory, options.timeoutMs)
  let receipt: PaymentReceipt | undefined
  do {
    const payment = await ifAvailable(client.payment(txid))
    if (payment) {
      const { state, block, undoneBlock, confirmations, reason = 'it was undone' } = payment
      if (state === 'undone' && (await hasLost(client, payment)))
        throw new TransactionRefusedError(reason, undoneBlock)
      if (receipt && !block) options.onUndone?.(receipt.block)
      const isFinal = confirmations >= finalConfirmations
      receipt = block && {
        block,
        isFinal,
        ...(undoneBlock && { undoneBlock }),
        txid,
        confirmations,
      }
      if (receipt && (isFinal || !awaitsFinal)) return receipt
      options.onProgress?.(receipt)
    }
    await sleep(pollMs)
  } while (performance.now() < deadline)
  const state = receipt
    ? `has ${receipt.confirmations} of ${finalConfirmations} confirmations`
    : 'may still be included'
  const advice =
    options.nonce === undefined
      ? `look for it on the page of ${node.name}, since submitting it again would pay twice. With --nonce, a retry is safe`
      : 'run the same command again to keep waiting'
  throw new NodeUnavailable(`timed out, but payment ${txid} ${state}: ${advice}`)
}

/** While the conflicting payment is only pending too, another miner may still choose this one. */
async function hasLost(client: NetworkClient, { conflict }: Payment): Promise<boolean> {
  return !conflict || (await ifAvailable(client.payment(conflict)))?.state === 'confirmed'
}
