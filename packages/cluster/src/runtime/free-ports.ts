import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:net'

/**
 * Below the ephemeral port range, from which an outgoing connection could take the port first.
 * The variable keeps tests that run side by side apart: see `vitest.setup.ts`.
 */
const range = process.env.QUORATE_TEST_PORTS ?? '10000-32000'
const [lowest, end] = range.split('-').map(Number) as [number, number]

let lastPort = randomInt(lowest, end)

/** Ports are tried in order, since one that was returned earlier looks free while its node is stopped. */
function nextPort(): number {
  lastPort = lastPort + 1 < end ? lastPort + 1 : lowest
  return lastPort
}

/**
 * Finds ports of the loopback address on which nothing listens now.
 * @param reserved ports that will be needed for something else
 */
export async function freePorts(
  count: number,
  reserved: readonly number[] = [],
): Promise<number[]> {
  const servers: Server[] = []
  // All ports are held until the last one is found, so that they differ.
  while (servers.length < count) {
    const port = nextPort()
    if (reserved.includes(port)) continue
    const server = createServer()
    server.listen({ host: '127.0.0.1', port })
    try {
      await once(server, 'listening')
      servers.push(server)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    }
  }
  const ports = servers.map((server) => (server.address() as { port: number }).port)
  for (const server of servers) {
    server.close()
    await once(server, 'close')
  }
  return ports
}
