import { hash, randomBytes } from 'node:crypto'
import { accountActions, accountChange, calls, refusal } from '@quorate/core/machines/etcd'
import type { Caller } from '../wire/method.ts'
import type { Backend } from './backend.ts'
import type { Call } from './handler.ts'
import { Passwords } from './passwords.ts'

const tokenLifeMs = 24 * 3_600_000

/** Authenticates callers by token, password or client certificate. */
export class Authenticator {
  readonly passwords = new Passwords()
  readonly #backend: Backend
  readonly #rootPassword: string | undefined
  /** A store that is still catching up after a start may not know yet that authentication is enabled. */
  #hasCaughtUp = false
  #preparing: Promise<void> | undefined

  constructor(backend: Backend, rootPassword: string | undefined) {
    this.#backend = backend
    this.#rootPassword = rootPassword
  }

  /** Whether this node was configured never to serve without authentication. */
  get isMandatory(): boolean {
    return this.#rootPassword !== undefined
  }

  get #isEnabled(): boolean {
    return this.#backend.store.accounts.isEnabled
  }

  get isReady(): boolean {
    return this.#hasCaughtUp && (this.#isEnabled || !this.isMandatory)
  }

  /**
   * Resolves once the local store's accounts are current enough to authorize calls.
   * @throws CallError
   */
  async prepare(): Promise<void> {
    if (this.isReady) return
    await this.#backend.proposer.barrier()
    this.#hasCaughtUp = true
    if (this.#rootPassword === undefined || this.#isEnabled) return
    this.#preparing ??= this.#secure(this.#rootPassword).finally(() => {
      this.#preparing = undefined
    })
    await this.#preparing
  }

  async #secure(password: string): Promise<void> {
    const passwordHash = await this.passwords.hash(password, this)
    await this.#backend.command(
      calls.accounts,
      accountChange.encode({ action: accountActions.secure, passwordHash }),
    )
  }

  /** @throws Refusal or CallError */
  identify(caller: Caller): Call | Promise<Call> {
    if (!this.isReady) return this.prepare().then(() => this.identify(caller))
    const { token, connection } = caller
    if (!token) return { caller, user: () => connection.certifiedName ?? '' }
    return this.#byToken(caller, token) ?? this.#byLatestAccounts(caller, token)
  }

  /** @returns a token that is valid on every node */
  async logIn(user: string, password: string, caller: Caller): Promise<string> {
    await this.prepare()
    await this.#backend.proposer.barrier()
    if (!this.#isEnabled) throw refusal('authenticationOff')
    const passwordHash = await this.#checkPassword(user, password, caller)
    const secret = randomBytes(24).toString('base64url')
    const login = { digest: digestOf(secret), atMs: Date.now() }
    await this.#backend.command(
      calls.accounts,
      accountChange.encode({ action: accountActions.logIn, user, passwordHash, login }),
    )
    return `${Buffer.from(user).toString('base64url')}.${secret}`
  }

  #byToken(caller: Caller, token: string): Call | undefined {
    const [encoded = '', secret = ''] = token.replace(/^bearer /i, '').split('.')
    const name = Buffer.from(encoded, 'base64url').toString()
    const user = this.#backend.store.accounts.users.get(name)
    const atMs = user?.logins.get(digestOf(secret))
    if (user === undefined || atMs === undefined || Date.now() > atMs + tokenLifeMs)
      return undefined
    return this.#callOf(caller, name, user.passwordHash)
  }

  /** The token or the password may be so new that this node has not applied it yet. */
  async #byLatestAccounts(caller: Caller, token: string): Promise<Call> {
    await this.#backend.proposer.barrier()
    await this.prepare()
    if (!this.#isEnabled) return { caller, user: () => '' }
    if (/^basic /i.test(token)) {
      const [name = '', ...rest] = Buffer.from(token.slice('basic '.length), 'base64')
        .toString()
        .split(':')
      return this.#callOf(caller, name, await this.#checkPassword(name, rest.join(':'), caller))
    }
    const call = this.#byToken(caller, token)
    if (call === undefined) throw refusal('invalidToken')
    return call
  }

  async #checkPassword(user: string, password: string, { connection }: Caller): Promise<string> {
    const passwordHash = this.#passwordHashOf(user) ?? ''
    if (await this.passwords.matches(password, passwordHash, connection)) return passwordHash
    throw refusal('wrongPassword')
  }

  #passwordHashOf(user: string): string | undefined {
    return this.#backend.store.accounts.users.get(user)?.passwordHash
  }

  /** A call may outlive its token, but not its password. */
  #callOf(caller: Caller, name: string, passwordHash: string): Call {
    const user = () => {
      if (this.#isEnabled && this.#passwordHashOf(name) !== passwordHash)
        throw refusal('invalidToken')
      return name
    }
    return { caller, user }
  }
}

function digestOf(secret: string): string {
  return hash('sha256', secret, 'base64url')
}
