import type { MemberIdentity } from '@quorate/core/members/member-identity'
import {
  type Protocol,
  parameterValues,
  type StateMachine,
  type StoredLog,
} from '@quorate/core/model'
import { checkUsableAsSource } from '../etcd/comparison/corrupt-file.ts'
import { DataLossError } from '../storage/log-format.ts'
import { CombinedLog } from './combined-log.ts'
import { type DirectoryContents, readDirectory } from './directory-contents.ts'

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
  /** @internal */
  readonly contents: DirectoryContents
  /** @internal The log that this directory gives alone. */
  readonly ownLog: CombinedLog

  /** @throws DirectoryInUseError, or LogDamageError if the directory holds no data that can be recovered */
  static async open(directory: string): Promise<StoppedNode> {
    checkUsableAsSource(directory)
    return new StoppedNode(await readDirectory(directory))
  }

  private constructor(contents: DirectoryContents) {
    this.contents = contents
    this.ownLog = new CombinedLog([contents])
    this.directory = contents.directory
    this.protocol = contents.protocol
    this.identity = contents.identity
    this.log = this.ownLog.stored
    this.damage = contents.damage.join('; ') || undefined
    this.maxSessions = contents.maxSessions
  }

  /** The index of the last entry that could be read. */
  get lastIndex(): number {
    return this.ownLog.lastIndex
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
    if (this.damage !== undefined && this.lastIndex === 0) throw new DataLossError(this.damage)
    return this.ownLog.replayInto(machine, this.maxSessions ?? assumedMaxSessions)
  }
}

export function defaultMaxSessions(protocol: Protocol): number {
  return parameterValues(protocol.node.schema.parameters, {}).maxSessions as number
}
