import type {
  Caption,
  FaultState,
  MessageSummary,
  NodeId,
  NodeSummary,
  Presentation,
} from '@quorate/protocol-api'
import { capitalize, nodesText } from '@quorate/protocol-api/text/caption-text'
import type { FailureDetector } from '../failure-detector.ts'

export const detectorPresentation: Presentation<FailureDetector> = {
  summary,
  message,
  caption: (nodes, faults) =>
    caption(
      nodes,
      faults,
      'A process that sends another heartbeat is trusted again, with a longer timeout.',
    ),
}

/** The perfect detector differs in that it never revokes a suspicion. */
export const perfectDetectorPresentation: Presentation<FailureDetector> = {
  ...detectorPresentation,
  caption: (nodes, faults) =>
    caption(
      nodes,
      faults,
      'This detector assumes a synchronous network, and never revokes a suspicion.',
    ),
}

function summary({ suspects }: FailureDetector): NodeSummary {
  const named = [...suspects].sort((left, right) => left - right)
  return named.length === 0
    ? { status: 'follower', role: 'trusts all' }
    : { status: 'candidate', role: `suspects ${named.join(', ')}` }
}

function message(_message: unknown): MessageSummary {
  return { kind: 'heartbeat', text: 'is alive' }
}

function caption(
  nodes: ReadonlyMap<NodeId, FailureDetector>,
  { down, sides }: FaultState,
  ifWrong: string,
): Caption {
  if (nodes.size === 0)
    return { title: 'Every process is down.', reason: 'Nobody is left to notice it.' }
  const suspectedBy = (q: NodeId) =>
    [...nodes.values()].filter(({ suspects }) => suspects.has(q)).length
  const isWrong = [...nodes.keys()].some((q) => suspectedBy(q) > 0)
  if (isWrong && sides.length > 1) {
    return {
      title: 'Each side suspects the other.',
      reason:
        'The network is partitioned, and a timeout cannot distinguish a crashed process from an unreachable one.',
    }
  }
  if (isWrong) {
    return {
      title: 'Some processes are wrongly suspected.',
      reason: `A timeout cannot distinguish a slow process from a crashed one. ${ifWrong}`,
    }
  }
  if (down.length === 0) {
    return {
      title: 'Nobody is suspected.',
      reason: 'Every process sends heartbeats to all the others.',
    }
  }
  const unknown = down.filter((q) => suspectedBy(q) < nodes.size)
  const whose = capitalize(nodesText(unknown.length > 0 ? unknown : down, 'process', 'processes'))
  return unknown.length > 0
    ? {
        title: `${whose} crashed, and not everyone has noticed yet.`,
        reason: 'The others suspect it once it has been silent for longer than their timeout.',
      }
    : {
        title: `${whose} crashed, and everyone has noticed.`,
        reason: 'Every live process suspects it, and nobody else is suspected.',
      }
}
