/** Runs a case with `pg`. The same code runs against a plain server and inside `quorate test`. */
import pg from 'pg'
import type { Case, Outcome, SessionName, Step } from './steps.ts'

export interface StepResult {
  readonly step: string
  readonly outcome: Outcome
}

/** This limit only guards against a hang, so that the results show which step never ended. */
const maxStepMs = 60_000

const isWaitingSql = `
  SELECT cardinality(pg_blocking_pids(pid) || pg_safe_snapshot_blocking_pids(pid)) > 0 OR wait_event = 'PgSleep' AS waits
  FROM pg_stat_activity WHERE pid = $1`

function outcomeOf(error: unknown): Outcome {
  return {
    kind: 'error',
    sqlstate: error instanceof pg.DatabaseError ? `${error.code}` : `none: ${String(error)}`,
  }
}

/** Asks until there is an answer. */
async function poll(
  ask: () => Outcome | undefined | Promise<Outcome | undefined>,
): Promise<Outcome> {
  const deadline = performance.now() + maxStepMs
  for (let delayMs = 1; performance.now() < deadline; delayMs = Math.min(2 * delayMs, 50)) {
    const outcome = await ask()
    if (outcome) return outcome
    await new Promise((resolve) => setTimeout(resolve, delayMs))
  }
  return { kind: 'stuck' }
}

class Session {
  readonly client: pg.Client
  pid = 0
  /** The outcome of the last statement, once that statement has ended. */
  outcome: Outcome | undefined
  /** The error that ended the session while it was idle. */
  fatal: Outcome | undefined
  readonly payloads: string[] = []

  constructor(config: pg.ClientConfig, name: SessionName) {
    this.client = new pg.Client({ ...config, application_name: name })
    this.client.on('notification', ({ payload }) => this.payloads.push(payload ?? ''))
    this.client.on('error', (error) => {
      this.fatal ??= outcomeOf(error)
    })
  }

  async connect(): Promise<void> {
    await this.client.connect()
    this.pid = (await this.client.query('SELECT pg_backend_pid() AS pid')).rows[0].pid
  }

  async send(text: string): Promise<void> {
    this.outcome = undefined
    try {
      const { command, rowCount, rows } = await this.client.query({ text, rowMode: 'array' })
      this.outcome = { kind: 'done', tag: `${command} ${rowCount ?? ''}`.trim(), rows }
    } catch (error) {
      // The server reports an error before it releases the transaction's locks. It answers an empty query only after that.
      await this.client.query(';').catch(() => undefined)
      this.outcome = outcomeOf(error)
    }
  }
}

async function perform(step: Step, session: Session, observer: pg.Client): Promise<Outcome> {
  const endsOrWaits = async (): Promise<Outcome | undefined> => {
    if (session.outcome) return session.outcome
    const { rows } = await observer.query(isWaitingSql, [session.pid])
    return rows[0]?.waits ? { kind: 'waits' } : session.outcome
  }
  switch (step.kind) {
    case 'run':
      void session.send(step.sql)
      return poll(endsOrWaits)
    case 'runToEnd':
      void session.send(step.sql)
      return poll(() => session.outcome)
    case 'stillWaits':
      return poll(endsOrWaits)
    case 'resumes':
      return poll(() => session.outcome)
    case 'receives':
      return poll(() =>
        session.payloads.length >= step.count
          ? { kind: 'notified', payloads: session.payloads.splice(0) }
          : undefined,
      )
    case 'isDisconnected':
      return poll(() => session.fatal)
    case 'disconnects':
      await session.client.end()
      return { kind: 'closed' }
  }
}

/** Ends the sessions, and waits until their processes are gone, so that none of their locks reaches the next case. */
async function close(sessions: readonly Session[], observer: pg.Client): Promise<void> {
  await Promise.all(sessions.map(({ client }) => client.end()))
  const terminate = 'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = ANY ($1)'
  const pids = sessions.map(({ pid }) => pid)
  const { kind } = await poll(async () =>
    (await observer.query(terminate, [pids])).rowCount === 0 ? { kind: 'closed' } : undefined,
  )
  if (kind === 'stuck') throw new Error(`The server processes ${pids.join(' and ')} did not exit.`)
}

/** `observer` is the third session, which asks the server whether a statement waits. */
export async function runCase(
  { steps }: Case,
  config: pg.ClientConfig,
  observer: pg.Client,
): Promise<StepResult[]> {
  await observer.query('DELETE FROM items; INSERT INTO items VALUES (1, 10), (2, 20)')
  const sessions = { A: new Session(config, 'A'), B: new Session(config, 'B') }
  const results: StepResult[] = []
  try {
    await Promise.all([sessions.A.connect(), sessions.B.connect()])
    for (const step of steps) {
      const outcome = await perform(step, sessions[step.session], observer)
      results.push({ step: `${step.session}: ${'sql' in step ? step.sql : step.kind}`, outcome })
      // The later steps could wait for ever after such a surprise.
      if (outcome.kind !== step.expected.kind) break
    }
  } finally {
    await close([sessions.A, sessions.B], observer)
  }
  return results
}
