// The checks of the rules about elections and terms. You need not read or change this file.

import { appendOf, arrivalOf, majorityOf, type Rule, type Step } from './steps.ts'

const hasWon = ({ before, after }: Step) => before.role !== 'leader' && after.role === 'leader'

const isTimeout = ({ event }: Step, timer: string) =>
  event.kind === 'timeout' && event.timer === timer

/** A request for a vote, and what the rules of stages 2 and 5 ask about it. */
function voteRequestOf(step: Step) {
  const arrival = arrivalOf(step, 'requestVote')
  if (!arrival) return undefined
  const { from, message, votedFor, isStale } = arrival
  const { log } = step.before
  const lead = message.lastLogTerm - (log.at(-1)?.term ?? 0)
  const reply = step.sent.find((one) => one.message.kind === 'requestVoteReply')?.message
  return {
    ...arrival,
    isAllowed: !isStale && (votedFor === undefined || votedFor === from),
    isUpToDate: lead > 0 || (lead === 0 && message.lastLogIndex >= log.length),
    hasEmptyLogs: log.length === 0 && message.lastLogIndex === 0,
    isGranted: reply?.kind === 'requestVoteReply' && reply.voteGranted,
  }
}

function expectVote(step: Step, isDue: boolean, reason: string): void {
  const verb = (isGranted: boolean) => (isGranted ? 'grants' : 'refuses')
  const isGranted = voteRequestOf(step)?.isGranted === true
  const expected = `the node ${verb(isDue)} the vote, since ${reason}`
  step.expect(isGranted === isDue, expected, `it ${verb(isGranted)} it`)
}

const timersAndTerms: Rule[] = [
  {
    rule: '1.1',
    check(step) {
      if (step.event.kind !== 'start' && step.event.kind !== 'restart') return
      step.expectFields({ role: 'follower' })
      step.expectTimer('election', 'running')
    },
  },
  {
    rule: '1.2',
    check(step) {
      if (!isTimeout(step, 'election')) return
      const { currentTerm, log, host } = step.before
      const term = currentTerm + 1
      step.expectFields({ role: 'candidate', currentTerm: term, votedFor: host.self })
      step.expectFields({ votes: new Set([host.self]), leaderId: undefined })
      step.expectTimer('election', 'restarted')
      const last = { lastLogIndex: log.length, lastLogTerm: log.at(-1)?.term ?? 0 }
      step.expectSent(host.peers, { kind: 'requestVote', term, ...last })
    },
  },
  {
    rule: '1.3',
    check(step) {
      const arrival = arrivalOf(step)
      if (!arrival?.isLater) return
      const { from, message } = arrival
      step.expectFields({ currentTerm: message.term, role: 'follower' })
      const hasVoted = message.kind === 'requestVote' && step.after.votedFor === from
      if (!hasVoted) step.expectFields({ votedFor: undefined })
      if (message.kind !== 'appendEntries') step.expectFields({ leaderId: undefined })
    },
  },
  {
    rule: '1.3',
    check(step) {
      const arrival = arrivalOf(step)
      if (!arrival || arrival.isLater) return
      const { kind } = arrival.message
      step.expectUnchanged('currentTerm')
      if (kind !== 'requestVote') step.expectUnchanged('votedFor')
      if (kind !== 'appendEntries' && !hasWon(step)) step.expectUnchanged('role', 'leaderId')
    },
  },
]

// A vote that is granted or refused wrongly is reported before anything that follows from it.
const voting: Rule[] = [
  {
    rule: '1.4',
    check(step) {
      const request = voteRequestOf(step)
      if (!request) return
      step.expectSent([request.from], { kind: 'requestVoteReply', term: step.after.currentTerm })
      if (request.isAllowed && request.votedFor === undefined && request.hasEmptyLogs)
        expectVote(step, true, 'neither rule 2.1 nor rule 5.1 forbids it')
    },
  },
  {
    rule: '2.1',
    check(step) {
      const request = voteRequestOf(step)
      if (!request) return
      const { from, votedFor, isStale, hasEmptyLogs } = request
      if (isStale) expectVote(step, false, 'the request is of an earlier term')
      else if (votedFor === from) {
        if (hasEmptyLogs) expectVote(step, true, 'it has already voted for this candidate')
      } else if (votedFor !== undefined)
        expectVote(step, false, `it has voted for node ${votedFor} in this term`)
    },
  },
  {
    rule: '5.1',
    fromStage: 3,
    check(step) {
      const request = voteRequestOf(step)
      if (request?.isAllowed && request.isUpToDate && !request.hasEmptyLogs)
        expectVote(step, true, 'the candidate’s log is at least as up to date as its own')
    },
  },
  {
    rule: '5.1',
    check(step) {
      const request = voteRequestOf(step)
      if (request?.isAllowed && !request.isUpToDate)
        expectVote(step, false, 'its own log is more up to date than the candidate’s')
    },
  },
  {
    rule: '1.4',
    check(step) {
      const request = voteRequestOf(step)
      if (!request) return
      step.expectFields({ votedFor: request.isGranted ? request.from : request.votedFor })
      if (request.isGranted) step.expectTimer('election', 'restarted')
      else if (!request.isLater) step.expectTimer('election', 'unchanged')
    },
  },
]

const counting: Rule[] = [
  {
    rule: '1.5',
    check(step) {
      const reply = arrivalOf(step, 'requestVoteReply')
      if (reply?.role !== 'candidate' || reply.isStale) return
      const { votes: earlier, host } = step.before
      const votes = new Set([...earlier, ...(reply.message.voteGranted ? [reply.from] : [])])
      if (votes.size < majorityOf(step)) {
        const count = `${votes.size} of ${host.nodes.length} nodes have voted for it`
        step.expect(!hasWon(step), `the node stays a candidate: only ${count}`, 'it is the leader')
        return step.expectFields({ votes })
      }
      step.expectFields({ role: 'leader', leaderId: host.self })
      step.expectTimer('election', 'stopped')
    },
  },
  {
    rule: '2.2',
    check(step) {
      const reply = arrivalOf(step, 'requestVoteReply')
      if (!reply || (reply.role === 'candidate' && !reply.isStale)) return
      step.expectFields({ role: reply.role })
      if (reply.role === 'candidate') step.expectUnchanged('votes')
      if (reply.role === 'leader') step.expectUnchanged('nextIndex', 'matchIndex')
      step.expectNothingSent()
    },
  },
]

const leading: Rule[] = [
  {
    rule: '1.6',
    check(step) {
      const { role, currentTerm, host } = step.after
      const isHeartbeat = isTimeout(step, 'heartbeat') && step.before.role === 'leader'
      if (isHeartbeat) step.expectUnchanged('role', 'currentTerm', 'votedFor', 'leaderId')
      if (isHeartbeat || hasWon(step))
        step.expectSent(host.peers, { kind: 'appendEntries', term: currentTerm })
      if (role === 'leader') step.expectTimer('heartbeat', 'running')
    },
  },
  {
    rule: '1.7',
    check(step) {
      const append = appendOf(step)
      if (!append?.isConsistent) return
      step.expectFields({ role: 'follower', leaderId: append.from })
      step.expectTimer('election', 'restarted')
    },
  },
  {
    rule: '2.3',
    check(step) {
      const append = arrivalOf(step, 'appendEntries')
      if (!append?.isStale) return
      const term = step.before.currentTerm
      step.expectUnchanged('role', 'leaderId', 'log', 'commitIndex')
      step.expectTimer('election', 'unchanged')
      const reply = { kind: 'appendEntriesReply', term, success: false, matchIndex: 0 } as const
      step.expectSent([append.from], reply)
    },
  },
  {
    rule: '2.4',
    check(step) {
      if (step.event.kind !== 'message') return
      if (step.before.role !== 'leader' || step.after.role !== 'follower') return
      step.expectTimer('heartbeat', 'stopped')
      step.expectTimer('election', 'running')
    },
  },
  {
    rule: '1.1',
    check(step) {
      const arrival = arrivalOf(step)
      if (arrival?.isLater && step.before.role !== 'leader') step.expectTimer('election', 'running')
      const isReply = arrival?.message.kind.endsWith('Reply') && !arrival.isLater
      const isOther = step.event.kind === 'command' || isTimeout(step, 'heartbeat')
      if ((isReply || isOther) && !hasWon(step)) step.expectTimer('election', 'unchanged')
    },
  },
]

export const electionRules = [...timersAndTerms, ...voting, ...counting, ...leading]
