import { Holders } from '@quorate/properties/holders'
import { TimelyElection } from '@quorate/properties/timely-election'
import type { Checker, CheckerContext, ParameterValues } from '@quorate/protocol-api'
import type { raftParameters } from '../raft.parameters.ts'
import type { Raft } from '../raft.ts'
import { AcknowledgementsAreDurable } from './acknowledgements-are-durable.ts'
import { ElectableLogs } from './electable-logs.ts'
import { ElectionSafety } from './election-safety.ts'
import { ExclusiveLease } from './exclusive-lease.ts'
import { LeaderCompleteness } from './leader-completeness.ts'
import { LogMatching } from './log-matching.ts'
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
    new AcknowledgementsAreDurable(holders, context),
    new QuorumOnDisk(holders, context),
    new LeaderCompleteness(),
    new ExclusiveLease(),
    new SnapshotsMatchLog(context),
    new ElectableLogs(),
    new TimelyElection<Raft>(context, electionTimeoutMs, electionSpreadMs, ({ role }) => {
      if (role === 'leader') return 'leads'
      return role === 'follower' ? 'follows' : 'stands'
    }),
  ]
}
