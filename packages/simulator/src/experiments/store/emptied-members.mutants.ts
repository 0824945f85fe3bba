import type { NodeId } from '@quorate/protocol-api'
import { FirstElection } from '@quorate/protocols/members/first-election'
import { KnownMembers } from '@quorate/protocols/members/known-members'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import { UnanimousStart } from '@quorate/protocols/members/unanimous-start'
import type { MemberChecks } from './member-process.ts'

/** The checks of a workload with emptied members, correct or with a planted bug; undefined for other workloads. */
export function memberChecksOf(workload: string | undefined): MemberChecks | undefined {
  switch (workload) {
    case 'store+emptied-members':
      return { KnownMembers, FirstElection }
    case 'store+directory-ids-ignored':
      return { KnownMembers: IgnoresDirectoryIds, FirstElection }
    case 'store+first-election-at-once':
      return { KnownMembers, FirstElection: DoesNotWait }
    case 'store+first-member-never-stops':
      return { KnownMembers: StopsOnlyWhenDialling, FirstElection: DoesNotWait }
    case 'store+unanimous-first-election':
      return { KnownMembers, FirstElection, UnanimousStart }
    case 'store+first-election-by-majority':
      return { KnownMembers, FirstElection, UnanimousStart: NeverWaits }
    case 'store+first-election-unconfirmed':
      return { KnownMembers, FirstElection, UnanimousStart: TrustsOwnIds }
    default:
      return undefined
  }
}

/** An emptied member is accepted, and votes although it has forgotten its votes and entries. */
class IgnoresDirectoryIds extends KnownMembers {
  override checkPeer(peer: NodeId, theirs: MemberIdentity, isOutgoing: boolean) {
    return super.checkPeer(peer, { ...theirs, directories: [] }, isOutgoing)
  }
}

/** An emptied first member may elect itself before a peer has dialled it. */
class DoesNotWait extends FirstElection {
  protected override get isPending(): boolean {
    return false
  }
}

/** Only an outgoing connection can stop a node, and an emptied first member dials nobody. */
class StopsOnlyWhenDialling extends KnownMembers {
  protected override provesLoss(peer: NodeId, theirs: MemberIdentity, isOutgoing: boolean) {
    return isOutgoing && super.provesLoss(peer, theirs, isOutgoing)
  }
}

/** A majority elects the first leader. */
class NeverWaits extends UnanimousStart {
  protected override get isConfirmed(): boolean {
    return true
  }
}

/** A node votes once it has stored all ids itself, although a voter that is away may lack one. */
class TrustsOwnIds extends UnanimousStart {
  protected override get isConfirmed(): boolean {
    return this.known.unknownMembers.length === 0
  }
}
