import { positioned, type WordedOperation } from '@quorate/reports/explanation/explained-operations'
import type { ExplainedOperation } from '@quorate/reports/explanation/explanation'
import type {
  Action,
  HolderViolation,
  Moment,
  ReportedHolder,
} from '../harness/holders/holder-records.ts'
import { oldLeaderStepsDown } from '../harness/holders/leaders.ts'
import type { TestRun } from '../harness/test-run.ts'
import type { HostNames } from './host-names.ts'
import { isControl } from './routine-events.ts'

export const eventuallyOneLeader = 'eventually there is one leader'

export const lockIsAcquiredAgain = 'eventually the lock is acquired again'

export type HolderEvidence = Pick<HolderViolation, 'property' | 'holders' | 'actions' | 'endMicros'>

/** The acquisitions and actions that show a violation. A lock or an election that is stuck is shown by its last holders. */
export function holderEvidenceOf(
  { holders }: TestRun,
  property: string | undefined,
): HolderEvidence | undefined {
  const violation = holders?.violation ?? holders?.deferred.find((one) => one.property === property)
  if (violation) return violation
  if (property === lockIsAcquiredAgain && holders?.lastLock)
    return { property, holders: [holders.lastLock], actions: [] }
  if (!holders || property !== eventuallyOneLeader) return undefined
  const unsettled = [...holders.elections.values()].find(({ current }) => current.length !== 1)
  if (!unsettled?.last) return undefined
  const { current, last } = unsettled
  return { property, holders: current.length > 0 ? current : [last], actions: [] }
}

/** Names the declaration that would accept this violation, but only if no lock could have prevented the violation. */
export function unfencedRemarks(run: TestRun, { actions }: HolderEvidence): string[] {
  const { holders } = run
  const [current, stale] = actions
  if (!holders || !current || !stale || holders.leases.lock?.isUnfenced) return []
  const mayBeFenced =
    holders.staleActions.hasRefused(stale.holder) ||
    actions.some((one) => one.holder.token !== undefined || one.doubtfulResult !== undefined)
  const isStalled = actions.some((action) => holders.isAfterStall(action))
  return isStalled && !mayBeFenced && !hasAskedLockService(run, stale, current.holder)
    ? [
        'If the resource cannot refuse a former holder, add unfenced: true to lock, and the test accepts such a stall and looks for other bugs.',
      ]
    : []
}

/** Whether the host that had granted the lock answered a former holder after the successor's grant, and before the action began. */
function hasAskedLockService(
  { trace: { events } }: TestRun,
  { holder: { host, acquired }, begun }: Action,
  successor: ReportedHolder,
): boolean {
  const received = events
    .slice(0, begun.event + 1)
    .flatMap((event, number) =>
      event.kind === 'deliver' && event.who === host && event.message?.isData
        ? [{ event, number, message: event.message }]
        : [],
    )
  const service = received.findLast(({ number }) => number <= acquired.event)?.message.from
  return received.some(
    ({ event, message }) =>
      message.from === service &&
      message.sentIn > successor.acquired.event &&
      !isControl(event, events),
  )
}

type Point = Pick<Moment, 'position' | 'micros'>

/** Leaders that have not stepped down last until the end of the run, so that a picture shows how they overlap. */
export function holderOperations(
  { timeline }: TestRun,
  { property, holders, actions, endMicros = timeline.testMicros }: HolderEvidence,
  names: HostNames,
): ExplainedOperation[] {
  const worded = (
    { host }: ReportedHolder,
    request: string,
    result: string,
    from: Point,
    to = from,
  ): WordedOperation => ({
    client: names.of(host),
    request,
    outcome: 'ok',
    result,
    call: from.position,
    return: to.position,
    callMicros: from.micros,
    returnMicros: to.micros,
  })
  const stillLead =
    property === oldLeaderStepsDown || (property === eventuallyOneLeader && holders.length > 1)
  const end = { position: Number.MAX_SAFE_INTEGER, micros: endMicros }
  const operations = [
    ...holders.map((holder) => {
      const { isLeader, name, token, acquired } = holder
      const request = `${isLeader ? 'elected' : 'acquired'}('${name}')`
      return stillLead
        ? worded(holder, request, 'still leads', acquired, end)
        : worded(holder, request, token === undefined ? 'ok' : `token ${token}`, acquired)
    }),
    ...actions.map(({ holder, begun, to }) => worded(holder, 'act()', 'accepted', begun, to)),
  ]
  return positioned(operations, operations.length > 1 ? operations.length - 1 : -1)
}
