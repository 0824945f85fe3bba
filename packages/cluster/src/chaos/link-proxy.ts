import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

const host = '127.0.0.1'

/**
 * A TCP proxy for one node's connections to another. While it is cut, it drops bytes silently, like a
 * broken cable.
 */
export class LinkProxy {
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket))
  readonly #sockets = new Set<Socket>()
  readonly #targetPort: number
  #isCut = false

  static async to(targetPort: number): Promise<LinkProxy> {
    const proxy = new LinkProxy(targetPort)
    await once(proxy.#server.listen(0, host), 'listening')
    return proxy
  }

  private constructor(targetPort: number) {
    this.#targetPort = targetPort
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  cut(): void {
    this.#isCut = true
    for (const socket of this.#sockets) socket.unpipe().resume()
  }

  /** TCP never delivers a stream with a gap, so the connections that lost bytes are closed. */
  heal(): void {
    if (this.#isCut) this.#disconnect()
    this.#isCut = false
  }

  close(): void {
    this.#server.close()
    this.#disconnect()
  }

  #disconnect(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  #accept(caller: Socket): void {
    if (this.#isCut) {
      this.#keep(caller.resume())
      return
    }
    const target = connect({ host, port: this.#targetPort, noDelay: true })
    this.#keep(caller, target)
    this.#keep(target, caller)
    caller.pipe(target).pipe(caller)
  }

  #keep(socket: Socket, otherEnd?: Socket): void {
    this.#sockets.add(socket)
    // 'close' follows every error.
    socket.on('error', () => {})
    socket.on('close', () => {
      this.#sockets.delete(socket)
      if (!this.#isCut) otherEnd?.destroy()
    })
  }
}
