import { positioned, type WordedOperation } from '../../explanation/explained-operations.ts'
import type { ExplainedOperation } from '../../explanation/explanation.ts'
import type { HolderViolation, Moment, ReportedHolder } from '../harness/holders/holder-records.ts'
import type { TestRun } from '../harness/test-run.ts'
import type { HostNames } from './host-names.ts'

export const eventuallyOneLeader = 'eventually there is one leader'

/** The acquisitions and actions that show a violation. An election that has not settled is shown by its leaders. */
export function holderEvidenceOf(
  { holders }: TestRun,
  property: string | undefined,
): Pick<HolderViolation, 'holders' | 'actions'> | undefined {
  if (holders?.violation) return holders.violation
  if (!holders || property !== eventuallyOneLeader) return undefined
  const contested = [...holders.elections.values()].find(({ current }) => current.length > 1)
  return contested && { holders: contested.current, actions: [] }
}

export function holderOperations(
  { holders, actions }: Pick<HolderViolation, 'holders' | 'actions'>,
  names: HostNames,
): ExplainedOperation[] {
  const worded = (
    holder: ReportedHolder,
    request: string,
    result: string,
    from: Moment,
    to: Moment,
  ): WordedOperation => ({
    client: names.of(holder.host),
    request,
    outcome: 'ok',
    result,
    call: from.position,
    return: to.position,
    callMicros: from.micros,
    returnMicros: to.micros,
  })
  const operations = [
    ...holders.map((holder) => {
      const { isLeader, name, token, acquired } = holder
      const request = `${isLeader ? 'elected' : 'acquired'}('${name}')`
      return worded(
        holder,
        request,
        token === undefined ? 'ok' : `token ${token}`,
        acquired,
        acquired,
      )
    }),
    ...actions.map(({ holder, begun, to }) => worded(holder, 'act()', 'accepted', begun, to)),
  ]
  return positioned(operations, operations.length - 1)
}
