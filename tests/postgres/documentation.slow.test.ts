import { readFileSync } from 'node:fs'
import { postgresFound, startPostgres, unlessPostgres } from '@quorate/jobs/testing/postgres-server'
import pg from 'pg'
import { beforeAll, describe, expect, test } from 'vitest'
import { cases } from './testing/cases.ts'
import { runSystem } from './testing/run.ts'
import { runCase, type StepResult } from './testing/sessions.ts'

type ResultsByTitle = Map<string, readonly StepResult[]>

async function resultsOfPlainServer(): Promise<ResultsByTitle> {
  const server = await startPostgres()
  const { PGHOST: host, PGPORT: port, PGUSER: user } = server.environment
  const config = { host, port: Number(port), user, database: 'postgres' }
  const observer = new pg.Client(config)
  try {
    await observer.connect()
    await observer.query(
      readFileSync(new URL('testing/documentation.sql', import.meta.url), 'utf8'),
    )
    const results: ResultsByTitle = new Map()
    for (const each of cases) results.set(each.title, await runCase(each, config, observer))
    return results
  } finally {
    await observer.end()
    await server.stop()
  }
}

async function resultsOfRun(): Promise<ResultsByTitle> {
  const { history } = await runSystem('documentation', {}, '--for', '1s', '--latency', '1')
  const replies = history
    .filter(({ type, f }) => type === 'ok' && f === 'runCase')
    .map(({ value }) => value as { title: string; results: StepResult[] })
  // A case that threw would be sent again, and its second attempt could hide the failure.
  expect(history.filter(({ type }) => type === 'fail' || type === 'info')).toEqual([])
  return new Map(replies.map(({ title, results }) => [title, results]))
}

describe.skipIf(!postgresFound)(`the cases of PostgreSQL's documentation${unlessPostgres}`, () => {
  let plain: ResultsByTitle
  beforeAll(async () => {
    plain = await resultsOfPlainServer()
  })

  describe('a plain server gives the documented results', () => {
    for (const { title, steps } of cases)
      test(title, () => {
        expect(plain.get(title)).toMatchObject(steps.map(({ expected }) => ({ outcome: expected })))
      })
  })

  describe('the ready role gives the results of the plain server', () => {
    let inRun: ResultsByTitle
    beforeAll(async () => {
      inRun = await resultsOfRun()
    })

    for (const { title } of cases)
      test(title, () => expect(inRun.get(title)).toEqual(plain.get(title)))
  })
})
