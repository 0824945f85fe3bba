import { Holders } from '../../../checkers/holders.ts'
import { LeaderInTime } from '../../../checkers/leader-in-time.ts'
import type { Checker, CheckerContext, ParameterValues } from '../../../model/index.ts'
import type { raftParameters } from '../raft.parameters.ts'
import type { Raft } from '../raft.ts'
import { CountedIsWritten } from './counted-is-written.ts'
import { ElectableLogs } from './electable-logs.ts'
import { ElectionSafety } from './election-safety.ts'
import { LeaderCompleteness } from './leader-completeness.ts'
import { LogMatching } from './log-matching.ts'
import { OneLease } from './one-lease.ts'
import { QuorumOnDisk } from './quorum-on-disk.ts'
import { SnapshotsMatchLog } from './snapshots-match-log.ts'
import { VoteDurability } from './vote-durability.ts'

/** Raft's own safety properties (figure 3.2). The checkers common to all log protocols are added later. */
export function raftCheckers(context: CheckerContext): Checker<Raft>[] {
  const { electionTimeoutMs, electionSpreadMs } = context.parameters as ParameterValues<
    typeof raftParameters
  >
  const holders = new Holders()
  return [
    new ElectionSafety(),
    new VoteDurability(),
    new LogMatching(),
    new CountedIsWritten(holders, context),
    new QuorumOnDisk(holders, context),
    new LeaderCompleteness(),
    new OneLease(),
    new SnapshotsMatchLog(context),
    new ElectableLogs(),
    new LeaderInTime<Raft>(context, electionTimeoutMs, electionSpreadMs, ({ role }) => {
      if (role === 'leader') return 'leads'
      return role === 'follower' ? 'follows' : 'stands'
    }),
  ]
}
