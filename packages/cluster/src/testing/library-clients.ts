import { once } from 'node:events'
import { type AddressInfo, createConnection, createServer, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import type { Client } from '../client/client.ts'
import { type ConnectOptions, connect } from '../client/connect.ts'
import { Link } from '../client/link.ts'
import { maxMessageBytes } from '../wire/method.ts'

/** Long enough for a very busy machine. */
export const pollOptions = { timeout: 90_000 }

/** A client of ports on this machine, which is closed with the test. */
export function clientOf(ports: readonly number[], options: Partial<ConnectOptions> = {}): Client {
  const client = connect({
    endpoints: ports.map((port) => `127.0.0.1:${port}`),
    timeoutMs: pollOptions.timeout,
    ...options,
  })
  onTestFinished(() => client.close())
  return client
}

/** One connection to a port on this machine, which retries nothing and lets a test choose request ids. */
export async function linkTo(port: number): Promise<Link> {
  const link = new Link(
    { name: `port ${port}`, host: '127.0.0.1', port, isSecure: false },
    undefined,
  )
  onTestFinished(() => link.close('the test has ended'))
  await link.greet(pollOptions.timeout, maxMessageBytes)
  return link
}

export async function take<Item>(items: AsyncIterator<Item, void>, count: number): Promise<Item[]> {
  const taken: Item[] = []
  while (taken.length < count) taken.push((await items.next()).value as Item)
  return taken
}

/** A TCP proxy in front of a port. It can drop the node's responses, and close all connections. */
export async function startRelay(port: number) {
  const sockets = new Set<Socket>()
  const server = createServer((near) => {
    const far = createConnection({ host: '127.0.0.1', port })
    near.pipe(far).on('data', (chunk) => relay.losesAnswers || near.write(chunk))
    for (const socket of [near, far]) sockets.add(socket.on('error', () => {}))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const relay = {
    port: (server.address() as AddressInfo).port,
    losesAnswers: false,
    /** Closes all connections. New connections drop nothing. */
    reset() {
      for (const socket of sockets) socket.destroy()
      relay.losesAnswers = false
    },
  }
  onTestFinished(() => {
    relay.reset()
    server.close()
  })
  return relay
}
