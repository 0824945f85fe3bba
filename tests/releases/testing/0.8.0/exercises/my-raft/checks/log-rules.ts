// The checks of the rules about the log and the disk. You need not read or change this file.

import type { RaftNode } from '../node.ts'
import { appendOf, arrivalOf, logText, majorityOf, type Rule, type Step } from './steps.ts'

const expectLog = (step: Step, log: RaftNode['log']) =>
  step.expectEqual('the log', step.after.log, log, logText)

function expectIndexes(step: Step, peer: number, next?: number, match?: number): void {
  step.expectEqual(`matchIndex of node ${peer}`, step.after.matchIndex.get(peer), match)
  step.expectEqual(`nextIndex of node ${peer}`, step.after.nextIndex.get(peer), next)
}

function expectSameIndexes(step: Step, peers: readonly number[]): void {
  const { nextIndex, matchIndex } = step.before
  for (const peer of peers) expectIndexes(step, peer, nextIndex.get(peer), matchIndex.get(peer))
}

/** The `appendEntriesReply` that the step receives, if a leader must handle it. */
function replyOf(step: Step) {
  const reply = arrivalOf(step, 'appendEntriesReply')
  if (reply?.role !== 'leader' || reply.isStale) return undefined
  const { nextIndex, matchIndex } = step.before
  return { ...reply, next: nextIndex.get(reply.from) ?? 1, match: matchIndex.get(reply.from) ?? 0 }
}

/** The entries that a follower accepts in the step, and whether it has other entries after `prevLogIndex`. */
function acceptedOf(step: Step) {
  const append = appendOf(step)
  if (!append?.isConsistent) return undefined
  const { prevLogIndex, entries } = append.message
  const { log } = step.before
  const matchIndex = prevLogIndex + entries.length
  const isKnown = entries.every(({ term }, i) => log[prevLogIndex + i]?.term === term)
  return {
    ...append,
    matchIndex,
    hasOthers: log.slice(prevLogIndex).some(({ term }, i) => entries[i]?.term !== term),
    log: isKnown ? log : [...log.slice(0, prevLogIndex), ...entries],
  }
}

/** The highest index that a majority has after a successful reply, if that is not yet committed. */
function replicatedOf(step: Step) {
  if (!replyOf(step)?.message.success) return undefined
  const { log, commitIndex, currentTerm, host } = step.before
  const indexes = [log.length, ...host.peers.map((peer) => step.after.matchIndex.get(peer) ?? 0)]
  const index = indexes.sort((left, right) => right - left)[majorityOf(step) - 1] ?? 0
  if (index <= commitIndex) return undefined
  const isOld = (at: number) => log[at - 1]?.term !== currentTerm
  return { index, isOld: isOld(index), includesOld: isOld(commitIndex + 1) }
}

function expectCommitted(step: Step, commitIndex: number): void {
  step.expectFields({ commitIndex })
  const { lastApplied } = step.after
  const happened = `lastApplied is ${lastApplied}`
  step.expect(lastApplied === commitIndex, 'the node calls applyCommitted afterwards', happened)
}

const following: Rule[] = [
  {
    rule: '4.1',
    fromStage: 3,
    check(step) {
      if (!acceptedOf(step)) return
      const isRejected = step.sent.some(({ message }) => 'success' in message && !message.success)
      step.expect(!isRejected, 'the consistency check succeeds', 'the node replied success: false')
    },
  },
  {
    rule: '4.1',
    check(step) {
      const append = appendOf(step)
      if (!append || append.isConsistent) return
      const { term } = append.message
      const reply = { kind: 'appendEntriesReply', term, success: false, matchIndex: 0 } as const
      step.expectSent([append.from], reply)
      expectLog(step, step.before.log)
      step.expectUnchanged('commitIndex')
      step.expectFields({ role: 'follower', leaderId: append.from })
      step.expectTimer('election', 'restarted')
    },
  },
  {
    rule: '4.3',
    check(step) {
      const accepted = acceptedOf(step)
      if (accepted?.hasOthers) expectLog(step, accepted.log)
    },
  },
  {
    rule: '3.4',
    check(step) {
      const accepted = acceptedOf(step)
      if (!accepted) return
      const { from, message, matchIndex } = accepted
      if (!accepted.hasOthers) expectLog(step, accepted.log)
      const { term } = message
      step.expectSent([from], { kind: 'appendEntriesReply', term, success: true, matchIndex })
    },
  },
  {
    rule: '3.5',
    check(step) {
      const accepted = acceptedOf(step)
      if (!accepted) return
      const known = Math.min(accepted.message.leaderCommit, accepted.matchIndex)
      expectCommitted(step, Math.max(step.before.commitIndex, known))
    },
  },
]

const appending: Rule[] = [
  {
    rule: '3.1',
    check(step) {
      const { role, log, host } = step.before
      if (role === 'leader' || step.after.role !== 'leader') return
      for (const peer of host.peers) expectIndexes(step, peer, log.length + 1, 0)
    },
  },
  {
    rule: '3.2',
    check(step) {
      if (step.event.kind !== 'command') return
      const { command, request } = step.event
      const { role, currentTerm: term, log, host } = step.before
      step.expectUnchanged('role', 'currentTerm', 'votedFor')
      if (role === 'leader') {
        expectLog(step, [...log, { term, request, body: (command as { body: Uint8Array }).body }])
        step.expectSent(host.peers, { kind: 'appendEntries', term })
        const expected = 'the client gets no reply until its entry is committed'
        return step.expect(step.replies.length === 0, expected, 'the node replied at once')
      }
      const isRefused = step.replies.some(({ outcome }) => outcome.kind === 'refused')
      step.expect(isRefused, 'the node refuses the request', 'it did not call refuse')
      expectLog(step, log)
      step.expectNothingSent()
    },
  },
  {
    rule: '3.4',
    check(step) {
      if (step.event.kind === 'timeout' || (arrivalOf(step) && !appendOf(step)))
        expectLog(step, step.before.log)
    },
  },
]

const handlingReplies: Rule[] = [
  {
    rule: '3.6',
    check(step) {
      const reply = replyOf(step)
      const { role, host } = step.before
      if (role === 'leader' && step.after.role === 'leader')
        expectSameIndexes(
          step,
          host.peers.filter((peer) => peer !== reply?.from),
        )
      if (reply?.message.success && reply.message.matchIndex >= reply.match)
        expectIndexes(step, reply.from, reply.message.matchIndex + 1, reply.message.matchIndex)
      const ignored = reply ? undefined : arrivalOf(step, 'appendEntriesReply')
      if (!ignored) return
      step.expectNothingSent()
      step.expectUnchanged('commitIndex')
      if (!ignored.isLater) expectSameIndexes(step, host.peers)
    },
  },
  {
    rule: '4.2',
    check(step) {
      const reply = replyOf(step)
      if (!reply || reply.message.success) return
      const { from, next, match } = reply
      step.expectEqual(`matchIndex of node ${from}`, step.after.matchIndex.get(from), match)
      const [least, most] = [match + 1, Math.max(match + 1, next - 1)]
      const now = step.after.nextIndex.get(from) ?? 0
      const range = least === most ? `${most}` : `${most}, or lower but at least ${least}`
      const expected = `nextIndex of node ${from}, which was ${next}, is ${range}`
      step.expect(least <= now && now <= most, expected, `it is ${now}`)
      if (now < next) step.expectSent([from], { kind: 'appendEntries' })
    },
  },
  {
    rule: '4.4',
    check(step) {
      const reply = replyOf(step)
      if (reply?.message.success && reply.message.matchIndex < reply.match)
        expectSameIndexes(step, [reply.from])
    },
  },
]

const committing: Rule[] = [
  {
    rule: '6.1',
    check(step) {
      if (replicatedOf(step)?.isOld) step.expectUnchanged('commitIndex')
    },
  },
  {
    rule: '6.1',
    fromStage: 3,
    check(step) {
      const replicated = replicatedOf(step)
      if (replicated?.includesOld && !replicated.isOld) expectCommitted(step, replicated.index)
    },
  },
  {
    rule: '3.7',
    check(step) {
      const replicated = replicatedOf(step)
      if (replicated && !replicated.includesOld) expectCommitted(step, replicated.index)
      const isLeader = step.before.role === 'leader' && step.after.role === 'leader'
      if (isLeader && !replicated) step.expectUnchanged('commitIndex')
    },
  },
  {
    rule: '3.5',
    check(step) {
      const isFollowing = step.event.kind === 'restart' || appendOf(step)
      if (!isFollowing && !replicatedOf(step)) step.expectUnchanged('commitIndex')
    },
  },
  // After the rules that set nextIndex and commitIndex, since the message follows from those.
  {
    rule: '3.3',
    check(step) {
      const { role, log, nextIndex, commitIndex, currentTerm } = step.after
      for (const { to, message } of role === 'leader' ? step.sent : []) {
        if (message.kind !== 'appendEntries') continue
        const field = (name: string) => `${name} in the appendEntries to node ${to}`
        const previous = (nextIndex.get(to) ?? 1) - 1
        step.expectEqual(field('term'), message.term, currentTerm)
        step.expectEqual(field('prevLogIndex'), message.prevLogIndex, previous)
        step.expectEqual(field('prevLogTerm'), message.prevLogTerm, log[previous - 1]?.term ?? 0)
        const batch = log.slice(previous, previous + (message.entries.length || log.length))
        step.expectEqual(field('entries'), message.entries, batch, logText)
        // The leader may send before it has raised commitIndex all the way.
        if (message.leaderCommit < step.before.commitIndex || message.leaderCommit > commitIndex)
          step.expectEqual(field('leaderCommit'), message.leaderCommit, commitIndex)
      }
    },
  },
]

const durableFields = ['currentTerm', 'votedFor', 'log'] as const

/** Of the fields that are declared durable, each must have the expected value in this state. */
function expectDurable(step: Step, where: string, actual: RaftNode, expected: RaftNode): void {
  for (const name of durableFields.filter((one) => step.durableFields.includes(one))) {
    if (name === 'log') step.expectEqual(`the log ${where}`, actual.log, expected.log, logText)
    else step.expectEqual(`${name} ${where}`, actual[name], expected[name])
  }
}

const persisting: Rule[] = [
  {
    rule: '7.1',
    check(step) {
      for (const name of step.event.kind === 'restart' ? durableFields : [])
        step.expect(step.durableFields.includes(name), `${name} is durable`, 'it is not')
    },
  },
  {
    rule: '7.3',
    check(step) {
      if (step.event.kind === 'restart')
        expectDurable(step, 'after the restart', step.after, step.before)
    },
  },
  {
    rule: '7.2',
    check(step) {
      const where = 'as apply would rebuild it from the records'
      expectDurable(step, where, step.disks.at(-1) ?? step.after, step.after)
    },
  },
  {
    rule: '7.4',
    check(step) {
      for (const { message, disk } of step.sent)
        expectDurable(step, `on the disk when ${message.kind} leaves`, disk, step.after)
    },
  },
  {
    rule: '7.2',
    fromStage: 1,
    explain: (_step, _error, isInApply) =>
      isInApply && 'apply only assigns fields, since a restart calls it again for each record',
  },
]

/** `applyCommitted` throws this. */
// oxlint-disable-next-line error-text/no-matching -- a learner's copy throws it, and it only chooses the advice
const isBeyondLog = (error: string) => error.startsWith('commitIndex is ')
/** The host throws this for an index that is negative or not a number. */
// oxlint-disable-next-line error-text/no-matching -- only chooses the advice
const isBadIndex = (error: string) => error.includes('prevLogIndex')

// Some mistakes end in an exception before the step can be compared with the rules.
const throwing: Rule[] = [
  {
    rule: '4.1',
    explain: (step, error) =>
      isBeyondLog(error) &&
      appendOf(step)?.isConsistent === false &&
      'the consistency check fails, and the node commits nothing',
  },
  {
    rule: '3.5',
    explain: (step, error) =>
      isBeyondLog(error) &&
      acceptedOf(step) !== undefined &&
      'the node commits only entries that it has stored, up to the matchIndex of its reply',
  },
  {
    rule: '3.7',
    explain: (step, error) =>
      isBeyondLog(error) &&
      replyOf(step) !== undefined &&
      'commitIndex is the highest index that a majority has',
  },
  {
    rule: '3.1',
    fromStage: 1,
    explain: (step, error) =>
      isBadIndex(error) &&
      arrivalOf(step, 'requestVoteReply') !== undefined &&
      'nextIndex is set for every follower before a message is computed from it',
  },
  {
    rule: '4.2',
    explain: (step, error) =>
      isBadIndex(error) &&
      replyOf(step)?.message.success === false &&
      'nextIndex does not fall below matchIndex + 1',
  },
]

export const logRules = [
  ...following,
  ...appending,
  ...handlingReplies,
  ...committing,
  ...persisting,
  ...throwing,
]
