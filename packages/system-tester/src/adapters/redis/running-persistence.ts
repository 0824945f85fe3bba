import type { HostOrder } from '../../messages/lockstep.ts'
import type { Role } from '../../system/index.ts'
import {
  directiveIn,
  persistenceOf,
  turnsSnapshotsOff,
} from '../../system-files/redis-persistence.ts'

/** What `persistence.c` can be told. */
type LibraryOrder = HostOrder | 'add-save-point' | `set-save-points ${string}`

/** The save points of Redis 6.2 and later, and of Valkey. */
const defaultSave = '3600 1 300 100 60 10000'

/**
 * Follows the persistence of one Redis process, and turns the harness's orders into those of the library. With the default
 * snapshots, the server gets a save point only when it first needs one, so that a stored plan without snapshots keeps its
 * trace.
 */
export class RunningPersistence {
  /** The orders for the server's next step. */
  readonly orders: LibraryOrder[] = []
  /** The directives of persistence, as the program believes them to be. */
  readonly #values: { save: string; appendonly: string; dbfilename: string }
  #takesSnapshots: boolean
  #hasSavePoint: boolean
  /** Whether the server has the save points that a real one would have, instead of one that is never due. */
  #hasRealSavePoints: boolean

  constructor(config: Role['config'], hasSnapshot: boolean) {
    const { mode, savePoints, snapshotFile } = persistenceOf(config)
    this.#values = {
      save: (directiveIn(config, 'save') ?? defaultSave).match(/\d+/g)?.join(' ') ?? '',
      appendonly: mode === 'append-only file' ? 'yes' : 'no',
      dbfilename: snapshotFile,
    }
    this.#takesSnapshots = mode === 'snapshots'
    this.#hasSavePoint = savePoints !== undefined
    this.#hasRealSavePoints = savePoints !== undefined
    if (hasSnapshot) this.#addSavePoint()
  }

  /** Whether setting a directive to this value would change nothing. */
  readonly hasValue = (directive: string, value: string): boolean => {
    const name = directive.toLowerCase()
    if (name === 'appendonly') return this.#values.appendonly === value.toLowerCase()
    return (name === 'save' || name === 'dbfilename') && this.#values[name] === value
  }

  addOrder(order: HostOrder): void {
    this.#addSavePoint()
    if (this.#takesSnapshots || order === 'terminate') this.orders.push(order)
  }

  /** Follows a command of a client, which the server is about to get. */
  noteCommand([name = '', subcommand = '', ...rest]: readonly string[]): void {
    if (name.toUpperCase() === 'SAVE') this.#addSavePoint()
    const command = `${name} ${subcommand}`.toUpperCase()
    // Any pattern might match the directive.
    if (command === 'CONFIG GET' && rest.some((pattern) => /^save$|[*?[]/i.test(pattern)))
      this.#setRealSavePoints()
    for (let at = 0; command === 'CONFIG SET' && at + 1 < rest.length; at += 2)
      this.#noteDirective(rest[at]!.toLowerCase(), rest[at + 1]!)
  }

  #noteDirective(name: string, value: string): void {
    if (name === 'appendonly') this.#values.appendonly = value.toLowerCase()
    if (name !== 'save') return
    if (turnsSnapshotsOff(value)) {
      this.#values.save = ''
      this.#takesSnapshots = false
    } else this.#setRealSavePoints()
  }

  #addSavePoint(): void {
    if (this.#takesSnapshots && !this.#hasSavePoint) this.orders.push('add-save-point')
    this.#hasSavePoint = true
  }

  #setRealSavePoints(): void {
    if (this.#hasRealSavePoints || this.#values.save === '') return
    this.orders.push(`set-save-points ${this.#values.save}`)
    this.#hasRealSavePoints = true
    this.#hasSavePoint = true
  }
}
