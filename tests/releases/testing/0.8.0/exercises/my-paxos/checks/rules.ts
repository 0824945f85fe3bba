// The checks of the rules in README.md. You need not read or change this file.

import type { ExerciseRule, ExerciseStep, Infer } from 'quorate'
import type { PaxosNode } from '../node.ts'

export type Message = Infer<(typeof PaxosNode)['schema']['message']>
type Step = ExerciseStep<PaxosNode, Message>
type Rule = ExerciseRule<PaxosNode, Message>

const isMajority = ({ before }: Step, nodes: ReadonlySet<number>) =>
  2 * nodes.size > before.host.nodes.length

/** The message that the step receives, if it has this kind. */
function arrivalOf<Kind extends Message['kind']>({ event }: Step, kind: Kind) {
  if (event.kind !== 'message' || event.message.kind !== kind) return undefined
  return { from: event.from, ...(event.message as Extract<Message, { kind: Kind }>) }
}

/** Whether `propose` or `timeout` has to call `startBallot`. */
function startsBallot({ event, before }: Step): boolean {
  const isFirst = before.proposal === undefined && before.decision === undefined
  return event.kind === 'timeout' || (event.kind === 'command' && isFirst)
}

/** The promise that the step receives, if it counts, and the highest vote with it. */
function promiseOf(step: Step) {
  const promise = arrivalOf(step, 'promise')
  const { role, ballot, promises, highestVote } = step.before
  if (promise?.ballot !== ballot || role !== 'candidate') return undefined
  const isHigher = (promise.vote?.ballot ?? 0) > (highestVote?.ballot ?? 0)
  return {
    promises: new Set([...promises, promise.from]),
    highestVote: isHigher ? promise.vote : highestVote,
  }
}

function expectIgnored(step: Step): void {
  step.expectNothingSent()
  step.expectUnchanged('role', 'proposal', 'decision', 'promised', 'vote')
}

function expectRole(step: Step, role: PaxosNode['role'], count: number, what: string): void {
  const reason = `${count} of ${step.before.host.nodes.length} nodes have ${what} its ballot`
  const { role: actual } = step.after
  step.expect(actual === role, `role is '${role}', since ${reason}`, `role is '${actual}'`)
}

const starting: Rule[] = [
  {
    rule: '5.1',
    check(step) {
      if (step.event.kind === 'timeout') {
        const isNew = step.after.ballot !== step.before.ballot
        step.expect(isNew, 'timeout calls startBallot', 'the node started no new ballot')
      }
      if (startsBallot(step)) step.expectTimer('retry', 'restarted')
      const { proposal, decision } = step.after
      if (proposal !== undefined && decision === undefined) step.expectTimer('retry', 'running')
    },
  },
  {
    rule: '1.1',
    check(step) {
      if (!startsBallot(step)) return
      const { ballot, promised, host } = step.before
      const size = host.nodes.length
      const next = (Math.floor(Math.max(ballot, promised) / size) + 1) * size + host.self
      step.expectFields({ ballot: next, role: 'candidate' })
      step.expectSent(host.nodes, { kind: 'prepare', ballot: next })
      if (step.event.kind === 'command') step.expectUnchanged('promised', 'vote')
    },
  },
  {
    rule: '5.2',
    check(step) {
      if (step.event.kind !== 'timeout') return
      step.expectFields({ promises: new Set(), accepts: new Set(), highestVote: undefined })
      step.expectUnchanged('promised', 'vote')
    },
  },
]

const accepting: Rule[] = [
  // From stage 4 on, an acceptor that stays silent has probably got one of the conditions wrong.
  {
    rule: '4.1',
    check(step) {
      const prepare = arrivalOf(step, 'prepare')
      if (!prepare || prepare.ballot <= step.before.promised) return
      const isIgnored = step.sent.length === 0 && step.after.promised === step.before.promised
      step.expect(!isIgnored, 'the node promises, since the ballot is above promised', 'it did not')
    },
  },
  {
    rule: '4.2',
    check(step) {
      const accept = arrivalOf(step, 'accept')
      if (!accept || accept.ballot < step.before.promised) return
      const isIgnored = step.sent.length === 0 && step.after.vote?.ballot !== accept.ballot
      step.expect(
        !isIgnored,
        'the node accepts, since the ballot is not below promised',
        'it did not',
      )
    },
  },
  {
    rule: '1.2',
    check(step) {
      const prepare = arrivalOf(step, 'prepare')
      if (!prepare || prepare.ballot <= step.before.promised) return
      const { from, ballot } = prepare
      step.expectFields({ promised: ballot })
      step.expectUnchanged('vote', 'ballot')
      step.expectSent([from], { kind: 'promise', ballot, vote: step.before.vote })
    },
  },
  {
    rule: '4.1',
    check(step) {
      const prepare = arrivalOf(step, 'prepare')
      if (prepare && prepare.ballot <= step.before.promised) expectIgnored(step)
    },
  },
  {
    rule: '2.2',
    check(step) {
      const accept = arrivalOf(step, 'accept')
      if (!accept || accept.ballot < step.before.promised) return
      const { from, ballot, value } = accept
      const expected = 'the node accepts, since rule 4.2 excludes only ballots below promised'
      step.expect(step.sent.length > 0, expected, 'it did not reply')
      step.expectFields({ vote: { ballot, value } })
      step.expectSent([from], { kind: 'accepted', ballot })
      step.expectUnchanged('ballot', 'decision')
    },
  },
  {
    rule: '4.2',
    check(step) {
      const accept = arrivalOf(step, 'accept')
      if (accept && accept.ballot < step.before.promised) expectIgnored(step)
    },
  },
  {
    rule: '4.3',
    check(step) {
      const accept = arrivalOf(step, 'accept')
      if (!accept || accept.ballot < step.before.promised) return
      step.expectFields({ promised: accept.ballot })
      // The order shows only in the records, once there are any.
      if (step.disks.at(-1)?.promised !== accept.ballot) return
      const isInOrder = step.disks.every(({ vote, promised }) => (vote?.ballot ?? 0) <= promised)
      step.expect(isInOrder, 'promised is set before vote', 'vote was set first')
    },
  },
]

const proposing: Rule[] = [
  {
    rule: '1.3',
    check(step) {
      if (arrivalOf(step, 'promise') && step.before.role !== 'candidate') expectIgnored(step)
      const { promises } = promiseOf(step) ?? {}
      if (!promises) return
      const hasWon = isMajority(step, promises)
      expectRole(step, hasWon ? 'leader' : 'candidate', promises.size, 'promised')
      if (!hasWon) step.expectFields({ promises })
      step.expectUnchanged('ballot', 'promised', 'vote', 'decision')
    },
  },
  {
    rule: '3.1',
    check(step) {
      const promise = promiseOf(step)
      if (promise) step.expectFields({ highestVote: promise.highestVote })
    },
  },
  {
    rule: '2.1',
    check(step) {
      const promise = promiseOf(step)
      if (!promise) return
      if (!isMajority(step, promise.promises)) return step.expectNothingSent()
      const { ballot, proposal, host } = step.before
      const value = promise.highestVote || !proposal ? {} : { value: proposal }
      step.expectSent(host.nodes, { kind: 'accept', ballot, ...value })
      if (!promise.highestVote) step.expectUnchanged('proposal')
    },
  },
  {
    rule: '3.2',
    check(step) {
      const promise = promiseOf(step)
      if (!promise?.highestVote || !isMajority(step, promise.promises)) return
      const { value } = promise.highestVote
      step.expectFields({ proposal: value })
      step.expectSent(step.before.host.nodes, { kind: 'accept', value })
    },
  },
  {
    rule: '2.3',
    check(step) {
      const accepted = arrivalOf(step, 'accepted')
      if (!accepted) return
      const { role, ballot, proposal, host } = step.before
      if (role !== 'leader') {
        step.expectUnchanged('accepts')
        return expectIgnored(step)
      }
      if (accepted.ballot !== ballot || !proposal) return
      const accepts = new Set([...step.before.accepts, accepted.from])
      const isChosen = isMajority(step, accepts)
      expectRole(step, isChosen ? 'idle' : 'leader', accepts.size, 'accepted')
      if (!isChosen) {
        step.expectFields({ accepts })
        return expectIgnored(step)
      }
      step.expectFields({ decision: proposal })
      step.expectSent(host.peers, { kind: 'decided', value: proposal })
      step.expectUnchanged('ballot', 'promised', 'vote')
    },
  },
  {
    rule: '2.3',
    check(step) {
      const decided = arrivalOf(step, 'decided')
      if (!decided) return
      step.expectFields({ decision: decided.value })
      step.expectUnchanged('ballot', 'promised', 'vote')
    },
  },
  {
    rule: '5.3',
    check(step) {
      const { role, ballot } = step.before
      const reply = role !== 'idle' && arrivalOf(step, role === 'leader' ? 'accepted' : 'promise')
      if (!reply || reply.ballot === ballot) return
      step.expectUnchanged('promises', 'accepts', 'highestVote')
      expectIgnored(step)
    },
  },
]

const durableFields = ['promised', 'vote', 'ballot'] as const

/** Of the fields that are declared durable, each must have the expected value in this state. */
function expectDurable(step: Step, where: string, actual: PaxosNode, expected: PaxosNode): void {
  for (const name of durableFields.filter((one) => step.durableFields.includes(one)))
    step.expectEqual(`${name} ${where}`, actual[name], expected[name])
}

const persisting: Rule[] = [
  {
    rule: '6.1',
    check(step) {
      for (const name of step.event.kind === 'restart' ? durableFields : [])
        step.expect(step.durableFields.includes(name), `${name} is durable`, 'it is not')
    },
  },
  {
    rule: '6.3',
    check(step) {
      if (step.event.kind === 'restart')
        expectDurable(step, 'after the restart', step.after, step.before)
    },
  },
  {
    rule: '6.2',
    check(step) {
      const where = 'as apply would rebuild it from the records'
      expectDurable(step, where, step.disks.at(-1) ?? step.after, step.after)
    },
  },
  {
    rule: '6.4',
    check(step) {
      for (const { message, disk } of step.sent)
        expectDurable(step, `on the disk when ${message.kind} leaves`, disk, step.after)
    },
  },
  {
    rule: '6.2',
    fromStage: 1,
    explain: (_step, _error, isInApply) =>
      isInApply && 'apply only assigns fields, since a restart calls it again for each record',
  },
]

/** It comes first, and in every stage, since the other rules would blame the method that wrote the record. */
const applying: Rule = {
  rule: '6.2',
  fromStage: 1,
  check(step) {
    const { disks } = step
    const isMixed = disks.slice(1).some((disk, i) => {
      const before = disks[i] as PaxosNode
      return disk.ballot !== before.ballot && disk.promised !== before.promised
    })
    const expected = 'apply changes only the field that its record is for'
    if (isMixed) step.expect(false, expected, 'one record changed both ballot and promised')
  },
}

export const rules = [applying, ...starting, ...accepting, ...proposing, ...persisting]
