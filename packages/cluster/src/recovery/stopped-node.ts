import type { MemberIdentity } from '@quorate/core/members/member-identity'
import type { Protocol, StateMachine, StoredLog } from '@quorate/core/model'
import { DataLossError } from '../storage/log-format.ts'
import { defaultMaxSessions, SalvagedNode } from './salvaged-node.ts'

/** The data directory of a node that is not running. Reading it needs no quorum, and changes no data. */
export class StoppedNode {
  readonly directory: string
  readonly protocol: Protocol
  /** Undefined if the file `member` is damaged. */
  readonly identity: MemberIdentity | undefined
  /** As much of the log as could be read. */
  readonly log: StoredLog
  /** What is wrong with the files; undefined if they are intact. */
  readonly damage: string | undefined
  /** The parameter that the node ran with; undefined if an earlier release wrote the directory, or the file is damaged. */
  readonly maxSessions: number | undefined
  readonly #node: SalvagedNode

  /** @throws DirectoryInUseError, or LogDamageError if the directory holds no data that can be recovered */
  static async open(directory: string): Promise<StoppedNode> {
    return new StoppedNode(await SalvagedNode.open(directory))
  }

  private constructor(node: SalvagedNode) {
    this.#node = node
    this.directory = node.directory
    this.protocol = node.protocol
    this.identity = node.identity
    this.log = node.log
    this.damage = node.damage
    this.maxSessions = node.maxSessions
  }

  /** The index of the last entry that could be read. */
  get lastIndex(): number {
    return this.#node.lastIndex
  }

  /**
   * Restores the snapshot into an empty state machine, and applies the log.
   * @param assumedMaxSessions used if the directory does not record its value
   * @returns the client sessions, for `seedDataDirectory`
   * @throws DataLossError if the damage has left nothing to apply
   */
  replayInto(
    machine: StateMachine,
    assumedMaxSessions = defaultMaxSessions(this.protocol),
  ): Uint8Array {
    if (this.#node.hasNothing) throw new DataLossError(this.damage ?? '')
    return this.#node.ownLog.replayInto(machine, this.maxSessions ?? assumedMaxSessions)
  }
}
