import type { NodeId, RequestId } from '@quorate/protocol-api'
import { type Command, Configuration, Entry } from './raft.messages.ts'
import { Flow } from './raft.state.ts'
import type { Raft } from './raft.ts'
import { handOver } from './transfer.ts'

/**
 * Membership changes by joint consensus (dissertation, §4.3): C_old, then C_old,new, then C_new. Each is
 * an entry of the log, in force as soon as it is there. New voters first catch up as learners
 * (§4.2.1), so that the change does not leave a quorum waiting for them.
 */
export function proposeConfiguration(
  raft: Raft,
  command: Command<'configure'>,
  request: RequestId,
): void {
  const reason = refusalReason(raft, command)
  if (reason !== undefined) {
    raft.refuse(request, reason)
    return
  }
  // A change that is still waiting for its learners has not begun, so a new one replaces it.
  const replaced = takeChange(raft)
  if (replaced !== undefined) raft.refuse(replaced, 'replaced by another change')
  const { voters, learners } = command
  raft.change = {
    voters: [...voters].sort((a, b) => a - b),
    learners: [...learners].sort((a, b) => a - b),
    client: request.client,
    sequence: request.sequence,
    catchUpIndex: raft.lastIndex,
    roundStartedAt: raft.host.now(),
  }
  const newcomers = voters.filter((voter) => !raft.members.includes(voter))
  if (newcomers.length > 0) addLearners(raft, newcomers)
  else continueChange(raft)
}

/** The reason to refuse this membership change, or undefined if it may start. */
function refusalReason(raft: Raft, { voters, learners }: Command<'configure'>): string | undefined {
  if (raft.isJoint || raft.commitIndex < raft.configurationIndex) return 'change in progress'
  if (!raft.hasCommittedInTerm()) return 'leader not ready'
  if (voters.length === 0) return 'no voters'
  const named = [...voters, ...learners]
  if (named.some((node) => !raft.host.nodes.includes(node))) return 'unknown node'
  if (new Set(named).size < named.length) return 'a node named twice'
  return undefined
}

function addLearners(raft: Raft, newcomers: readonly NodeId[]): void {
  const { voters, learners } = raft.configuration
  appendConfiguration(
    raft,
    { voters, learners: [...learners, ...newcomers].sort((a, b) => a - b), oldVoters: [] },
    undefined,
  )
}

/** Takes the next step of a change, when the one before it is committed. */
export function continueChange(raft: Raft): void {
  if (raft.role !== 'leader' || raft.commitIndex < raft.configurationIndex) return
  const { voters, learners } = raft.configuration
  if (raft.isJoint) {
    appendConfiguration(raft, { voters, learners, oldVoters: [] }, takeChange(raft))
  } else if (raft.change !== undefined) {
    if (newVotersCaughtUp(raft, raft.change)) beginTransition(raft, raft.change)
  } else if (!raft.isVoter(raft.host.self)) {
    // The leader steps down once the change that removes it is committed (§4.2.2).
    handOver(raft)
    raft.stepDown(raft.currentTerm)
  }
}

/** Ends the change that waits for its new voters, and returns the request that asked for it. */
function takeChange(raft: Raft): RequestId | undefined {
  const { change } = raft
  raft.change = undefined
  return change && { client: change.client, sequence: change.sequence }
}

type Change = NonNullable<Raft['change']>

function beginTransition(raft: Raft, { voters, learners }: Change): void {
  const next = raft.transitionTo(voters, learners)
  appendConfiguration(raft, next, next.oldVoters.length > 0 ? undefined : takeChange(raft))
}

/**
 * New voters catch up in rounds (§4.2.1). A round lasts until they have all that the leader's log held
 * when it began. When one takes no longer than an election timeout, they are close enough.
 */
function newVotersCaughtUp(raft: Raft, change: Change): boolean {
  let slowest = raft.lastIndex
  for (const voter of change.voters) {
    if (!raft.isVoter(voter)) slowest = Math.min(slowest, raft.matchIndex[voter] as number)
  }
  if (slowest < change.catchUpIndex) return false
  const now = raft.host.now()
  if (slowest === raft.lastIndex || now - change.roundStartedAt <= raft.minimumElectionTimeout) {
    return true
  }
  change.catchUpIndex = raft.lastIndex
  change.roundStartedAt = now
  return false
}

function appendConfiguration(
  raft: Raft,
  values: Parameters<typeof Configuration>[0],
  request: RequestId | undefined,
): void {
  const before = raft.members
  const index = raft.lastIndex + 1
  const configuration = Configuration(values)
  const content = { kind: 'configuration', configuration, request } as const
  raft.append(index, [Entry({ term: raft.currentTerm, content })])
  for (const member of raft.members) {
    if (before.includes(member)) continue
    raft.nextIndex[member] = index
    raft.matchIndex[member] = 0
    raft.acknowledgedRound[member] ??= 0
    raft.flows[member] = Flow.initial()
  }
  raft.replicate()
}
