import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:net'

/** Below the ephemeral port range, from which an outgoing connection could take the port first. */
const lowest = 10_000
const highest = 32_000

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
    const port = randomInt(lowest, highest)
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
