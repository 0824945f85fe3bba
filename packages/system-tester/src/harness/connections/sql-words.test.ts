import fc from 'fast-check'
import { expect, test } from 'vitest'
import { statementNameOf } from './sql-words.ts'

test.each([
  ['update "stock" set "left" = $1', 'UPDATE stock', 'write'],
  [
    'INSERT INTO public.orders (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET id = 2',
    'INSERT orders',
    'write',
  ],
  ['/* app */ DELETE FROM ONLY jobs_17', 'DELETE *', 'write'],
  [
    'WITH next AS (SELECT id FROM jobs FOR UPDATE SKIP LOCKED) UPDATE jobs SET done = true',
    'UPDATE jobs',
    'write',
  ],
  ['WITH gone AS (DELETE FROM jobs RETURNING *) SELECT * FROM gone', 'DELETE jobs', 'write'],
  [
    'SELECT count(*) FROM jobs WHERE id IN (1) FOR NO KEY UPDATE NOWAIT',
    'SELECT jobs FOR NO KEY UPDATE NOWAIT',
    'read',
  ],
  [
    "SELECT 'a; (DELETE FROM jobs)', $x$; DROP TABLE jobs$x$ -- ; DELETE FROM jobs",
    'SELECT',
    'read',
  ],
  ['SELECT pg_advisory_lock(1)', 'SELECT pg_advisory_lock', 'write'],
  ['BEGIN; SET LOCAL lock_timeout = 1; UPDATE jobs SET n = 1; COMMIT', 'UPDATE jobs', 'write'],
  [
    'create unique index concurrently if not exists by_id on jobs (id)',
    'CREATE INDEX by_id',
    'write',
  ],
  ['CALL archive()', 'CALL', 'write'],
  ['begin isolation level serializable', 'BEGIN', 'setting'],
  ['commit;', 'COMMIT', 'commit'],
  ['ROLLBACK', 'ROLLBACK', 'rollback'],
  ['ROLLBACK TO SAVEPOINT one', 'ROLLBACK', 'rollback'],
  [' ;', 'empty query', 'setting'],
])('%s is named %s', (sql, label, effect) => {
  expect(statementNameOf(sql)).toEqual({ label, effect })
})

test('any text gets a name on one line', () => {
  const word = fc.constantFrom(
    ...`SELECT UPDATE CREATE FROM x constructor ( ) ; ' " $$ /* -- \n`.split(' '),
  )
  const property = fc.property(fc.array(word), (words) => {
    expect(statementNameOf(words.join(' ')).label).toMatch(/^[\w *$]+$/)
  })
  fc.assert(property, { seed: 1 })
})
