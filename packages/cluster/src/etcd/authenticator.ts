import { hash, randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  accountActions,
  accountChange,
  calls,
  type EtcdStore,
  refusal,
} from '@quorate/state-machines/etcd'
import { type PeerSecurity, unprotectedPeersProblem } from '../config/unprotected-peers.ts'
import { CallError, type Caller } from '../wire/method.ts'
import { AuthenticationState } from './authentication-state.ts'
import type { Backend } from './backend.ts'
import type { Call } from './handler.ts'
import { Passwords } from './passwords.ts'

type Accounts = EtcdStore['accounts']

const tokenLifeMs = 24 * 3_600_000
/** Long enough to hear from a leader after a start, and shorter than etcdctl's timeout and that of a peer's handshake. */
const catchUpMs = 3_000

/** Authenticates callers by token, password or client certificate. */
export class Authenticator {
  readonly passwords = new Passwords()
  readonly #backend: Backend
  readonly #rootPassword: string | undefined
  readonly #stored: AuthenticationState
  readonly #startMs = performance.now()
  #preparing: Promise<void> | undefined

  constructor(backend: Backend, rootPassword: string | undefined, peers: PeerSecurity) {
    this.#backend = backend
    this.#rootPassword = rootPassword
    this.#stored = new AuthenticationState(backend.options, !unprotectedPeersProblem(peers))
  }

  /** Whether this node was configured never to serve without authentication. */
  get isMandatory(): boolean {
    return this.#rootPassword !== undefined
  }

  /** Whether callers need credentials. A store that is still catching up after a start may not show that yet. */
  get state(): AuthenticationState['current'] {
    return this.isMandatory ? 'enabled' : this.#stored.current
  }

  get #isEnabled(): boolean {
    return this.#backend.store.accounts.isEnabled
  }

  get isReady(): boolean {
    return this.#stored.hasCaughtUp && (this.#isEnabled || !this.isMandatory)
  }

  /**
   * Resolves once the local store's accounts are current enough to authorize calls. So even a serializable read
   * waits for the first comparison of the stores.
   * @throws CallError
   */
  async prepare(): Promise<void> {
    if (this.isReady) return
    await this.#backend.proposer.barrier()
    this.#stored.hasCaughtUp = true
    if (this.#rootPassword === undefined || this.#isEnabled) return
    this.#preparing ??= this.#secure(this.#rootPassword).finally(() => {
      this.#preparing = undefined
    })
    await this.#preparing
  }

  /**
   * Waits briefly for `prepare`, since authentication may have been enabled while this node was down. Call it before
   * going by a `state` that lets anybody in. A node that has been without a leader for some time does not wait.
   */
  async tryToCatchUp(): Promise<void> {
    const { nodeStatus, options } = this.#backend
    if (this.isReady || this.state === 'enabled' || options.members.list().length === 1) return
    const fromMs = nodeStatus.leader === undefined ? this.#startMs : performance.now()
    const waitMs = fromMs + catchUpMs - performance.now()
    if (waitMs <= 0) return
    try {
      await Promise.race([this.prepare(), sleep(waitMs, undefined, { ref: false })])
    } catch (error) {
      if (!(error instanceof CallError)) throw error
    }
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

  /**
   * Requires a token, a password or a certificate, but no role. Status calls matter most when there is no quorum, so
   * this goes by the node's own accounts where it can.
   * @throws Refusal or CallError
   */
  async demandCredentials(caller: Caller): Promise<void> {
    await (this.state === 'unknown' ? this.prepare() : this.tryToCatchUp())
    if (this.state === 'disabled') return
    const { token, connection } = caller
    const user = token
      ? (this.#byToken(caller, token) ?? (await this.identify(caller))).user()
      : connection.certifiedName
    if (!user) throw refusal('userEmpty')
  }

  /**
   * Requires the root role without asking a quorum, by the accounts in a copy of the store.
   * @throws Refusal
   */
  async demandRootIn(copy: EtcdStore, caller: Caller): Promise<void> {
    const { accounts } = copy
    if (!accounts.isEnabled && this.state !== 'enabled') return
    if (!accounts.isEnabled) throw refusal('permissionDenied')
    const { token, connection } = caller
    const name = token ? await this.#userIn(accounts, token, caller) : connection.certifiedName
    copy.rightsOf(name ?? '').demandRoot()
  }

  async #userIn(accounts: Accounts, token: string, { connection }: Caller): Promise<string> {
    const credentials = basicCredentials(token)
    if (credentials === undefined) {
      const name = userOfToken(accounts, token)
      if (name === undefined) throw refusal('invalidToken')
      return name
    }
    const passwordHash = accounts.users.get(credentials.name)?.passwordHash ?? ''
    if (await this.passwords.matches(credentials.password, passwordHash, connection))
      return credentials.name
    throw refusal('wrongPassword')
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
    const name = userOfToken(this.#backend.store.accounts, token)
    return name === undefined
      ? undefined
      : this.#callOf(caller, name, this.#passwordHashOf(name) ?? '')
  }

  /** The token or the password may be so new that this node has not applied it yet. */
  async #byLatestAccounts(caller: Caller, token: string): Promise<Call> {
    await this.#backend.proposer.barrier()
    await this.prepare()
    if (!this.#isEnabled) return { caller, user: () => '' }
    const credentials = basicCredentials(token)
    if (credentials) {
      const { name, password } = credentials
      return this.#callOf(caller, name, await this.#checkPassword(name, password, caller))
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

/** The user that a token was issued to; undefined if it is unknown or has expired. */
function userOfToken(accounts: Accounts, token: string): string | undefined {
  const [encoded = '', secret = ''] = token.replace(/^bearer /i, '').split('.')
  const name = Buffer.from(encoded, 'base64url').toString()
  const atMs = accounts.users.get(name)?.logins.get(digestOf(secret))
  return atMs !== undefined && Date.now() <= atMs + tokenLifeMs ? name : undefined
}

/** The user and password of HTTP's Basic authentication; undefined for any other token. */
function basicCredentials(token: string): { name: string; password: string } | undefined {
  if (!/^basic /i.test(token)) return undefined
  const [name = '', ...rest] = Buffer.from(token.slice('basic '.length), 'base64')
    .toString()
    .split(':')
  return { name, password: rest.join(':') }
}
