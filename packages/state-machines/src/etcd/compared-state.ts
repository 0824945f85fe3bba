import { savedAccounts } from './accounts.ts'
import { alarmActions, alarmMember, alarmRequest, alarmTypes } from './alarms.ts'
import { calls, encodeCall } from './calls.ts'
import type { Lease } from './leases.ts'
import { memberAttributes } from './messages.ts'
import { bigInt64, int64, list, message, nested } from './protobuf.ts'
import type { EtcdStore } from './store.ts'

const summary = message({
  revision: int64(1),
  compacted: int64(2),
  liveKeys: int64(3),
  accounts: nested(4, savedAccounts),
  alarms: list(nested(5, alarmMember)),
  members: list(nested(6, memberAttributes)),
})
const comparedLease = message({ id: bigInt64(1), ttlSeconds: int64(2) })

/** What clients can see of a store at one point in the log. The store may change while it is read. */
export interface ComparedState {
  readonly summary: Uint8Array
  /** The uncompacted changes in revision order. Only their concatenation is the same on all members. */
  readonly history: Iterable<Uint8Array>
  /** One item for each lease. Their order differs between a store that was restored and one that was not. */
  readonly leases: Iterable<Uint8Array>
}

/**
 * The log entry at which members capture their stores for a comparison. It lists the alarms, which changes nothing,
 * so members of every release can apply it. Clients' requests for that list never enter the log.
 */
export function comparisonMarker(id: bigint): Uint8Array {
  const request = { action: alarmActions.get, memberID: id, alarm: alarmTypes.corrupt }
  return encodeCall({ call: calls.alarm, request: alarmRequest.encode(request) })
}

/** Members that have applied the same log get the same bytes, even if their releases write different snapshots. */
export function comparedState(store: EtcdStore): ComparedState {
  const { history, leases, accounts, alarms, members } = store
  return {
    summary: summary.encode({
      revision: history.revision,
      compacted: history.compacted,
      liveKeys: history.live.count(''),
      accounts: accounts.saved(),
      alarms: alarms.raised,
      members: [...members.values()],
    }),
    history: history.keptRuns(),
    leases: encodedLeases(leases.captured()),
  }
}

function* encodedLeases([ids, leases]: [bigint[], Lease[]]): Generator<Uint8Array, void> {
  for (const [index, id] of ids.entries())
    yield comparedLease.encode({ id, ttlSeconds: (leases[index] as Lease).ttlSeconds })
}
