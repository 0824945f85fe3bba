import { plainValueText } from '../../../checkers/value-text.ts'
import { howMany, reachedBy } from '../../../model/caption-text.ts'
import { type Caption, type FaultState, greatestOf, type NodeId } from '../../../model/index.ts'
import type { Dls } from '../dls.ts'
import { coordinatorOf, phaseOf, stepOf } from '../phase.ts'

/** The caption, from the view of an observer who knows which processors are Byzantine. */
export function dlsCaption(nodes: ReadonlyMap<NodeId, Dls>, faults: FaultState): Caption {
  const { byzantine } = faults
  const honest = [...nodes].filter(([id]) => !byzantine.includes(id))
  const [first] = honest
  if (first === undefined) {
    return { title: 'No honest processor is up.', reason: 'Their locks are safe on their disks.' }
  }
  const decision = honest.find(([, node]) => node.decision !== undefined)?.[1].decision
  if (decision !== undefined) {
    return {
      title: `Decided: ${plainValueText(decision)}.`,
      reason: honest.every(([, node]) => node.decision !== undefined)
        ? 'Every honest processor that is up knows it.'
        : 'The others believe it once enough have signed it that one of them must be honest.',
    }
  }
  const [, any] = first
  const members = any.host.nodes.length
  const enough = `${howMany(any.listsNeeded)} of ${howMany(members)}`
  if (!honest.some(([id]) => reachedBy(id, faults).length >= any.listsNeeded)) {
    return {
      title: 'Too few processors reach each other.',
      reason: `A value needs ${enough} who could accept it, so nothing is decided now, and nothing wrong.`,
    }
  }
  const round = greatestOf(honest.map(([, node]) => node.round))
  if (round === 0) {
    return { title: 'Nobody has a value yet.', reason: 'The processors wait for their clients.' }
  }
  return phaseCaption(round, nodes, enough, faults)
}

function phaseCaption(
  round: number,
  nodes: ReadonlyMap<NodeId, Dls>,
  enough: string,
  { down, byzantine, paused }: FaultState,
): Caption {
  const [any] = nodes.values()
  const phase = phaseOf(round)
  const coordinator = coordinatorOf(phase, any?.host.nodes.length ?? 1)
  const title = `Phase ${phase} belongs to processor ${coordinator}.`
  const fault = down.includes(coordinator)
    ? 'is down'
    : paused.includes(coordinator)
      ? 'is paused'
      : byzantine.includes(coordinator)
        ? 'is a liar'
        : undefined
  if (fault) {
    return {
      title,
      reason: `It ${fault}, so the phase may come to nothing. The next phase has another coordinator.`,
    }
  }
  const proposal = nodes.get(coordinator)?.proposal
  switch (stepOf(round)) {
    case 'list':
      return { title, reason: 'Each processor tells it which values it could accept.' }
    case 'lock':
    case 'acknowledge':
      return {
        title,
        reason: proposal
          ? `As ${enough} could accept ${plainValueText(proposal)}, it asks all to lock that, and decides once enough have.`
          : `It has not heard of a value that ${enough} could accept, so it proposes nothing.`,
      }
    case 'release':
      return {
        title,
        reason: 'It is over. All show their locks, and a lock gives way to a later one.',
      }
  }
}
