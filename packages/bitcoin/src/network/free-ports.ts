import { once } from 'node:events'
import { createServer, type Server } from 'node:net'

/**
 * Opens all these ports together, and closes them again. Port 0 checks only the host.
 * @throws the system's error for the first port that cannot be opened
 */
export async function checkPortsFree(
  ports: readonly { readonly host: string; readonly port: number }[],
): Promise<void> {
  const servers: Server[] = []
  try {
    for (const port of ports) {
      const server = createServer((socket) => socket.destroy())
      await once(server.listen(port), 'listening')
      servers.push(server)
    }
  } finally {
    await Promise.all(servers.map((server) => once(server.close(), 'close')))
  }
}
