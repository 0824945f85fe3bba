import { plainValueText } from '@quorate/properties/value-text'
import { type Caption, type FaultState, maxOf, type NodeId } from '@quorate/protocol-api'
import { numberInWords, reachableFrom } from '@quorate/protocol-api/text/caption-text'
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
        : 'The others accept it once it has enough signatures that one must be from an honest processor.',
    }
  }
  const [, any] = first
  const members = any.host.nodes.length
  const enough = `${numberInWords(any.listsNeeded)} of ${numberInWords(members)}`
  if (!honest.some(([id]) => reachableFrom(id, faults).length >= any.listsNeeded)) {
    return {
      title: 'Too few processors can reach each other.',
      reason: `A value must be acceptable to ${enough}, so the decision is delayed, but it cannot be wrong.`,
    }
  }
  const round = maxOf(honest.map(([, node]) => node.round))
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
  const title = `Processor ${coordinator} coordinates phase ${phase}.`
  const fault = down.includes(coordinator)
    ? 'is down'
    : paused.includes(coordinator)
      ? 'is paused'
      : byzantine.includes(coordinator)
        ? 'is Byzantine'
        : undefined
  if (fault) {
    return {
      title,
      reason: `It ${fault}, so the phase may fail. The next phase has a different coordinator.`,
    }
  }
  const proposal = nodes.get(coordinator)?.proposal
  switch (stepOf(round)) {
    case 'list':
      return { title, reason: 'Each processor sends it a list of acceptable values.' }
    case 'lock':
    case 'acknowledge':
      return {
        title,
        reason: proposal
          ? `Since ${enough} can accept ${plainValueText(proposal)}, it asks everyone to lock that value, and decides once enough have done so.`
          : `No value is known to be acceptable to ${enough}, so it proposes nothing.`,
      }
    case 'release':
      return {
        title,
        reason:
          'The phase is ending. The processors exchange their locks, and release any that a later lock supersedes.',
      }
  }
}
