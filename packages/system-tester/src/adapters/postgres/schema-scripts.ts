import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { dirname, join, relative } from 'node:path'
import { text } from 'node:stream/consumers'
import { decodeText } from '@quorate/operating-system/decode-text'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import type { LockstepNode } from '../../index.ts'
import { PostgresMessages } from '../../messages/postgres-messages.ts'
import type { SocketCall, SocketEvent } from '../../messages/sockets.ts'
import { withoutUserVariables } from '../native/installed-program.ts'
import { afterSchema, beforeSchema } from './databases.ts'
import type { InstalledPostgres } from './installed-server.ts'
import type { SchemaNetwork } from './schema-network.ts'
import type { ServerDirectory } from './server-directory.ts'

/** In the files of dbmate, goose, sql-migrate and node-pg-migrate, the statements after this line undo the migration. */
const downSection = /^[ \t]*--[ \t]*(?:migrate:down|\+(?:goose|migrate) down|down migration)\b/im
/** By SQLSTATE. The service's own user and database are created only when the service connects. */
const advice: { readonly [state: string]: string } = {
  '3D000':
    '. A file runs in template1 and applies to every database, so use current_database() for the name',
  '42704': '. If that is a user, create it in the file, or give pg_dump --no-owner --no-acl',
}
const psqlArguments = [
  '--no-psqlrc',
  '--quiet',
  '--set=ON_ERROR_STOP=1',
  // An error then begins with its SQLSTATE.
  '--set=VERBOSITY=verbose',
  '--host=/proc/self/fd/3',
  '--port=5432',
  '--username=postgres',
  '--dbname=template1',
  '--file=-',
]

/** The text of a file of SQL, and the folder from which it includes other files. */
interface Script {
  readonly name: string
  readonly sql: string
  readonly folder: string
}

/** The scripts that make a role's template, with its files of SQL in the middle. They all run in `template1`. */
export function scriptsOf(files: readonly string[]): Script[] {
  return [
    { name: 'its start', sql: beforeSchema, folder: '/' },
    ...files.map(scriptIn),
    { name: 'its end', sql: afterSchema, folder: '/' },
  ]
}

/** @throws UsageError if the file is no text */
function scriptIn(file: string): Script {
  const name = relative('.', file)
  const sql = withUsageErrors(() => decodeText(readFileSync(file), name))
  return { name, sql: sql.split(downSection, 1)[0] ?? '', folder: dirname(file) }
}

/**
 * Runs a script with `psql`, which knows the commands and the data that `pg_dump` writes between the statements. It
 * connects to a socket of ours, so that the server keeps its virtual clock and its seeded random numbers.
 * @returns what went wrong, in words that follow `the schema of db`
 */
export async function runScript(
  network: SchemaNetwork,
  { name, sql, folder }: Script,
  { port, server, directory }: SchemaSite,
): Promise<string | undefined> {
  let wake = () => {}
  const sockets: Socket[] = []
  const call = (one: SocketCall) => {
    network.call(one)
    wake()
  }
  const listener = createServer((connection) => {
    const socket = sockets.push(connection)
    call({ type: 'connect', socket, host: '', port, localPort: socket })
    connection.on(
      'data',
      wholeRequests((bytes) => call({ type: 'write', socket, data: btoa(bytes) })),
    )
    connection.on('close', () => call({ type: 'close', socket })).on('error', () => {})
  }).listen(directory.socketPath('.s.PGSQL.5432'))
  network.connect(socketsAsNode(sockets))
  const psql = directory.groups.spawn(join(server.folder, 'psql'), psqlArguments, folder, {
    env: { ...process.env, ...withoutUserVariables(), PGCLIENTENCODING: 'UTF8' },
    stdio: ['pipe', 'ignore', 'pipe', directory.descriptor],
  })
  psql.stdin?.on('error', () => {}).end(sql)
  const ended = Promise.all([once(psql, 'close'), text(psql.stderr!)])
  let hasEnded = false
  const onEnd = () => {
    hasEnded = true
    wake()
  }
  ended.then(onEnd, onEnd)
  try {
    while (!hasEnded || sockets.some(({ closed }) => !closed)) {
      const change = new Promise<void>((resolve) => (wake = resolve))
      await network.settle()
      // A statement such as `pg_sleep` waits for a timer. While psql is at work, the clock must not move.
      if (!(network.isServerBusy && network.skipToNextTimer())) await change
    }
    await network.settle()
  } finally {
    directory.groups.kill(psql)
    listener.close()
  }
  const [[code], stderr] = await ended
  if (code === 0) return undefined
  const [, line = '', state = '', message] =
    /^psql:.*?(:\d+): (?:ERROR|FATAL|error): +(?:([\dA-Z]{5}): )?(.*)/m.exec(stderr) ?? []
  return `failed at ${name}${line}: ${message ?? stderr.trim().split('\n')[0]}${advice[state] ?? ''}`
}

/** Joins the pieces of each request, since their sizes depend on the machine. The data of `COPY` is one request. */
function wholeRequests(receive: (bytes: string) => void): (data: Buffer) => void {
  const messages = new PostgresMessages('client')
  let [pending, position] = ['', 0]
  return (data) => {
    const bytes = data.toString('latin1')
    pending += bytes
    for (const { end } of messages.read(bytes).filter(({ type }) => type !== 'd')) {
      receive(pending.slice(0, end - position))
      ;[pending, position] = [pending.slice(end - position), end]
    }
  }
}

interface SchemaSite {
  readonly port: number
  readonly server: InstalledPostgres
  readonly directory: ServerDirectory
}

/** Real sockets as the client of a schema's network. They are numbered from 1, and read all that arrives. */
function socketsAsNode(sockets: readonly Socket[]): LockstepNode {
  return {
    step({ line }) {
      const event = JSON.parse(line ?? '{}') as SocketEvent
      const connection = sockets[event.socket - 1]
      if (event.type === 'end' || event.type === 'error') connection?.end()
      if (event.type !== 'data') return { stdout: '', stderr: '', wakeMicros: undefined }
      const data = Buffer.from(event.writes.join(''), 'base64')
      connection?.write(data)
      const window: SocketCall = { type: 'window', socket: event.socket, bytes: data.length }
      return { stdout: JSON.stringify(window), stderr: '', wakeMicros: undefined }
    },
    kill() {},
  }
}
