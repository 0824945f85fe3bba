import { once } from 'node:events'
import type { Server } from 'node:http'

const drainTimeoutMs = 10_000

/** Stops accepting connections, and resolves when the server can send no further response. */
export async function drain(server: Server): Promise<void> {
  // Otherwise a busy client could keep its connection open.
  server.prependListener('request', (_, response) => response.setHeader('Connection', 'close'))
  const timer = setTimeout(() => server.closeAllConnections(), drainTimeoutMs)
  await once(server.close(), 'close')
  clearTimeout(timer)
}
