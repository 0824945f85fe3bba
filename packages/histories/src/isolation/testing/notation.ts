import type { TransactionEvent } from '../event-recorder.ts'

/**
 * Micro-operations in a short notation: `ax1` appends 1 to x, `wx1` writes it, `rx[12]` reads the list
 * [1 2], `rx1` reads the value 1, and `rx` reads nil.
 */
export function operations(text: string): unknown[][] {
  return text.split(' ').map(([f, key, ...rest]) => {
    const isList = rest[0] === '['
    const digits = (isList ? rest.slice(1, -1) : rest).map(Number)
    return [f === 'a' ? 'append' : f, key, isList ? digits : (digits[0] ?? null)]
  })
}

/** The two events of a transaction. It is `ok` unless its text begins with `fail: ` or `info: `. */
function eventsOf(text: string, process: number): [TransactionEvent, TransactionEvent] {
  const [body = '', type = 'ok'] = text.split(': ').reverse()
  const value = operations(body)
  const invoked = value.map(([f, key, result]) => [f, key, f === 'r' ? null : result])
  return [
    { type: 'invoke', process, value: invoked },
    { type: type as TransactionEvent['type'], process, value },
  ]
}

/** Transactions that all overlap in time. */
export function concurrent(...transactions: readonly string[]): TransactionEvent[] {
  const pairs = transactions.map(eventsOf)
  return [...pairs.map(([invocation]) => invocation), ...pairs.map(([, completion]) => completion)]
}

/** Transactions of different processes, one after another. */
export function sequential(...transactions: readonly string[]): TransactionEvent[] {
  return transactions.flatMap(eventsOf)
}

/** Transactions of one process. */
export function session(...transactions: readonly string[]): TransactionEvent[] {
  return transactions.flatMap((text) => eventsOf(text, 0))
}
