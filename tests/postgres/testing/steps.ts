/** A case is a list of steps of two sessions. Each step states the outcome that PostgreSQL's documentation promises. */

export type SessionName = 'A' | 'B'

export type Rows = readonly (readonly unknown[])[]

export type Outcome =
  | { readonly kind: 'done'; readonly tag: string; readonly rows: Rows }
  | { readonly kind: 'error'; readonly sqlstate: string }
  | { readonly kind: 'waits' }
  | { readonly kind: 'notified'; readonly payloads: readonly string[] }
  | { readonly kind: 'closed' }
  | { readonly kind: 'stuck' }

type Action =
  | { readonly kind: 'run' | 'runToEnd'; readonly sql: string }
  | { readonly kind: 'stillWaits' | 'resumes' | 'isDisconnected' | 'disconnects' }
  | { readonly kind: 'receives'; readonly count: number }

export type Step = Action & { readonly session: SessionName; readonly expected: Partial<Outcome> }

/** Every case begins with new sessions, and with the rows (1, 10) and (2, 20) in the table `items`. */
export interface Case {
  readonly title: string
  readonly steps: readonly Step[]
}

export const succeeds: Partial<Outcome> = { kind: 'done' }
export const waits: Outcome = { kind: 'waits' }
export const rows = (...all: Rows): Partial<Outcome> => ({ kind: 'done', rows: all })
export const value = (only: unknown) => rows([only])
export const tag = (text: string): Partial<Outcome> => ({ kind: 'done', tag: text })

const error = (sqlstate: string): Outcome => ({ kind: 'error', sqlstate })

// These names are PostgreSQL's condition names.
export const uniqueViolation = error('23505')
export const inFailedSqlTransaction = error('25P02')
export const idleInTransactionSessionTimeout = error('25P03')
export const serializationFailure = error('40001')
export const deadlockDetected = error('40P01')
export const lockNotAvailable = error('55P03')
export const queryCanceled = error('57014')
export const adminShutdown = error('57P01')

function stepsOf(session: SessionName) {
  return {
    /** Sends a statement. The step ends when the statement ends, or when the server says that the statement waits. */
    run: (sql: string, expected = succeeds): Step => ({ kind: 'run', session, sql, expected }),
    /** Sends a statement that a timer will end. Nobody asks whether it waits, since the timer could fire first. */
    runToEnd: (sql: string, expected = succeeds): Step => ({
      kind: 'runToEnd',
      session,
      sql,
      expected,
    }),
    /** Asks again whether the last statement waits. */
    stillWaits: (): Step => ({ kind: 'stillWaits', session, expected: waits }),
    /** Awaits the end of the statement that had to wait. */
    resumes: (expected = succeeds): Step => ({ kind: 'resumes', session, expected }),
    /** Awaits this many notifications without sending anything, and takes all that have arrived. */
    receives: (...payloads: readonly string[]): Step => ({
      kind: 'receives',
      session,
      count: payloads.length,
      expected: { kind: 'notified', payloads },
    }),
    /** Awaits the error with which the server ends an idle session. */
    isDisconnected: (expected: Outcome): Step => ({ kind: 'isDisconnected', session, expected }),
    disconnects: (): Step => ({ kind: 'disconnects', session, expected: { kind: 'closed' } }),
  }
}

export const a = stepsOf('A')
export const b = stepsOf('B')

export const read = (id: number) => `SELECT amount FROM items WHERE id = ${id}`
export const add = (id: number, amount: number) =>
  `UPDATE items SET amount = amount + ${amount} WHERE id = ${id}`
export const readAll = 'SELECT id, amount FROM items ORDER BY id'
