import { formatInteger } from '@quorate/primitives/quantity'
import type { Protocol } from '@quorate/protocol-api'
import { EtcdStore, type StoreState } from '@quorate/state-machines/etcd'
import { ChangedStateError, type ReplayCheck } from '../../host/replay-check.ts'
import { type FinalState, finalStatePath } from '../../storage/final-state-file.ts'
import { hasState, keysHash, updatedKeysHash } from './keys-hash.ts'

/**
 * The store under a user's own protocol. That protocol decides when it applies its log again, and may need its peers
 * for that. So the store itself stops the node, as it reaches the recorded revision with other keys.
 */
export class CheckedStore extends EtcdStore implements ReplayCheck {
  readonly #protocolName: string
  readonly #directory: string
  /** The record of the last run, until the replay has reached it. */
  #expected: FinalState | undefined
  /** Undefined until a record needs it, so that a replay hashes the keys only at its end. */
  #hash: number | undefined
  #recordedRevision = this.revision
  /**
   * A node that was behind replays entries that only its peers' records cover. If it recorded a result that they refuse,
   * it would then refuse the old code. So it waits for `confirm`, as its clients do.
   */
  #mayRecord: boolean

  constructor({ name, clients }: Pick<Protocol, 'name' | 'clients'>, directory: string) {
    super()
    this.#protocolName = name
    this.#directory = directory
    // The members of a Byzantine store never compare their stores.
    this.#mayRecord = Boolean(clients?.signs)
  }

  begin(recorded: FinalState | undefined): void {
    this.#expected = recorded
  }

  nextRecord(): FinalState | undefined {
    if (!this.#mayRecord || this.#expected || this.revision === this.#recordedRevision)
      return undefined
    this.#recordedRevision = this.revision
    this.#hash ??= keysHash(this)
    return { at: this.revision, block: '', hash: String(this.#hash) }
  }

  /**
   * Call it once the node has caught up with its cluster, and has compared its store.
   * @throws ChangedStateError if the replay has ended before the recorded revision
   */
  confirm(): void {
    if (this.#expected) throw this.#refusal(this.#expected)
    this.#mayRecord = true
  }

  /** @throws ChangedStateError */
  override apply(command: Uint8Array): Uint8Array {
    const before = this.revision
    const result = super.apply(command)
    if (this.#hash !== undefined && this.revision > before)
      this.#hash = updatedKeysHash(this, this.#hash, before)
    this.#compareIfReached()
    return result
  }

  protected override adopt(state: StoreState): void {
    super.adopt(state)
    this.#hash = undefined
    // A later snapshot holds a state that was saved, and not one that was replayed.
    if (this.#expected && this.revision > this.#expected.at) this.#expected = undefined
    this.#compareIfReached()
  }

  #compareIfReached(): void {
    const expected = this.#expected
    if (expected === undefined || this.revision < expected.at) return
    if (!hasState(this, expected)) throw this.#refusal(expected)
    this.#hash = Number(expected.hash)
    this.#expected = undefined
  }

  #refusal({ at }: FinalState): ChangedStateError {
    return new ChangedStateError(
      `${this.#protocolName} no longer gives the keys and values that the store in ${this.#directory} had at revision ${formatInteger(at)}: its code has changed, or it has lost committed writes. The data is kept. Go back to the old code, or use a new, empty directory. To accept the new store, delete ${finalStatePath(this.#directory)}, and the same file of each other node`,
    )
  }
}
