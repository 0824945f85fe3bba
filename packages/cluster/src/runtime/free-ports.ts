import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'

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
  const ports: number[] = []
  while (ports.length < count) {
    const port = nextPort()
    if (!reserved.includes(port) && !ports.includes(port) && (await isFreePort(port)))
      ports.push(port)
  }
  return ports
}

/** Whether this process may listen on a port of the loopback address. @throws if it cannot listen on any */
export async function isFreePort(port: number): Promise<boolean> {
  const server = createServer()
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening')
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException
    if (['EADDRINUSE', 'EACCES', 'ERR_SOCKET_BAD_PORT'].includes(code)) return false
    throw error
  }
  await once(server.close(), 'close')
  return true
}
