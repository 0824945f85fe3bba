// What the four systems share: the library's version, the database's address, and an HTTP API.
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { json } from 'node:stream/consumers'
import pg from 'pg'

const require = createRequire(import.meta.url)

/** Loads the buggy release of a library, or the fixed release if FIXED=1 is set. */
export function requireVersion(name) {
  return require(`${name}-${process.env.FIXED === '1' ? 'fixed' : 'buggy'}`)
}

export const connection = {
  host: '127.0.0.1',
  port: 5432,
  user: 'app',
  password: 'app',
  database: 'app',
  connectionTimeoutMillis: 10_000,
  // Without keep-alive probes, a query waits forever for a database that has lost power.
  keepAlive: true,
  keepAliveInitialDelayMillis: 10_000,
}

export function logError(error) {
  console.error(error.message)
}

export function createPool() {
  return new pg.Pool(connection).on('error', logError)
}

/** Runs SQL on a connection of its own, for a role's `schema`. */
export async function runSql(sql) {
  const client = new pg.Client(connection)
  await client.connect()
  await client.query(sql)
  await client.end()
}

/** Serves each handler at `POST /NAME`. A handler that throws gives the status 500. */
export function serve(port, handlers) {
  async function answer(request, response) {
    try {
      const reply = await handlers[request.url.slice(1)](await json(request))
      response.end(JSON.stringify(reply ?? null))
    } catch (error) {
      logError(error)
      response.writeHead(500).end(error.message)
    }
  }
  const server = createServer((request, response) => void answer(request, response))
  return new Promise((resolve) => server.listen(port, '127.0.0.1', resolve))
}

/** Returns a client for the named handlers of `serve`. */
export function httpClient(port, types) {
  async function call(type, request) {
    const options = { method: 'POST', body: JSON.stringify(request) }
    const response = await fetch(`http://127.0.0.1:${port}/${type}`, options)
    if (!response.ok) throw new Error(await response.text())
    return await response.json()
  }
  return Object.fromEntries(types.map((type) => [type, (request) => call(type, request)]))
}

/** Returns a property: the last final `list` has the id of each acknowledged `type` request. */
export function acknowledgedAreListed(type, complaint) {
  return (operations) => {
    const succeeded = operations.filter(({ outcome }) => outcome === 'ok')
    const writes = succeeded.filter(({ request }) => request.type === type)
    const list = succeeded.findLast(({ request, isFinal }) => isFinal && request.type === 'list')
    const missing = list && writes.find(({ request }) => !list.reply.includes(request.id))
    if (!missing) return undefined
    return { message: `${missing.request.id} ${complaint}`, operations: [missing, list] }
  }
}
