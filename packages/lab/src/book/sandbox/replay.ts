import { codeOf } from './link.ts'
import type { Action, ProtocolName } from './network/actions.ts'
import { startNetwork } from './network/networks.ts'
import type { SandboxNetwork } from './network/sandbox-network.ts'
import type { Snapshot } from './network/snapshot.ts'

/**
 * The reader's actions under one protocol. The simulator cannot go back, so after an undo it must start again. The
 * snapshots are kept, which lets the page show the undo at once, and repeat the run while the reader reads.
 */
export class Replay {
  readonly #protocol: ProtocolName
  #codes: readonly string[] = []
  /** The snapshot at index n shows the run after n actions. */
  readonly #snapshots: Snapshot[] = []
  #network: SandboxNetwork | undefined
  /** How many of the actions the network has carried out. */
  #done = 0

  constructor(protocol: ProtocolName) {
    this.#protocol = protocol
  }

  /** The snapshot of the start, and one after each action. */
  snapshotsOf(actions: readonly Action[]): readonly Snapshot[] {
    this.#follow(actions)
    while (this.#snapshots.length <= actions.length) this.#step(actions)
    return this.#snapshots
  }

  /** Brings the network one action closer to the end of the run. Returns false if it was there already. */
  catchUp(actions: readonly Action[]): boolean {
    this.#follow(actions)
    if (this.#network && this.#done === actions.length) return false
    this.#step(actions)
    return true
  }

  /** Forgets what belongs to other actions than these. */
  #follow(actions: readonly Action[]): void {
    const codes = actions.map(codeOf)
    let common = 0
    while (common < codes.length && codes[common] === this.#codes[common]) common += 1
    this.#codes = codes
    this.#snapshots.splice(common + 1)
    if (this.#done <= common) return
    this.#network = undefined
    this.#done = 0
  }

  #step(actions: readonly Action[]): void {
    if (this.#network) {
      this.#network.act(actions[this.#done] as Action)
      this.#done += 1
    } else this.#network = startNetwork(this.#protocol)
    this.#snapshots[this.#done] ??= this.#network.snapshot()
  }
}
