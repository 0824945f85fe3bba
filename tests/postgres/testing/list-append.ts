/** Elle's list-append workload, with one round trip for each statement, so that transactions overlap. */
import pg from 'pg'
import { DefiniteFailure } from 'quorate/system'

export type MicroOperation =
  | readonly ['r', key: number, list: readonly number[] | null]
  | readonly ['append', key: number, element: number]

const readSql = 'SELECT elements FROM lists WHERE key = $1'
const appendSql = `
  INSERT INTO lists VALUES ($1, ARRAY[$2::int])
  ON CONFLICT (key) DO UPDATE SET elements = lists.elements || excluded.elements`

async function perform(session: pg.PoolClient, operation: MicroOperation): Promise<MicroOperation> {
  const [kind, key, element] = operation
  if (kind === 'r') return ['r', key, (await session.query(readSql, [key])).rows[0]?.elements ?? []]
  await session.query(appendSql, [key, element])
  return operation
}

/** Returns the micro-operations, with the results of the reads. */
export async function transact(
  pool: pg.Pool,
  level: string,
  operations: readonly MicroOperation[],
): Promise<MicroOperation[]> {
  let session: pg.PoolClient | undefined
  let mayHaveCommitted = false
  try {
    session = await pool.connect()
    await session.query(`BEGIN ISOLATION LEVEL ${level}`)
    const completed: MicroOperation[] = []
    for (const operation of operations) completed.push(await perform(session, operation))
    mayHaveCommitted = true
    await session.query('COMMIT')
    session.release()
    return completed
  } catch (error) {
    // Class 40 means that the server has rolled the transaction back. After any other error, the connection may be broken.
    const wasRolledBack = error instanceof pg.DatabaseError && error.code?.startsWith('40')
    const isUsable = wasRolledBack && (await session?.query('ROLLBACK').catch(() => undefined))
    session?.release(!isUsable)
    throw wasRolledBack || !mayHaveCommitted ? new DefiniteFailure(String(error)) : error
  }
}
