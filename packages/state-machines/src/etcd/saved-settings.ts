import { savedAccounts } from './accounts.ts'
import { alarmMember } from './alarms.ts'
import { memberAttributes } from './messages.ts'
import { bigInt64, int64, list, message, nested } from './protobuf.ts'

/** The state of a store beside its keys and leases, as a snapshot holds it. */
export const savedSettings = message({
  accounts: nested(1, savedAccounts),
  alarms: list(nested(2, alarmMember)),
  leaseClock: bigInt64(3),
  largeAnswers: int64(4),
  clusterVersion: int64(5),
  members: list(nested(6, memberAttributes)),
})
