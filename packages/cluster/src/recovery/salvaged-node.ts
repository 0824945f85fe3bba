import { type Protocol, parameterValues, type StoredLog } from '@quorate/protocol-api'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { Session } from '@quorate/state-machines'
import { checkUsableAsSource } from '../etcd/comparison/corrupt-file.ts'
import { CombinedLog } from './combined-log.ts'
import { type DirectoryContents, readDirectory } from './directory-contents.ts'
import { sessionsIn } from './found-snapshots.ts'

/** One of the directories that a recovery reads. */
export class SalvagedNode {
  readonly directory: string
  readonly protocol: Protocol
  readonly identity: MemberIdentity | undefined
  readonly log: StoredLog
  readonly damage: string | undefined
  readonly maxSessions: number | undefined
  readonly contents: DirectoryContents
  /** The log that this directory gives alone. */
  readonly ownLog: CombinedLog
  /** The client sessions in the snapshot of that log. */
  readonly snapshotSessions: ReadonlyMap<number, Session>

  /** @throws DirectoryInUseError, or LogDamageError if the directory holds no data that can be recovered */
  static async open(directory: string): Promise<SalvagedNode> {
    checkUsableAsSource(directory)
    return new SalvagedNode(await readDirectory(directory))
  }

  private constructor(contents: DirectoryContents) {
    this.contents = contents
    this.ownLog = new CombinedLog([contents])
    this.snapshotSessions = this.ownLog.snapshot ? sessionsIn(this.ownLog.snapshot) : new Map()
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

  /** Whether the damage has left nothing to apply. */
  get hasNothing(): boolean {
    return this.damage !== undefined && this.ownLog.isEmpty
  }
}

export function defaultMaxSessions(protocol: Protocol): number {
  return parameterValues(protocol.node.schema.parameters, {}).maxSessions as number
}
