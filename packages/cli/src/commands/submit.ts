import {
  type Client,
  type TransactionReceipt,
  TransactionRefusedError,
  type Value,
} from '@quorate/cluster'
import { formatInteger } from '@quorate/core/experiments'
import type { Awaited } from '@quorate/core/model'
import { oneLine, UsageError } from '@quorate/engines/usage-error'
import { type Command, Option } from 'commander'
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
}

type Block = TransactionReceipt['block']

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
    .addOption(nodeOption())
    .addHelpText(
      'after',
      `
A chain identifies a transaction by its bytes. If you submit the same bytes
again, they are not included a second time. The command then prints the block
that already has them. On a chain with a state, add a nonce to make the same
payment again: 'alice pays bob 5 #2'.`,
    )
    .action(async (given: string | undefined, flags: SubmitFlags) => {
      const transaction = given ?? (await standardInput('transaction', usage))
      if (transaction.length === 0) throw new UsageError(`the transaction is empty: ${usage}`)
      await withClient(flags, async (client) => {
        try {
          const receipt = await submit(client, transaction, flags)
          print(flags, receipt, textOf(receipt))
          return true
        } catch (error) {
          if (!(error instanceof TransactionRefusedError)) throw error
          const { reason, undoneBlock } = error
          print(flags, { refused: reason, undoneBlock }, refusalText(error))
          return false
        }
      })
    })
  const examples = [
    "quorate submit 'alice pays bob 5'",
    "quorate submit 'alice pays bob 5' --await final --json",
    'quorate submit --data chain < transaction.bin',
  ]
  addConnectionFlags(command, examples, {
    timeout:
      'how long to wait (default: 20 block intervals, or 200 with --await final, and never less than 30s)',
    maxTimeoutMinutes: 10_000,
    exitCodes: `Exit codes: 0 success, 1 the chain's rules refuse the transaction, 2 invalid
usage or a transaction that is too large, 3 a timeout or the chain is
unavailable. With exit code 3, the error message says whether the transaction
may still be included.`,
  })
}

function submit(
  client: Client,
  transaction: Value,
  { await: awaits, timeout: timeoutMs }: SubmitFlags,
): Promise<TransactionReceipt> {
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
      return await client.submit(transaction, { awaits, timeoutMs, onProgress, onUndone })
    } finally {
      clearInterval(timer)
    }
  })
}

function textOf({ block, isFinal, undoneBlock, isRepeat }: TransactionReceipt): string {
  const repeat =
    "This transaction was submitted before, and counts only once. To make another one like it, end it with a new nonce, such as ' #2'."
  return [
    ...(isRepeat ? [repeat] : []),
    ...(undoneBlock ? [undoneText(undoneBlock)] : []),
    `Included ${undoneBlock ? 'again ' : ''}at height ${formatInteger(block.height)}, in block ${oneLine(block.id)}.`,
    `The block is ${isFinal ? 'final' : 'not final, so a reorg may still undo it'}.`,
  ].join('\n')
}

function refusalText({ reason, undoneBlock }: TransactionRefusedError): string {
  return `${undoneBlock ? `${undoneText(undoneBlock)}\nNow refused` : 'Refused'}: ${oneLine(reason)}`
}

function undoneText({ height }: Block): string {
  return `Undone: a reorg removed the block at height ${formatInteger(height)} that had this transaction.`
}
