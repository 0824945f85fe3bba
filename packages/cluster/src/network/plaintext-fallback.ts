import type { Socket } from 'node:net'
import { type Address, addressText } from './address.ts'

export const plaintextRefusal =
  "authentication is enabled, so a peer needs TLS: start it with the peers' certificates in --cert, --key and --ca (quorate up keeps them in peer-tls, in its data folder)"

/** What a node knows about authentication. */
interface Access {
  /** Whether the store is open to everybody. */
  isOpen(): boolean
  /** Resolves once `isOpen` is as current as the node can make it. */
  refresh(): Promise<void>
  /** Resolves once `isOpen` is confirmed by a quorum, and rejects if there is none. */
  confirm(): Promise<unknown>
}

/**
 * Lets a node with TLS have peers without TLS, for as long as its store is open to everybody anyway. The node always
 * tries TLS first, so two nodes that both have certificates use them.
 */
export class PlaintextFallback {
  /** The addresses at which a TLS handshake has failed, as `HOST:PORT`. */
  readonly #withoutTls = new Set<string>()
  readonly #sockets = new Set<Socket>()
  #access: Access | undefined

  get isAllowed(): boolean {
    return this.#access?.isOpen() === true
  }

  /** Until this call, the node has not read its store, and allows no plaintext. */
  follow(access: Access): void {
    this.#access = access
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
    this.#track(socket)
    // The peer may come back with certificates.
    socket.once('close', () => this.#withoutTls.delete(addressText(address)))
  }

  /** Decides whether an incoming plaintext connection may go on. */
  async admits(socket: Socket): Promise<boolean> {
    await this.#access?.refresh()
    if (!this.isAllowed || socket.destroyed) return false
    this.#track(socket)
    return true
  }

  /**
   * A member that has missed the enabling of authentication would otherwise pass a plaintext join on to the leader.
   * @throws unless the store is still open to everybody
   */
  async checkJoin(): Promise<void> {
    await this.#access?.confirm()
    if (!this.isAllowed) throw new Error(plaintextRefusal)
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)))
  }
}
