import { timeSpan } from '@quorate/primitives/quantity'
import { type Awaited, microsPerMillisecond } from '@quorate/protocol-api'
import { endsLikeNonce, storedTransaction } from '@quorate/protocol-api/contract/transaction-nonce'
import { methods } from '../wire/etcd-api.ts'
import { CallError, codes } from '../wire/method.ts'
import { submitMethod, submitRequest, submitResponse } from '../wire/submit-messages.ts'
import type { Call, Channel } from './channel.ts'
import { BadRequestError, RefusedError, UnknownOutcomeError } from './client-errors.ts'
import { statusOf } from './endpoint.ts'
import { stored, type Value, wholeNumber } from './entries.ts'

/** The result of `submit`. It says which block of the chain includes the transaction. */
export interface TransactionReceipt {
  readonly block: { readonly id: string; readonly height: number }
  /** Whether the block is final. Until the block is final, a reorg may undo it. */
  readonly isFinal: boolean
  /** Another block that had the transaction, until a reorg undid it. Only a chain with a state reports this. */
  readonly undoneBlock?: { readonly id: string; readonly height: number }
  /**
   * Present if the node already had the transaction, so that this call has added nothing to the chain. Only a chain
   * with a state reports this.
   */
  readonly isRepeat?: true
}

/** The rules of a chain refuse a transaction in the node's current state. They may accept it in a later state. */
export class TransactionRefusedError extends BadRequestError {
  override readonly name = 'TransactionRefusedError'
  /** What the rule `apply` returned. */
  readonly reason: string
  /** A block that had the transaction, until a reorg undid it. */
  readonly undoneBlock: TransactionReceipt['block'] | undefined

  constructor(reason: string, undoneBlock?: TransactionReceipt['block']) {
    const undone = undoneBlock ? `was undone at height ${undoneBlock.height} by a reorg, and ` : ''
    super(`the transaction ${undone}is refused: ${reason}`)
    this.reason = reason
    this.undoneBlock = undoneBlock
  }
}

/** The options of `submit`. */
export interface SubmitOptions {
  /**
   * A whole number from 1, which tells the transaction apart from others with the same text. A text counts once for each
   * nonce, and once without a nonce. The rule `apply` does not get the nonce.
   */
  readonly nonce?: number | undefined
  /** Whether to wait until the transaction is `included` in a block (default), or until that block is `final`. */
  readonly awaits?: Awaited | undefined
  /**
   * How long to wait. The default is 20 block intervals, or 200 block intervals if `awaits` is `final`. The default is
   * never less than 30 s.
   */
  readonly timeoutMs?: number | undefined
  /**
   * Called about once per second. If a block already includes the transaction, the function gets a `TransactionReceipt`
   * that names the block. Otherwise it gets undefined.
   */
  readonly onProgress?: ((receipt: TransactionReceipt | undefined) => void) | undefined
  /** Called if a reorg has undone a block with the transaction, and the transaction waits for another block. */
  readonly onUndone?: ((block: TransactionReceipt['block']) => void) | undefined
}

/** A mined block almost never takes 20 intervals. Gasper needs up to three epochs of 32 slots to finalise a block. */
const defaultTimeoutIntervals = { included: 20, final: 200 } as const
const minDefaultTimeoutMs = 30_000

/** @throws RefusedError, UnknownOutcomeError, BadRequestError or RangeError */
export async function submitTransaction(
  channel: Channel,
  transaction: Value,
  { nonce, awaits = 'included', timeoutMs: givenMs, onProgress, onUndone }: SubmitOptions,
): Promise<TransactionReceipt> {
  if (awaits !== 'included' && awaits !== 'final')
    throw new BadRequestError("awaits must be 'included' or 'final'")
  const startMs = performance.now()
  const elapsedMs = () => performance.now() - startMs
  // Until a node has reported the chain's interval, the client's own timeout applies.
  let timeoutMs = givenMs === undefined ? undefined : wholeNumber('timeoutMs', givenMs, 1)
  // A nonce is ASCII, so it is the same in a byte string as in a text.
  const text = stored(transaction)
  const needsState = nonce === undefined && endsLikeNonce(text)
  const bytes = storedTransaction(
    { text, nonce },
    needsState && (await hasState(channel, timeoutMs)),
  )
  // After an attempt with an unknown outcome, a node may know the transaction from this very call.
  let mayBeOwn = false
  const call: Call = {
    method: submitMethod,
    request: submitRequest.encode({
      transaction: bytes,
      awaitsFinal: awaits === 'final',
      readsRefusal: true,
    }),
    effect: 'idempotent',
    isLocal: true,
    onUnknownAttempt() {
      mayBeOwn = true
    },
    what: 'submit',
  }
  let receipt: TransactionReceipt | undefined
  let isRepeat = false
  let reportedId: string | undefined
  for (let isAccepted = false; ; isAccepted = true) {
    const response = await channel
      .call({ ...call, timeoutMs: timeoutMs && timeoutMs - elapsedMs() })
      .catch((error: unknown) => {
        if (isTooLarge(error) && bytes !== text)
          throw new BadRequestError(
            `${error.message} (the nonce '${bytes.slice(text.length)}' adds ${bytes.length - text.length} bytes)`,
            { cause: error.cause },
          )
        const isUnknown =
          error instanceof UnknownOutcomeError || (isAccepted && error instanceof RefusedError)
        throw isUnknown ? unfinishedError(error, elapsedMs(), receipt) : error
      })
    const { block, isFinal, intervalMs, refusal, undoneBlock, wasKnown } =
      submitResponse.decode(response)
    // A node that had the block would name it as undone. So this is another node, and its branch may lose.
    if (refusal && receipt && !undoneBlock) throw disputedError(receipt, refusal)
    if (refusal) throw new TransactionRefusedError(refusal, undoneBlock)
    if (!isAccepted) isRepeat = wasKnown && !mayBeOwn
    receipt = block && {
      block,
      isFinal,
      ...(undoneBlock && { undoneBlock }),
      ...(isRepeat && { isRepeat }),
    }
    if (receipt && (isFinal || awaits === 'included')) return receipt
    timeoutMs ??= Math.max(minDefaultTimeoutMs, defaultTimeoutIntervals[awaits] * intervalMs)
    if (undoneBlock && !block && undoneBlock.id !== reportedId) {
      reportedId = undoneBlock.id
      onUndone?.(undoneBlock)
    }
    onProgress?.(receipt)
  }
}

/** Only a chain with a state strips a nonce. A wrong guess would change the user's text, so the client asks a node. */
async function hasState(channel: Channel, timeoutMs: number | undefined): Promise<boolean> {
  const response = await channel.call({
    method: methods.status,
    request: new Uint8Array(),
    effect: 'read',
    isLocal: true,
    timeoutMs,
    what: 'submit',
  })
  return statusOf(response).chain?.finalStateHash !== undefined
}

/** A node of a chain gives this code only to a transaction that no block can hold. */
function isTooLarge(error: unknown): error is BadRequestError {
  const cause = error instanceof BadRequestError && error.cause
  return cause instanceof CallError && cause.code === codes.invalidArgument
}

function unfinishedError(
  { cause }: Error,
  elapsedMs: number,
  receipt: TransactionReceipt | undefined,
): UnknownOutcomeError {
  const after = `after ${timeSpan(Math.round(elapsedMs / 100) * 100 * microsPerMillisecond)}`
  // The timeout ends the last poll, which is not the fault of its node.
  const isTimeout = cause instanceof CallError && cause.code === codes.deadlineExceeded
  const reason = cause instanceof Error && !isTimeout ? ` (${cause.message})` : ''
  const state = receipt
    ? `the transaction is included at height ${receipt.block.height}, and its block is not final ${after}${reason}, but may still become final`
    : `no block is known to have the transaction ${after}${reason}, but it may still be included`
  return new UnknownOutcomeError(`${state}: submit the same transaction again to keep waiting`, {
    cause,
  })
}

function disputedError({ block }: TransactionReceipt, refusal: string): UnknownOutcomeError {
  return new UnknownOutcomeError(
    `one node has included the transaction at height ${block.height}, but another node refuses it (${refusal}): it may still become final, so submit the same transaction again later`,
  )
}
