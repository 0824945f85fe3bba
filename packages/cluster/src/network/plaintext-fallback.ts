import type { Socket } from 'node:net'
import { type Address, addressText } from './address.ts'

/**
 * Lets a node with TLS have peers without TLS, for as long as its store is open to everybody anyway. The node always
 * tries TLS first, so two nodes that both have certificates use them.
 */
export class PlaintextFallback {
  /** The addresses at which a TLS handshake has failed, as `HOST:PORT`. */
  readonly #withoutTls = new Set<string>()
  readonly #sockets = new Set<Socket>()
  #isAllowed = () => false

  get isAllowed(): boolean {
    return this.#isAllowed()
  }

  /** Until this call, the node has not read its store, and allows no plaintext. */
  allowWhile(isAllowed: () => boolean): void {
    this.#isAllowed = isAllowed
  }

  /** Closes all plaintext connections, if they are no longer allowed. */
  enforce(): void {
    if (this.#sockets.size === 0 || this.isAllowed) return
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Whether the next connection to this address should be plaintext. */
  appliesTo(address: Address): boolean {
    return this.#withoutTls.has(addressText(address)) && this.isAllowed
  }

  dialledWithTls(address: Address, socket: Socket): void {
    const failed = () => this.#withoutTls.add(addressText(address))
    socket.once('connect', () => socket.once('close', failed))
    socket.once('secureConnect', () => socket.off('close', failed))
  }

  dialledWithoutTls(address: Address, socket: Socket): void {
    this.accepted(socket)
    // The peer may come back with certificates.
    socket.once('close', () => this.#withoutTls.delete(addressText(address)))
  }

  accepted(socket: Socket): void {
    this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)))
  }
}
