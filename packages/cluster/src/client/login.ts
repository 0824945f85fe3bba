import { refusals } from '@quorate/state-machines/etcd'
import { authenticateRequest, authenticateResponse, methods } from '../wire/etcd-api.ts'
import { type CallError, codes } from '../wire/method.ts'
import type { Link } from './link.ts'

/** A user's auth token. It is fetched on first use, and is valid on every node. */
export class Login {
  readonly #request: Uint8Array
  /** Empty while authentication is off. */
  #token: string | undefined
  /** The links that have the present token, or are fetching one. */
  #links = new WeakMap<Link, Promise<Link>>()

  constructor(name: string, password: string) {
    this.#request = authenticateRequest.encode({ name, password })
  }

  /**
   * Resolves to the link once it is authenticated as this user.
   * @throws CallError
   */
  authorize(link: Link, timeoutMs: number): Promise<Link> {
    const authorized = this.#links.get(link) ?? this.#logIn(link, timeoutMs)
    this.#links.set(link, authorized)
    return authorized
  }

  /** Drops the token if an error says that a new one is needed, and returns whether it does. */
  renewAfter({ code, message }: CallError): boolean {
    const isNeeded = code === codes.unauthenticated || message === refusals.userEmpty[1]
    if (isNeeded && this.#token !== undefined) {
      this.#token = undefined
      this.#links = new WeakMap()
    }
    return isNeeded
  }

  async #logIn(link: Link, timeoutMs: number): Promise<Link> {
    try {
      this.#token ??= authenticateResponse.decode(
        await link.call(methods.authenticate, this.#request, timeoutMs, { needsLeader: true }),
      ).token
    } catch (error) {
      this.#links.delete(link)
      // Clients can be given their passwords before authentication is switched on.
      if ((error as Error).message !== refusals.authenticationOff[1]) throw error
      this.#token = ''
    }
    link.useToken(this.#token)
    return link
  }
}
