import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { addAll } from '@quorate/primitives/long-lists'

// A port looks free until its node has started, and again while the node is stopped. To keep other processes, such as
// parallel tests, from choosing it then, each process takes its ports from blocks that it has locked. The lock is a
// server on the block's last port, so the operating system releases it however the process ends.

/** The blocks lie below the ephemeral port range, from which an outgoing connection could take a port first. */
const lowestPort = 10_000
const portsPerBlock = 40
const blockCount = 550
/** Beyond this, the oldest lock is released, so that a long-running process does not use up the range. */
const maxLocks = 16

const locks: Server[] = []
const untriedPorts: number[] = []
let lastBlock = randomInt(blockCount)
let refill: Promise<void> | undefined

/**
 * Finds ports of the loopback address on which nothing listens now. Calls in other processes avoid the latest few
 * hundred of these ports for as long as this process runs.
 * @param reserved ports that will be needed for something else
 */
export async function freePorts(
  count: number,
  reserved: readonly number[] = [],
): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) {
    const port = untriedPorts.shift()
    if (port === undefined) await refillPorts(reserved)
    else if (!reserved.includes(port) && !ports.includes(port) && (await isFreePort(port)))
      ports.push(port)
  }
  return ports
}

/** Whether this process may listen on a port of the loopback address. @throws if it cannot listen on any */
export async function isFreePort(port: number): Promise<boolean> {
  const server = await tryListen(port)
  if (server) await once(server.close(), 'close')
  return server !== undefined
}

/** Concurrent calls wait for the same block. If each locked its own, the last would release the lock of the first. */
function refillPorts(reserved: readonly number[]): Promise<void> {
  refill ??= lockNextBlock(reserved)
    .then((ports) => addAll(untriedPorts, ports))
    .finally(() => {
      refill = undefined
    })
  return refill
}

/** Blocks are tried in order, so that a port is reused as late as possible. @returns the ports of the block */
async function lockNextBlock(reserved: readonly number[]): Promise<number[]> {
  for (let attempt = 0; attempt < blockCount; attempt++) {
    lastBlock = (lastBlock + 1) % blockCount
    const firstPort = lowestPort + lastBlock * portsPerBlock
    const lockPort = firstPort + portsPerBlock - 1
    const lock = reserved.includes(lockPort) ? undefined : await tryListen(lockPort)
    if (lock === undefined) continue
    if (locks.push(lock.unref()) > maxLocks) locks.shift()?.close()
    return Array.from({ length: lockPort - firstPort }, (_, i) => firstPort + i)
  }
  const highestPort = lowestPort + blockCount * portsPerBlock - 1
  throw new Error(
    `the ports ${lowestPort} to ${highestPort} of 127.0.0.1 are taken or not allowed: run fewer clusters at a time`,
  )
}

/** @returns undefined if the port is in use or not allowed */
async function tryListen(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy())
  try {
    // Without `exclusive`, the workers of `node:cluster` would share the port.
    await once(server.listen({ port, host: '127.0.0.1', exclusive: true }), 'listening')
    return server
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException
    if (['EADDRINUSE', 'EACCES', 'ERR_SOCKET_BAD_PORT'].includes(code)) return undefined
    throw error
  }
}
