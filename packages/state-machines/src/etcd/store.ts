import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import type { StateMachine } from '@quorate/protocol-api/contract/state-machine'
import type { KeyValueCommand } from '../key-value-command.ts'
import { withoutPauses } from '../pieces.ts'
import { Accounts, accountChange } from './accounts.ts'
import { Alarms, alarmActions, alarmRequest, alarmResponse, alarmTypes } from './alarms.ts'
import { encodeAnswer } from './answer.ts'
import { type Command, calls, decodeCall } from './calls.ts'
import { isPlain, mayPut, operationOf } from './command-operation.ts'
import { Cost, type CostLimits } from './cost.ts'
import { encodingInSteps } from './encoding-in-steps.ts'
import { applyInherited, inheritedMark } from './inherited.ts'
import { LargeAnswers } from './large-answers.ts'
import { type LargeDeletion, largeDeletionIn } from './large-deletion.ts'
import { Leases } from './leases.ts'
import {
  clusterVersionRequest,
  compactionRequest,
  deleteResponse,
  leaseCheckpoint,
  leaseExpiry,
  leaseGrantRequest,
  leaseGrantResponse,
  leaseRevokeRequest,
  type MemberAttributes,
  memberAttributes,
  type Operation,
  putResponse,
  type RangeRequest,
  type RangeResponse,
  rangeRequest,
  rangeResponse,
  transactionResponse,
} from './messages.ts'
import { MvccHistory } from './mvcc-history.ts'
import { decideOperation, deleteRange, put, revokeLease, runBranch } from './operations.ts'
import { Permissions } from './permissions.ts'
import { type Message, noBytes } from './protobuf.ts'
import { ProtobufError } from './protobuf-reader.ts'
import { checkRevision, range } from './range-query.ts'
import { ReadTransaction } from './read-transaction.ts'
import { Refusal, refusal, refusals } from './refusal.ts'
import { savedSettings } from './saved-settings.ts'
import { readingSnapshot, type StoreState, snapshotPieces } from './snapshot.ts'
import { answerText, type TextStore } from './text-commands.ts'
import { checkKey, checkTransaction, isReadOnly } from './validation.ts'

/** Automatic compaction keeps this many revisions. It runs when the store has twice as many. */
export const keptRevisions = 100_000
/** A larger response is kept out of the session table: see `LargeAnswers`. */
const largeResponseBytes = 4_096
/** The approximate memory that a lease uses. */
const leaseBytes = 400

/** The cluster version of Quorate 0.2.0, which every store starts with. */
const firstClusterVersion = 2
export const latestClusterVersion = 3

function isKeyValueStoreCommand(command: Uint8Array): boolean {
  return (command[0] ?? 0) < calls.range
}

/**
 * A replicated MVCC key-value store that behaves like etcd's. Keys and values are bytes. Each transaction
 * that changes something creates a revision, and every revision since the last compaction can be read and
 * watched.
 *
 * Results are encoded `Answer`s.
 */
export class EtcdStore implements StateMachine, TextStore {
  history = new MvccHistory()
  leases = new Leases()
  accounts = new Accounts()
  readonly alarms = new Alarms()
  readonly largeAnswers = new LargeAnswers()
  /**
   * The id of the only clock that may expire leases. A new leader sets its own, which fences off the
   * earlier leader's expiries.
   */
  leaseClock = 0n
  /**
   * The version that all members support. The leader raises it through the log. Until then, commands must
   * have the same effect as in the oldest version, so that an old log replays as it was applied.
   */
  clusterVersion = firstClusterVersion
  /** The names and client URLs that members have published, by member id. */
  members = new Map<bigint, MemberAttributes>()

  /** @internal Called as a `comparisonMarker` is applied, with its id. */
  onComparisonMarker: ((id: bigint) => void) | undefined = undefined

  private largeDeletion: LargeDeletion | undefined = undefined

  get revision(): number {
    return this.history.revision
  }

  /** @internal Whether clients have stored nothing so far. The members' own entries do not count. */
  get isUnused(): boolean {
    const { users, roles } = this.accounts
    return this.revision === 1 && this.leases.size + users.size + roles.size === 0
  }

  /** Whether the log has raised the cluster version, so that commands may use its features. */
  get isUpgraded(): boolean {
    return this.clusterVersion >= latestClusterVersion
  }

  /** The approximate memory that the data uses. Replicas may differ for a while after a compaction. */
  get sizeBytes(): number {
    return this.history.bytes + this.leases.size * leaseBytes
  }

  prepare(command: Uint8Array): boolean {
    const inProgress = this.largeDeletion?.command === command ? this.largeDeletion : undefined
    const deletion = inProgress ?? largeDeletionIn(this, command)
    const isReady = !deletion || this.history.prepareBulkDeletion(deletion.range, deletion.lease)
    this.largeDeletion = isReady ? undefined : deletion
    return isReady
  }

  apply(command: Uint8Array): Uint8Array {
    if (isKeyValueStoreCommand(command)) {
      const answer =
        command[0] === inheritedMark
          ? applyInherited(this, this.history, command)
          : answerText(this, command, true)
      this.finishRevision()
      return answer
    }
    return this.encodedResponse(() => {
      const response = this.execute(decodeCall(command))
      this.finishRevision()
      return response
    })
  }

  /** All changes of one command form one revision, which becomes visible when the command ends. */
  private finishRevision(): void {
    const { history } = this
    if (history.newest > history.revision) history.revision = history.newest
    if (history.revision - history.compacted > 2 * keptRevisions) {
      history.compact(history.revision - keptRevisions)
    }
  }

  /** Serves a range request or a read-only transaction. */
  query(request: Uint8Array): Uint8Array {
    if (isKeyValueStoreCommand(request)) return answerText(this, request, false)
    return this.encodedResponse(() => {
      const command = decodeCall(request)
      if (command.call === calls.range) return this.execute(command)
      const operation = operationOf(command)
      if (!(operation?.requestTxn && isReadOnly(operation.requestTxn))) {
        throw new Refusal(3, 'a query must be read-only')
      }
      this.checkAllowed(operation, command.user)
      return transactionResponse.encode(
        runBranch(this, decideOperation(this, operation, this.newCost())),
      )
    })
  }

  /** @throws Refusal */
  range(request: RangeRequest, user: string | undefined): RangeResponse {
    checkKey(request)
    this.checkAllowed({ requestRange: request }, user)
    checkRevision(this.history, request)
    return range(this.history, request, this.newCost())
  }

  /**
   * Validates a range request or a read-only transaction, and opens a view of the current revision for it.
   * @throws Refusal
   */
  beginRead(
    operation: Partial<Operation>,
    user: string | undefined,
    limits: CostLimits,
  ): ReadTransaction {
    if (operation.requestRange) checkKey(operation.requestRange)
    if (operation.requestTxn) checkTransaction(operation.requestTxn)
    // As in etcd, an alarm refuses only what goes through the log.
    this.rightsOf(user).demandOperation(operation, this.newCost())
    return new ReadTransaction(this.history, new Cost(limits))
  }

  /** Since cluster version 3, each node enforces its own limits before it proposes a command. */
  private newCost(): Cost {
    return new Cost(this.isUpgraded ? 'unlimited' : 'limited')
  }

  /** @throws Refusal if authentication is enabled and there is no such user */
  rightsOf(user: string | undefined): Permissions {
    return new Permissions(this.accounts, this.leases, user)
  }

  /**
   * Estimates how many keys a command would read or write if it were applied now.
   * @throws Refusal or ProtobufError if the command is malformed or exceeds `limits`
   */
  keysTouchedBy(command: Command, limits?: CostLimits): number {
    if (command.call === calls.leaseRevoke) {
      return this.leases.get(leaseRevokeRequest.decode(command.request).ID)?.keys.size ?? 0
    }
    const mayFillLease = limits !== undefined && this.leases.peakKeys >= limits.maxLeaseKeys
    const isSimple = command.call === calls.put && !this.accounts.isEnabled && !mayFillLease
    const operation = isSimple ? undefined : operationOf(command)
    if (operation === undefined) return 1
    const cost = limits && this.isUpgraded ? new Cost(limits) : this.newCost()
    try {
      this.rightsOf(command.user).demandOperation(operation, cost)
      decideOperation(this, operation, cost)
    } catch (error) {
      // Other errors depend on the state, so they are reported when the command is applied.
      if (!(error instanceof Refusal) || (cost.isExceeded && !cost.isVersion2)) throw error
    }
    return cost.keys
  }

  snapshot(): Uint8Array {
    const writer = new Writer()
    for (const piece of this.pieces()) writer.raw(piece)
    return writer.finish()
  }

  /** A point-in-time snapshot, in chunks. The store may change while it is read. */
  pieces(): Generator<Uint8Array, void> {
    return snapshotPieces(this.history, this.leases, this.settings())
  }

  restore(snapshot: Uint8Array): void {
    withoutPauses(this.restoring([snapshot]))()
  }

  *restoring(pieces: Iterable<Uint8Array>): Generator<void, () => void> {
    const state = yield* readingSnapshot(pieces)
    return () => this.adopt(state)
  }

  /** Encodes the replicated state other than keys and leases, for a snapshot. */
  protected settings(): Uint8Array {
    return savedSettings.encode({
      accounts: this.accounts.saved(),
      alarms: this.alarms.raised,
      leaseClock: this.leaseClock,
      largeAnswers: this.largeAnswers.count,
      clusterVersion: this.clusterVersion === firstClusterVersion ? 0 : this.clusterVersion,
      members: [...this.members.values()],
    })
  }

  protected adopt({ history, leases, settings }: StoreState): void {
    const saved = savedSettings.decode(settings)
    this.history = history
    this.leases = leases
    this.accounts = new Accounts(saved.accounts)
    this.alarms.raised = saved.alarms
    this.leaseClock = saved.leaseClock
    this.largeAnswers.count = saved.largeAnswers
    this.clusterVersion = saved.clusterVersion || firstClusterVersion
    this.members = new Map(saved.members.map((member) => [member.ID, member]))
  }

  /** Not supported: this store is for log protocols, which never roll back an applied command. */
  undo(): void {
    throw new Error('this store cannot undo a command, so it does not support chain protocols')
  }

  forgetUndo(): void {}

  /** Runs a request, and encodes its response or its error with the current revision. */
  private encodedResponse(respond: () => Uint8Array | Refusal): Uint8Array {
    try {
      const response = respond()
      return encodeAnswer(this.revision, response)
    } catch (error) {
      const isMalformed = error instanceof ProtobufError || error instanceof DecodeError
      const rejection = isMalformed ? new Refusal(3, error.message) : error
      if (!(rejection instanceof Refusal)) throw error
      return encodeAnswer(this.revision, rejection)
    }
  }

  private execute(command: Command): Uint8Array | Refusal {
    const { call, request, user } = command
    const operation = operationOf(command)
    if (operation) return this.executeOperation(operation, user)
    switch (call) {
      case calls.range:
        return rangeResponse.encode(this.range(rangeRequest.decode(request), user))
      case calls.leaseGrant: {
        this.rightsOf(user)
        if (this.alarms.has(alarmTypes.noSpace)) throw refusal('noSpace')
        const { ID, TTL } = leaseGrantRequest.decode(request)
        this.leases.grant(ID, TTL, this.isUpgraded ? this.leases.lastSerial + 1 : 0)
        return leaseGrantResponse.encode({ ID, TTL })
      }
      case calls.leaseRevoke: {
        const { ID } = leaseRevokeRequest.decode(request)
        this.rightsOf(user).demandLease('write', ID)
        this.revoke(ID)
        return noBytes
      }
      default:
        this.rightsOf(user).demandRoot()
        return this.executeAsRoot(command)
    }
  }

  private executeAsRoot({ call, request }: Command): Uint8Array {
    switch (call) {
      case calls.alarm: {
        const decoded = alarmRequest.decode(request)
        if (decoded.action === alarmActions.get) this.onComparisonMarker?.(decoded.memberID)
        return alarmResponse.encode({ alarms: this.alarms.answer(decoded) })
      }
      case calls.compact:
        this.compact(compactionRequest.decode(request).revision)
        return noBytes
      case calls.accounts:
        this.accounts.apply(accountChange.decode(request))
        return noBytes
      case calls.leaseClock:
        this.leaseClock = leaseExpiry.decode(request).clock
        return noBytes
      case calls.leaseExpiry: {
        const { clock, leases } = leaseExpiry.decode(request)
        for (const id of leases)
          if (clock === this.leaseClock && this.leases.has(id)) this.revoke(id)
        return noBytes
      }
      case calls.leaseCheckpoint: {
        const checkpoint = leaseCheckpoint.decode(request)
        // A checkpoint whose proposer timed out may be applied after a later one.
        if (checkpoint.clock !== this.leaseClock || checkpoint.timeMs <= this.leases.timeMs)
          throw new Refusal(9, 'the lease checkpoint is out of date')
        this.leases.checkpoint(checkpoint)
        return noBytes
      }
      case calls.clusterVersion:
        this.clusterVersion = Math.max(
          this.clusterVersion,
          clusterVersionRequest.decode(request).version,
        )
        return noBytes
      case calls.publish: {
        const member = memberAttributes.decode(request)
        if (member.name === '' && member.clientURLs.length === 0) this.members.delete(member.ID)
        else this.members.set(member.ID, member)
        return noBytes
      }
      default:
        throw new Refusal(3, `unknown request type ${call}`)
    }
  }

  private executeOperation(
    operation: Partial<Operation>,
    user: string | undefined,
  ): Uint8Array | Refusal {
    const { requestPut, requestDeleteRange } = operation
    this.checkAllowed(operation, user)
    // Outside a transaction, etcd looks for the lease before it looks for the key.
    if (requestPut?.lease && !this.leases.has(requestPut.lease)) throw refusal('leaseMissing')
    if (requestPut && isPlain(requestPut)) {
      put(this, requestPut)
      return noBytes
    }
    const cost = this.newCost()
    const decided = decideOperation(this, operation, cost)
    const respond = <T>(type: Message<T>, response: T) =>
      user !== undefined && cost.answerBytes > largeResponseBytes
        ? this.largeAnswers.keep(
            () => type.encode(response),
            cost,
            () => encodingInSteps(type, response),
          )
        : type.encode(response)
    if (requestPut) return respond(putResponse, put(this, requestPut))
    if (requestDeleteRange) return respond(deleteResponse, deleteRange(this, requestDeleteRange))
    return respond(transactionResponse, runBranch(this, decided))
  }

  /** @throws Refusal if the user lacks a permission, or an alarm forbids the operation */
  private checkAllowed(operation: Partial<Operation>, user: string | undefined): void {
    this.rightsOf(user).demandOperation(operation, this.newCost())
    if (this.alarms.has(alarmTypes.corrupt)) throw refusal('corrupt')
    if (this.alarms.has(alarmTypes.noSpace) && mayPut(operation)) throw refusal('noSpace')
  }

  protected compact(revision: number): void {
    if (revision <= this.history.compacted) throw refusal('compacted')
    if (revision > this.revision) throw refusal('futureRevision')
    this.history.compact(revision)
  }

  protected revoke(lease: bigint): void {
    revokeLease(this, lease)
    this.finishRevision()
  }

  // ── For the commands of `KeyValueStore`, which are not authenticated. ──

  rejectionReason(kind: KeyValueCommand['kind']): string | undefined {
    if (this.accounts.isEnabled) return refusals.userEmpty[1]
    if (this.alarms.has(alarmTypes.corrupt)) return refusals.corrupt[1]
    const addsData = kind === 'put' || kind === 'compareAndSwap'
    return addsData && this.alarms.has(alarmTypes.noSpace) ? refusals.noSpace[1] : undefined
  }

  valueOf(key: string): string | undefined {
    return this.history.at(key, Number.POSITIVE_INFINITY)?.value
  }

  *keysFrom(prefix: string): Generator<string, void> {
    for (const [key] of this.history.live.from(prefix)) {
      if (!key.startsWith(prefix)) break
      yield key
    }
  }

  write(key: string, value: string | undefined): void {
    if (value === undefined) deleteRange(this, { key, rangeEnd: '', prevKv: false })
    else put(this, { key, value, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false })
  }
}
