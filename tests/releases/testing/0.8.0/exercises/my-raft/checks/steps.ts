// What the checks of the rules need to know about a step of a node. You need not read or change this file.

import type { ExerciseRule, ExerciseStep, Infer } from 'quorate'
import type { RaftNode } from '../node.ts'

export type Message = Infer<(typeof RaftNode)['schema']['message']>
export type Step = ExerciseStep<RaftNode, Message>
export type Rule = ExerciseRule<RaftNode, Message>

export const majorityOf = ({ before }: Step) => Math.floor(before.host.nodes.length / 2) + 1

/** The message that the step receives, if it has this kind, with the node's role and vote once rule 1.3 has been applied. */
export function arrivalOf<Kind extends Message['kind']>({ event, before }: Step, kind?: Kind) {
  if (event.kind !== 'message' || (kind !== undefined && event.message.kind !== kind))
    return undefined
  const isLater = event.message.term > before.currentTerm
  return {
    from: event.from,
    message: event.message as Extract<Message, { kind: Kind }>,
    isLater,
    isStale: event.message.term < before.currentTerm,
    role: isLater ? ('follower' as const) : before.role,
    votedFor: isLater ? undefined : before.votedFor,
  }
}

/** The `appendEntries` that the step receives, unless it is of an earlier term. */
export function appendOf(step: Step) {
  const arrival = arrivalOf(step, 'appendEntries')
  if (!arrival || arrival.isStale) return undefined
  const { prevLogIndex, prevLogTerm } = arrival.message
  const isConsistent = prevLogIndex === 0 || step.before.log[prevLogIndex - 1]?.term === prevLogTerm
  return { ...arrival, isConsistent }
}

/** Each entry as its command and its term, such as `[a:1 b:2]`. The simulator's commands are too long to show. */
export function logText(log: Readonly<RaftNode['log']>): string {
  const texts = log.map(({ term, body }) =>
    body.length === 1 ? `${new TextDecoder().decode(body)}:${term}` : `${term}`,
  )
  const shown = texts.length > 16 ? [`… ${texts.length - 8} entries …`, ...texts.slice(-8)] : texts
  return `[${shown.join(' ')}]`
}
