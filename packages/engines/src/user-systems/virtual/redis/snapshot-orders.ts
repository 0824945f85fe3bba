import type { HostOrder } from '@quorate/core/user-systems/protocol/lockstep'
import { type Persistence, turnsSnapshotsOff } from '../../systems/redis-persistence.ts'

/** What `persistence.c` can be told. */
type LibraryOrder = HostOrder | 'add-save-point'

/**
 * Turns the harness's orders for one Redis process into those of the library. With the default snapshots, the server
 * gets its save point only when it first needs one, so that a stored plan without snapshots keeps its trace.
 */
export class SnapshotOrders {
  /** The orders for the server's next step. */
  readonly pending: LibraryOrder[] = []
  #isOn: boolean
  #hasSavePoint: boolean

  constructor({ mode, savePoints }: Persistence, hasSnapshot: boolean) {
    this.#isOn = mode === 'snapshots'
    this.#hasSavePoint = savePoints !== undefined
    if (hasSnapshot) this.#addSavePoint()
  }

  add(order: HostOrder): void {
    this.#addSavePoint()
    if (this.#isOn || order === 'terminate') this.pending.push(order)
  }

  /** Follows a command of a client, which the server is about to get. */
  noteCommand([name = '', ...rest]: readonly string[]): void {
    const command = name.toUpperCase()
    if (command === 'SAVE') this.#addSavePoint()
    if (command !== 'CONFIG' || rest[0]?.toUpperCase() !== 'SET') return
    const at = rest.findIndex((word, i) => i % 2 === 1 && word.toLowerCase() === 'save')
    const value = at < 0 ? undefined : rest[at + 1]
    if (value !== undefined && turnsSnapshotsOff(value)) this.#isOn = false
  }

  #addSavePoint(): void {
    if (this.#isOn && !this.#hasSavePoint) this.pending.push('add-save-point')
    this.#hasSavePoint = true
  }
}
