import { formatInteger } from '@quorate/primitives/quantity'
import type { EtcdStore } from '@quorate/state-machines/etcd'
import { hasState } from '../etcd/comparison/keys-hash.ts'
import { type FinalState, finalStatePath, readFinalState } from '../storage/final-state-file.ts'
import { LogDamageError } from '../storage/log-format.ts'
import type { SalvagedNode } from './salvaged-node.ts'

/** Checks that a recovery passes through the stores that the nodes of a user's protocol have recorded. */
export class RecordedStores {
  readonly #pending = new Map<SalvagedNode, FinalState>()

  constructor(nodes: readonly SalvagedNode[]) {
    for (const node of nodes) {
      // A damaged directory may have lost the entries of its record, and the report says so already.
      const recorded = node.damage === undefined ? readFinalState(node.directory) : undefined
      if (recorded) this.#pending.set(node, recorded)
    }
  }

  /** Call it after the snapshot and after each entry. @throws LogDamageError */
  compare(store: EtcdStore, isSnapshot: boolean): void {
    for (const [node, recorded] of this.#pending) {
      if (store.revision < recorded.at) continue
      const isSkipped = isSnapshot && store.revision > recorded.at
      if (!(isSkipped || hasState(store, recorded))) throw refusal(node, recorded)
      this.#pending.delete(node)
    }
  }

  /** @throws LogDamageError if the log has ended before a recorded revision */
  demandAllReached(): void {
    const [missed] = this.#pending
    if (missed) throw refusal(...missed)
  }
}

function refusal({ protocol, directory }: SalvagedNode, { at }: FinalState): LogDamageError {
  return new LogDamageError(
    `the stored log of ${protocol.name} does not give the keys and values that the store in ${directory} had at revision ${formatInteger(at)}. If you have changed the protocol, go back to the old code. To use this result all the same, delete ${finalStatePath(directory)}, and the same file of each other node`,
  )
}
