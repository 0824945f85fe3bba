import {
  type SubmitOptions,
  type TransactionReceipt,
  TransactionRefusedError,
} from '@quorate/cluster'
import { wholeNumberIn } from '@quorate/jobs/settings'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { oneLine, UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import type { Awaited } from '@quorate/protocol-api'
import { minNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { type Command, Option } from 'commander'
import { networkOf, withNetworkErrors } from '../bitcoin-network/chosen-network.ts'
import type { PaymentReceipt } from '../bitcoin-network/submit-payment.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, withProgress } from '../process/terminal-job.ts'
import {
  addConnectionFlags,
  type ConnectionFlags,
  nodeOption,
  print,
  withClient,
} from '../service/connection.ts'
import { standardInput } from '../service/standard-input.ts'

interface SubmitFlags extends ConnectionFlags {
  readonly await?: Awaited
  readonly nonce?: number
}

type Block = TransactionReceipt['block']
type Receipt = TransactionReceipt | PaymentReceipt
type Send = (options: SubmitOptions) => Promise<Receipt>

const usage = 'quorate submit TRANSACTION'
const progressIntervalMs = 250

export function addSubmit(program: Command): void {
  const command = program
    .command('submit')
    .argument('[transaction]', 'any text or bytes (default: standard input)')
    .addOption(
      new Option(
        '--await <state>',
        'wait until a block has the transaction, or until that block is final (default: included)',
      ).choices(['included', 'final']),
    )
    .option('--nonce <n>', 'a whole number from 1, to make the same text count again', (text) =>
      withUsageErrors(() => wholeNumberIn(text, '--nonce', minNonce, Number.MAX_SAFE_INTEGER)),
    )
    .addOption(nodeOption())
    .addHelpText(
      'after',
      `
On most chains, a transaction that you submit again is not included a second
time. The command then prints the block that already has it, so a retry is
safe. To make the same payment again, give --nonce a number that you have not
used with that text. The rule apply gets the whole text, and not the nonce.

On the network of quorate up bitcoin, the transaction is 'PAYER pays PAYEE
AMOUNT'. The payer is a node in the data folder, whose key signs. The payee is
such a node or any address. The payment goes to the payer's node, unless you
give --node. It counts as final after 6 confirmations. Without --nonce, every
call makes a new payment. With --nonce, a retry at the same node is safe.`,
    )
    .action(act)
  const examples = [
    "quorate submit 'alice pays bob 5'",
    "quorate submit 'alice pays bob 5' --nonce 2",
    "quorate submit 'alice pays bob 5' --await final --json",
    'quorate submit --data chain < transaction.bin',
  ]
  addConnectionFlags(command, examples, {
    timeout:
      'how long to wait (default: 20 block intervals, or 200 with --await final, and never less than 30s)',
    maxTimeoutMinutes: 10_000,
    exitCodes: `Exit codes: 0 success, 1 the chain's rules or a Bitcoin node refuse the
transaction, 2 invalid usage or a transaction that is too large, 3 a timeout or
the chain is unavailable. With exit code 3, the error message says whether the
transaction may still be included.`,
  })
}

async function act(given: string | undefined, flags: SubmitFlags, command: Command): Promise<void> {
  const transaction = given ?? (await standardInput('transaction', usage))
  if (transaction.length === 0) throw new UsageError(`the transaction is empty: ${usage}`)
  const text = Buffer.from(transaction).toString()
  const network = networkOf(command)
  if (!network)
    return await withClient(flags, (client) =>
      printOutcome((options) => client.submit(transaction, options), flags),
    )
  const { submitPayment } = await import('../bitcoin-network/submit-payment.ts')
  await withNetworkErrors(() =>
    printOutcome((options) => submitPayment(network, text, flags.node, options), flags),
  )
}

/** Returns false if the chain refuses the transaction. */
async function printOutcome(send: Send, flags: SubmitFlags): Promise<boolean> {
  try {
    const receipt = await submit(send, flags)
    print(flags, receipt, textOf(receipt))
    return true
  } catch (error) {
    if (!(error instanceof TransactionRefusedError)) throw error
    const { reason, undoneBlock } = error
    print(flags, { refused: reason, undoneBlock }, refusalText(error))
    return false
  }
}

function submit(send: Send, flags: SubmitFlags): Promise<Receipt> {
  const { nonce, await: awaits, timeout: timeoutMs } = flags
  return withProgress(async (terminalJob) => {
    const job = withLoggedProgress(terminalJob, printNotice)
    let line = 'waiting for a node to answer'
    const onProgress = (receipt: TransactionReceipt | undefined) => {
      line = receipt
        ? `included at height ${formatInteger(receipt.block.height)}; waiting until the block is final`
        : 'waiting for a block with the transaction'
    }
    const onUndone = (block: Block) =>
      printNotice(`${undoneText(block)} The transaction waits for another block.`)
    // A timer also shows progress while no node answers.
    const timer = setInterval(() => job.progress(() => line), progressIntervalMs)
    try {
      return await send({ nonce, awaits, timeoutMs, onProgress, onUndone })
    } finally {
      clearInterval(timer)
    }
  })
}

function textOf(receipt: Receipt): string {
  const { block, isFinal, undoneBlock, isRepeat } = receipt
  const repeat =
    'This transaction was submitted before, and counts only once. To make it count again, give --nonce a number that you have not used with this text.'
  return [
    ...(isRepeat ? [repeat] : []),
    ...(undoneBlock ? [undoneText(undoneBlock)] : []),
    `Included ${undoneBlock ? 'again ' : ''}at height ${formatInteger(block.height)}, in block ${oneLine(block.id)}.`,
    'txid' in receipt
      ? `Payment ${receipt.txid} has ${pluralize(receipt.confirmations, 'confirmation')}. A branch with more work can still undo it.`
      : `The block is ${isFinal ? 'final' : 'not final, so a reorg may still undo it'}.`,
  ].join('\n')
}

function refusalText({ reason, undoneBlock }: TransactionRefusedError): string {
  return `${undoneBlock ? `${undoneText(undoneBlock)}\nNow refused` : 'Refused'}: ${oneLine(reason)}`
}

function undoneText({ height }: Block): string {
  return `Undone: a reorg removed the block at height ${formatInteger(height)} that had this transaction.`
}
