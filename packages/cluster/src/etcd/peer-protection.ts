import type { NodeId } from '@quorate/protocol-api'
import {
  type PeerSecurity,
  UnprotectedPeersError,
  unprotectedPeersProblem,
} from '../config/unprotected-peers.ts'
import { MembershipError } from '../members/membership.ts'
import { CallError, type Caller, codes } from '../wire/method.ts'
import type { Authenticator } from './authenticator.ts'
import type { Backend } from './backend.ts'

/** How the node's peers connect to it. */
export interface PeerPort {
  readonly options: PeerSecurity
  readonly transport: { plaintextPeers(): NodeId[] }
}

/** Keeps the peer port from being a way around authentication. */
export class PeerProtection {
  readonly #backend: Backend
  readonly #authenticator: Authenticator
  readonly #port: PeerPort
  readonly #problem: string | undefined

  constructor(backend: Backend, authenticator: Authenticator, port: PeerPort) {
    this.#backend = backend
    this.#authenticator = authenticator
    this.#port = port
    this.#problem = unprotectedPeersProblem(port.options)
    port.options.tls?.plaintextFallback?.follow({
      isOpen: () => authenticator.state === 'disabled',
      refresh: () => authenticator.tryToCatchUp(),
      confirm: () =>
        backend.proposer.catchUp().catch(() => Promise.reject(new MembershipError('no leader'))),
    })
  }

  /** @throws UnprotectedPeersError */
  checkBeforeListening(): void {
    if (this.#problem && this.#authenticator.state === 'enabled') throw this.#error()
  }

  /** @throws CallError if enabling authentication would leave the data open, or would cut a member off */
  checkBeforeEnabling(): void {
    const refuse = (why: string) =>
      new CallError(codes.failedPrecondition, `authentication was not enabled: ${why}`)
    if (this.#problem) throw refuse(this.#problem)
    const { options, transport } = this.#port
    const [peer] = options.tls ? transport.plaintextPeers() : []
    if (peer === undefined) return
    throw refuse(
      `node ${peer} is connected without TLS, and would be cut off: remove that member, or restart it with the peers' certificates (quorate up keeps them in peer-tls, in its data folder)`,
    )
  }

  /** @throws CallError if authentication may have been enabled while this node was down, and it cannot ask a leader */
  checkBeforeLocalBackup({ connection }: Caller): void {
    // Without TLS, the peer port gives the same data to anybody.
    if (this.#port.options.tls === undefined || connection.certifiedName !== undefined) return
    if (this.#authenticator.isReady || this.#authenticator.state === 'enabled') return
    throw new CallError(
      codes.failedPrecondition,
      "this member has not reached a majority since it started, so it cannot tell whether a password is needed: stop it, and run 'quorate backup FILE --from DIRECTORY'",
    )
  }

  /** To be called whenever the store has changed. */
  closePlaintextIfEnabled(): void {
    this.#port.options.tls?.plaintextFallback?.enforce()
  }

  /** Stops the node if it has received authentication from another member. @throws CallError */
  async stopIfUnprotected(): Promise<void> {
    const { store, proposer, options } = this.#backend
    if (this.#problem === undefined || !store.accounts.isEnabled) return
    // A node that is catching up may not have reached the entry that disables authentication again.
    await proposer.barrier()
    if (store.accounts.isEnabled) options.host.fail(this.#error())
  }

  #error(): UnprotectedPeersError {
    return new UnprotectedPeersError(`authentication is enabled, but ${this.#problem}`)
  }
}
