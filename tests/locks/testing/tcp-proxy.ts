import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { TestContext } from 'vitest'

type Direction = 'requests' | 'responses'

interface Flow {
  /** The bytes that wait for `release`, or undefined while the proxy forwards at once. */
  held?: { readonly to: Socket; readonly chunk: Buffer }[]
  trigger?: { readonly text: string; readonly fire: () => void }
}

/** A proxy on the loopback address that can delay bytes and close connections. */
export class TcpProxy {
  readonly #server = createServer()
  readonly #sockets = new Set<Socket>()
  readonly #flows: Record<Direction, Flow> = { requests: {}, responses: {} }

  static async start(context: TestContext, serverPort: number): Promise<TcpProxy> {
    const proxy = new TcpProxy()
    proxy.#server.on('connection', (client) => {
      const server = connect(serverPort, '127.0.0.1')
      proxy.#pipe('requests', client, server)
      proxy.#pipe('responses', server, client)
    })
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening')
    context.onTestFinished(() => {
      proxy.#server.close()
      proxy.disconnect()
    })
    return proxy
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** Holds all bytes in one direction. Connections stay open, as they do in a network partition. */
  hold(direction: Direction): void {
    this.#flows[direction].held ??= []
  }

  /** Forwards up to the next occurrence of the text, and holds the rest. Resolves when the text has arrived. */
  holdFrom(direction: Direction, text: string): Promise<void> {
    return new Promise((fire) => {
      this.#flows[direction].trigger = { text, fire }
    })
  }

  /** Delivers the held bytes, and forwards again. */
  release(direction: Direction): void {
    const { held = [] } = this.#flows[direction]
    delete this.#flows[direction].held
    for (const { to, chunk } of held) to.write(chunk)
  }

  /** Closes the current connections. Their held bytes are lost. */
  disconnect(): void {
    for (const socket of this.#sockets) socket.destroy()
    this.#sockets.clear()
  }

  #pipe(direction: Direction, from: Socket, to: Socket): void {
    this.#sockets.add(from.setNoDelay())
    from.on('data', (chunk: Buffer) => this.#forward(this.#flows[direction], to, chunk))
    from.on('error', () => to.destroy())
    from.on('close', () => to.destroy())
  }

  #forward(flow: Flow, to: Socket, chunk: Buffer): void {
    const { held, trigger } = flow
    if (held) return void held.push({ to, chunk })
    if (!trigger || !chunk.includes(trigger.text)) return void to.write(chunk)
    const offset = chunk.indexOf(trigger.text)
    delete flow.trigger
    flow.held = [{ to, chunk: chunk.subarray(offset) }]
    to.write(chunk.subarray(0, offset), () => trigger.fire())
  }
}
