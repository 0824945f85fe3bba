import { type Infer, oneOf } from '@quorate/protocol-api'
import type { KnownMembers } from './known-members.ts'

/**
 * Whether a member may run its protocol. A member that has joined, or that has data from an earlier release, is
 * `running` without knowing that all initial members have met.
 */
export const StartState = oneOf('waiting', 'running', 'all met')
export type StartState = Infer<typeof StartState>

/**
 * Holds back a new cluster until every initial member has shown that it has stored the directory ids of all. From the
 * first write on, any member that kept its directory therefore refuses an emptied one. An emptied majority cannot found
 * a second cluster either, since it needs the consent of the survivors.
 *
 * To the protocol, a member that waits is only slow to start. So this works for any protocol, and cannot weaken its
 * guarantees.
 */
export class UnanimousStart {
  protected readonly known: KnownMembers
  readonly #changed: (state: StartState) => void
  #state: StartState

  /** @param changed must make the state durable */
  constructor(known: KnownMembers, state: StartState, changed: (state: StartState) => void) {
    this.known = known
    this.#state = state
    this.#changed = changed
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting'
  }

  get haveAllMet(): boolean {
    return this.#state === 'all met'
  }

  /**
   * Call this at a start, and whenever a peer has been accepted.
   * @param isReported whether that peer knows that all have met. A peer that merely runs proves nothing, since it may
   * never have met the directory that this member had before.
   */
  update(isReported = false): void {
    if (this.haveAllMet || !(isReported || this.isConfirmed)) return
    this.#state = 'all met'
    this.#changed(this.#state)
  }

  protected get isConfirmed(): boolean {
    return this.known.unconfirmedMembers.length === 0
  }
}
