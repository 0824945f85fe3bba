// A chain identifies a transaction by its bytes, so a text that is to count twice needs a nonce. The nonce is stored
// after the text, as in `alice pays bob 5 #2`. A chain with a state strips one such ending before it calls its rule.

/** The text of a transaction as its user gave it. */
export interface TextWithNonce {
  readonly text: string
  readonly nonce?: number | undefined
}

const ending = / #(\d+)$/

/** The ending ` #0` means that there is no nonce. A nonce of 0 would make a repeat equal to the first submission. */
export const minNonce = 1

/**
 * The transaction that a chain stores for a text. Every sender calls this function.
 * @param isStripped whether the chain strips an ending. If so, ` #0` is appended to a text that ends like a nonce,
 *   and the chain strips only that.
 * @throws RangeError for an invalid nonce
 */
export function storedTransaction({ text, nonce }: TextWithNonce, isStripped: boolean): string {
  if (nonce === undefined) return isStripped && endsLikeNonce(text) ? `${text} #0` : text
  if (Number.isSafeInteger(nonce) && nonce >= minNonce) return `${text} #${nonce}`
  const given = typeof nonce === 'number' ? nonce : `the ${typeof nonce} ${String(nonce)}`
  throw new RangeError(
    `nonce is ${given}: it must be a whole number from ${minNonce} to ${Number.MAX_SAFE_INTEGER}`,
  )
}

/** The inverse of `storedTransaction`, for a chain with a state. */
export function splitNonce(stored: string): TextWithNonce {
  return { text: withoutNonce(stored), nonce: Number(ending.exec(stored)?.[1]) || undefined }
}

/** The text that the rule `apply` gets for a stored transaction. */
export function withoutNonce(stored: string): string {
  return stored.replace(ending, '')
}

export function endsLikeNonce(text: string): boolean {
  return ending.test(text)
}

/** What follows a transaction's text wherever users read it: ` (nonce 2)`, or nothing. */
export function nonceLabel(nonce: number | undefined): string {
  return nonce === undefined ? '' : ` (nonce ${nonce})`
}
