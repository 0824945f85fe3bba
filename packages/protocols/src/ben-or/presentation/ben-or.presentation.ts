import {
  type Caption,
  type FaultState,
  type MessageSummary,
  maxOf,
  type NodeId,
  type NodeSummary,
  type Presentation,
  type VotesSummary,
} from '@quorate/protocol-api'
import { numberInWords } from '@quorate/protocol-api/text/caption-text'
import { type BenOr, type BenOrMessage, bits, countOf, type Tally } from '../ben-or.ts'

/** Shared by the paper's two protocols, which differ only in their thresholds. */
export const benOrPresentation: Presentation<BenOr> = { summary, message, votes, caption }

function summary(node: BenOr): NodeSummary {
  const { decided, phase, proposed, round, value } = node
  if (round === 0) return { status: 'follower', role: 'waits' }
  const period = { name: 'round', number: round }
  if (decided !== undefined) {
    return { status: 'decided', role: 'has decided', period, value: decided }
  }
  const arrived = node.arrived.get(round)
  const heard = phase === 'report' ? arrived?.reports : arrived?.proposals
  const tally = {
    what: phase === 'report' ? 'reports' : 'proposals',
    from: [...(heard?.senders ?? [])],
    needed: node.host.nodes.length - node.faulty,
  }
  return proposed === undefined
    ? { status: 'follower', role: 'reports', period, tally, value }
    : { status: 'candidate', role: 'proposes', period, tally, value: proposed }
}

function message(message: unknown): MessageSummary {
  const { kind, round, value } = message as BenOrMessage
  if (kind === 'report')
    return { kind: 'request', period: round, text: `holds ${value} in round ${round}` }
  const text = value === undefined ? 'saw no majority' : `saw a majority for ${value}`
  return { kind: 'vote', period: round, text: `${text} in round ${round}` }
}

/** How often each value was reported and proposed in the current round. The node keeps nothing more. */
function votes(node: BenOr): VotesSummary[] {
  const { decided, decidedRound, proposed, round, phase } = node
  if (round === 0) return []
  const arrived = node.arrived.get(round)
  const needed = node.host.nodes.length - node.faulty
  const period = { name: 'round', number: round }
  return [
    {
      subject: period,
      period,
      phases: [
        {
          name: 'report',
          speakers: [],
          said: valuesIn(arrived?.reports),
          needed,
          outcome:
            phase === 'report'
              ? undefined
              : proposed === undefined
                ? 'no majority'
                : `most hold ${proposed}`,
        },
        {
          name: 'propose',
          speakers: [],
          said: valuesIn(arrived?.proposals),
          needed,
          outcome: undefined,
        },
        {
          name: 'decide',
          speakers: [node.host.self],
          said: [decided],
          needed: 1,
          outcome: decided && `decided in round ${decidedRound}`,
        },
      ],
      meanings: [],
    },
  ]
}

function valuesIn(tally: Tally | undefined): string[] {
  if (tally === undefined) return []
  const talliedBits = bits.flatMap((bit) => new Array<string>(countOf(tally, bit)).fill(bit))
  return [...talliedBits, ...new Array<string>(tally.senders.size - talliedBits.length).fill('?')]
}

function caption(nodes: ReadonlyMap<NodeId, BenOr>, { byzantine }: FaultState): Caption {
  const honest = [...nodes].filter(([id]) => !byzantine.includes(id)).map(([, node]) => node)
  const [first] = honest
  if (first === undefined)
    return {
      title: 'No honest node is up.',
      reason: 'Crashed nodes do not recover in this protocol.',
    }
  const decided = honest.find((node) => node.decided !== undefined)?.decided
  if (decided !== undefined) {
    return {
      title: `Decided: ${decided}.`,
      reason: honest.every((node) => node.decided !== undefined)
        ? 'Every honest node that is up knows it.'
        : 'One node has received enough proposals to decide. All the others will decide by the next round.',
    }
  }
  const members = first.host.nodes.length
  const needed = members - first.faulty
  if (nodes.size < needed) {
    return {
      title: 'Too many nodes are down.',
      reason: `Each waits for ${numberInWords(needed)} of ${numberInWords(members)} in every step, and crashed nodes do not recover.`,
    }
  }
  const round = maxOf(honest.map((node) => node.round))
  const present = honest.filter((node) => node.round === round)
  const proposed = present.find((node) => node.proposed !== undefined)?.proposed
  if (proposed !== undefined) {
    return {
      title: `A node saw a majority for ${proposed}.`,
      reason: `Nodes that receive its proposal adopt ${proposed}. The others toss a coin.`,
    }
  }
  if (round < 2 && honest.some((node) => node.round === 0)) {
    return {
      title: 'The nodes are starting.',
      reason: 'Each waits for a client to propose 0 or 1.',
    }
  }
  const values = new Set(honest.filter((node) => node.round > 0).map((node) => node.value))
  const [only] = values
  return values.size === 1
    ? {
        title: `All nodes hold ${only}.`,
        reason: 'A node proposes it once a majority reports it, and enough proposals decide it.',
      }
    : {
        title: 'The nodes are split.',
        reason:
          'Some hold 0 and some hold 1. A node that sees no majority tosses a coin, until enough coins match.',
      }
}
