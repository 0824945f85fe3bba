import type { Checker, Micros, Moment, NodeId, Output, RequestId } from '@quorate/protocol-api'
import type { Answer } from '@quorate/state-machines/etcd/answer'
import {
  type Event,
  eventTypes,
  type RangeRequest,
  rangeResponse,
} from '@quorate/state-machines/etcd/messages'
import type { WatchCursor } from '@quorate/state-machines/etcd/watch'
import { NoEarlyLeaseExpiry } from './no-early-lease-expiry.ts'
import { ReplicasMatchLog } from './replicas-match-log.ts'
import { type Hearing, StoreChecker } from './store-checker.ts'
import { changeOf, type KeyChange, type PairChange, StoreModel } from './store-model.ts'
import { pairText, rangeText, refusedText, writeAnswerText } from './store-text.ts'

/** The guarantees of the MVCC store. Its clients report every response to these checkers. */
export class StoreCheckers {
  readonly reads: ReadsMatchLog
  readonly watches: WatchesComplete
  readonly revisions = new MonotonicRevisions()
  readonly lock = new MutualExclusion()
  /** These two are checked only where clients use the whole API. */
  readonly writes: WritesMatchLog | undefined
  readonly leases: NoEarlyLeaseExpiry | undefined
  readonly all: readonly Checker[]

  constructor(variedRequests = false) {
    const model = new StoreModel()
    this.writes = variedRequests ? new WritesMatchLog() : undefined
    this.leases = variedRequests ? new NoEarlyLeaseExpiry() : undefined
    this.reads = new ReadsMatchLog(model, this.writes, this.leases)
    this.watches = new WatchesComplete(model)
    const { reads, watches, revisions, lock, writes, leases } = this
    // `reads` applies each entry to the model, so it comes before the others.
    const further = writes && leases ? [writes, leases, new ReplicasMatchLog(model)] : []
    this.all = [reads, watches, revisions, lock, ...further]
  }
}

/** A read at a revision returns the values that the committed log gives its keys at that revision. */
class ReadsMatchLog extends StoreChecker {
  readonly property = 'reads match the log'
  readonly model: StoreModel
  private readonly writes: WritesMatchLog | undefined
  private readonly leases: NoEarlyLeaseExpiry | undefined
  private index = 0

  constructor(model: StoreModel, writes?: WritesMatchLog, leases?: NoEarlyLeaseExpiry) {
    super()
    this.model = model
    this.writes = writes
    this.leases = leases
  }

  output(node: NodeId, output: Output, moment?: Moment): void {
    if (output.kind !== 'committed' || output.index <= this.index) return
    this.index = output.index
    if (!output.applied) return
    const { model, writes, leases } = this
    model.onExpiry = leases && moment && ((lease) => leases.expired(node, lease, moment))
    const answer = model.apply(output.command)
    if (output.request) writes?.committed(output.request, answer(), model.revision)
  }

  /** Checks a read of one key by its value and revision alone. Kept for programs that call it. */
  read(hearing: Hearing, key: string, revision: number, found: KeyChange | undefined): void {
    this.compare(
      hearing,
      key,
      revision,
      changeText(found),
      changeText(this.model.at(key, revision)),
    )
  }

  readRange(hearing: Hearing, request: RangeRequest, answer: Answer): void {
    const { model } = this
    const revision = request.revision || answer.revision
    const isFuture = revision > answer.revision
    // A compaction creates no revision, so the response does not say whether it came before the latest one.
    if (answer.code !== 0 && (isFuture || revision < model.compacted)) return
    const isGone = isFuture || revision < model.compactedBefore(answer.revision)
    const got = answer.code === 0 ? rangeText(rangeResponse.decode(answer.body)) : refusedText
    const wanted = isGone ? 'no such revision' : rangeText(model.range(request, revision))
    const keys = request.rangeEnd === '' ? request.key : `${request.key} to ${request.rangeEnd}`
    this.compare(hearing, keys, revision, `'${got}'`, `'${wanted}'`)
  }

  private compare(
    hearing: Hearing,
    keys: string,
    revision: number,
    got: string,
    wanted: string,
  ): void {
    this.checks++
    if (got === wanted) return
    this.fail(
      `client ${hearing.client} read ${keys} at revision ${revision} and got ${got}, but the log has ${wanted}`,
      [hearing],
    )
  }
}

/** A watch reports exactly the changes of the log: all of them, in order, and once. */
class WatchesComplete extends StoreChecker {
  readonly property = 'watches are complete, in order and once'
  private readonly model: StoreModel
  /** By client: what it watches, and its progress. */
  private readonly watches = new Map<number, WatchCursor>()

  constructor(model: StoreModel) {
    super()
    this.model = model
  }

  created(client: number, cursor: WatchCursor): void {
    this.watches.set(client, { ...cursor })
  }

  /** @param next the node reports that the watch has received every change before this revision */
  received(hearing: Hearing, events: readonly Event[], next: number): void {
    const due = this.advance(hearing, next)
    for (let index = 0; index < Math.max(due.length, events.length); index += 1) {
      const [event, wanted] = [events[index], due[index]]
      // The previous value may have been compacted away.
      const mayLackPrevious =
        !event?.prevKv && (wanted?.kv?.modRevision ?? 0) <= this.model.compacted
      const got = eventText(event)
      if (got !== eventText(wanted && mayLackPrevious ? { ...wanted, prevKv: undefined } : wanted))
        this.failWatch(hearing, `got ${got} where ${eventText(wanted)} was due`)
    }
  }

  /** `created` for a watch of a prefix. Kept for programs that call it. */
  began(client: number, prefix: string, revision: number): void {
    this.created(client, { range: { start: prefix, end: `${prefix}\uffff` }, next: revision })
  }

  /** `received` for changes without versions and leases. Kept for programs that call it. */
  told(hearing: Hearing, changes: readonly KeyChange[], next: number): void {
    const due = this.advance(hearing, next).map(({ kv }) => kv && changeOf(kv))
    for (let index = 0; index < Math.max(due.length, changes.length); index += 1) {
      const [got, wanted] = [changes[index], due[index]].map(changeText)
      if (got !== wanted) this.failWatch(hearing, `got ${got} where ${wanted} was due`)
    }
  }

  /** The node reports that the watch is cancelled, because its next revision is compacted. */
  cancelled(hearing: Hearing): void {
    const { next } = this.watchOf(hearing)
    if (next >= this.model.compacted)
      this.failWatch(hearing, `was cancelled at revision ${next}, which is not compacted`)
  }

  /** Moves a watch to the revision `next`, and returns the events that were due on the way. */
  private advance(hearing: Hearing, next: number): Event[] {
    const watch = this.watchOf(hearing)
    if (next > Math.max(watch.next, this.model.revision + 1))
      this.failWatch(hearing, `skipped revision ${next - 1}, which does not exist yet`)
    const due = this.model.between(watch.next, next).flatMap((change) => dueEvent(watch, change))
    this.checks += due.length
    watch.next = Math.max(watch.next, next)
    return due
  }

  private failWatch(hearing: Hearing, what: string): void {
    this.fail(`the watch of client ${hearing.client} ${what}`, [hearing])
  }

  private watchOf({ client }: Hearing): WatchCursor {
    const watch = this.watches.get(client)
    if (watch === undefined) throw new Error(`client ${client} has no watch`)
    return watch
  }
}

function dueEvent(
  { range, prevKv, filters }: WatchCursor,
  { pair, previous }: PairChange,
): Event[] {
  const type = pair.version === 0 ? eventTypes.delete : eventTypes.put
  const isWatched = pair.key >= range.start && (range.end === undefined || pair.key < range.end)
  if (!isWatched || filters?.includes(type)) return []
  return [{ type, kv: pair, prevKv: prevKv ? previous : undefined }]
}

function eventText(event: Event | undefined): string {
  if (!event?.kv) return 'nothing'
  const { type, kv, prevKv } = event
  const over = prevKv ? ` over ${pairText(prevKv)}` : ''
  return `'${type === eventTypes.put ? 'put ' : ''}${pairText(kv)}${over}'`
}

function changeText(change: KeyChange | undefined): string {
  if (change === undefined) return 'nothing'
  const { key, value, revision } = change
  return `'${value === undefined ? `delete ${key}` : `put ${key} ${value}`}' of revision ${revision}`
}

type Seen = Hearing & { readonly revision: number }

/** A response never has a lower revision than one that any client had seen before the request was sent. */
class MonotonicRevisions extends StoreChecker {
  readonly property = 'monotonic revisions'
  private highest: Seen | undefined
  private readonly floors = new Map<number, Seen | undefined>()

  asked(client: number): void {
    this.floors.set(client, this.highest)
  }

  answered(hearing: Hearing, revision: number): void {
    const floor = this.floors.get(hearing.client)
    this.checks++
    if (floor && revision < floor.revision) {
      this.fail(
        `client ${hearing.client} got revision ${revision} from node ${hearing.node}, though it asked after client ${floor.client} had got revision ${floor.revision}`,
        [floor, hearing],
      )
    }
    if (revision > (this.highest?.revision ?? 0)) this.highest = { ...hearing, revision }
  }
}

/** Mutual exclusion: no two clients hold the lock at once, and fencing tokens increase. */
class MutualExclusion extends StoreChecker {
  readonly property = 'mutual exclusion'
  /** The number of times that the lock was acquired. */
  holders = 0
  private last: (Hearing & { readonly token: number; untilMicros: Micros }) | undefined

  /** A client takes the lock, or keeps it, until its lease may end. */
  holds(hearing: Hearing, token: number, untilMicros: Micros): void {
    const { last } = this
    this.last = { ...hearing, token, untilMicros }
    if (last?.client === hearing.client && last.token === token) return
    this.holders += 1
    if (last === undefined) return
    this.checks++
    const taken = `client ${hearing.client} took the lock with token ${token}`
    if (last.client !== hearing.client && hearing.timeMicros < last.untilMicros) {
      this.fail(`${taken} while client ${last.client} held it with a valid lease`, [last, hearing])
    } else if (token <= last.token) {
      this.fail(`${taken} after client ${last.client} had token ${last.token}`, [last, hearing])
    }
  }

  released(client: number): void {
    if (this.last?.client === client) this.last.untilMicros = 0
  }
}

/** The response to a write matches the model's at the write's index in the committed log. */
class WritesMatchLog extends StoreChecker {
  readonly property = 'writes match the log'
  /** By session: its latest write. A session has one write outstanding at a time. */
  private readonly due = new Map<number, { readonly sequence: number; readonly text: string }>()

  committed({ client, sequence }: RequestId, answer: string, revision: number): void {
    this.due.set(client, { sequence, text: `${answer} at revision ${revision}` })
  }

  answered(hearing: Hearing, request: RequestId, call: number, answer: Answer): void {
    const due = this.due.get(request.client)
    if (due?.sequence !== request.sequence) return
    const text = `${writeAnswerText(call, answer)} at revision ${answer.revision}`
    this.checks++
    if (text !== due.text)
      this.fail(`client ${hearing.client} got '${text}', but the log has '${due.text}'`, [hearing])
  }
}
