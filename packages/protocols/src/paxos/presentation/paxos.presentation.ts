import { plainValueText } from '@quorate/properties/value-text'
import type {
  BallotSummary,
  Caption,
  FaultState,
  MessageSummary,
  NodeId,
  NodeSummary,
  Presentation,
} from '@quorate/protocol-api'
import {
  capitalize,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import type { Paxos, PaxosMessage } from '../paxos.ts'

export const paxosPresentation: Presentation<Paxos> = { summary, message, ballot, caption }

function summary(node: Paxos): NodeSummary {
  const { accepted, ballot, decision, majority, promised, host } = node
  if (decision !== undefined) {
    return { status: 'decided', role: 'has decided', value: plainValueText(decision) }
  }
  const period = { name: 'ballot', number: node.isProposing ? ballot : promised }
  const value = accepted && { value: plainValueText(accepted.value) }
  if (node.phase === 'prepare') {
    const tally = { what: 'promises', from: [...node.promises.keys()], needed: majority }
    return {
      status: 'candidate',
      role: 'asks for promises',
      period,
      tally,
      ...value,
      timer: 'ballot',
    }
  }
  if (node.phase === 'accept') {
    const from = host.nodes.filter((id) => node.acceptances.get(id)?.ballot === ballot)
    const tally = { what: 'acceptances', from, needed: majority }
    return { status: 'leader', role: 'proposes', period, tally, ...value, timer: 'ballot' }
  }
  if (promised === 0) return { status: 'follower', role: 'waits' }
  const proposer = proposerOf(promised, node)
  return {
    status: 'follower',
    role: accepted?.ballot === promised ? 'has accepted' : 'has promised',
    period,
    ...(proposer === host.self ? {} : { follows: proposer }),
    ...value,
    timer: 'ballot',
  }
}

function ballot(node: Paxos): BallotSummary {
  const { accepted, majority, promised } = node
  return {
    promised,
    accepted: accepted && { ballot: accepted.ballot, value: plainValueText(accepted.value) },
    proposerOf: (number) => proposerOf(number, node),
    needed: majority,
  }
}

/** Each ballot has one proposer: see `nextBallot`. */
function proposerOf(ballot: number, { host }: Paxos): NodeId {
  return ballot % host.nodes.length
}

function message(message: unknown): MessageSummary {
  const content = message as PaxosMessage
  switch (content.kind) {
    case 'prepare': {
      const text = `asks for a promise to accept nothing older than ballot ${content.ballot}`
      return { kind: 'request', period: content.ballot, text }
    }
    case 'promise': {
      const { accepted, ballot } = content
      const before = accepted
        ? `has accepted ${plainValueText(accepted.value)} in ballot ${accepted.ballot}`
        : 'has accepted nothing yet'
      return { kind: 'vote', period: ballot, text: `promises ballot ${ballot}, and ${before}` }
    }
    case 'accept': {
      const { ballot, value } = content.proposal
      const text = `asks to accept ${plainValueText(value)} in ballot ${ballot}`
      return { kind: 'data', period: ballot, text }
    }
    case 'accepted': {
      const { ballot, value } = content.proposal
      const text = `has accepted ${plainValueText(value)} in ballot ${ballot}`
      return { kind: 'response', period: ballot, text }
    }
    case 'rejected': {
      const text = `rejects ballot ${content.ballot}: it has promised ballot ${content.promised}`
      return { kind: 'response', period: content.promised, text }
    }
    case 'enquiry':
      return { kind: 'request', text: 'asks what has been accepted' }
    case 'decided':
      return { kind: 'data', text: `${plainValueText(content.value)} is decided` }
  }
}

function caption(nodes: ReadonlyMap<NodeId, Paxos>, faults: FaultState): Caption {
  const living = [...nodes]
  const [first] = living
  if (first === undefined) {
    return {
      title: 'Every node is down.',
      reason: 'What they promised and accepted is on their disks.',
    }
  }
  const { majority, host } = first[1]
  const decision = living.find(([, node]) => node.decision !== undefined)?.[1].decision
  if (decision !== undefined) return afterDecision(plainValueText(decision), living, faults)

  const members = numberInWords(host.nodes.length)
  const chosen = living.find(
    ([, { accepted }]) => accepted && acceptors(living, accepted.ballot) >= majority,
  )
  if (chosen?.[1].accepted) {
    const { ballot, value } = chosen[1].accepted
    return {
      title: `Chosen, but no node knows it yet: ${plainValueText(value)}.`,
      reason: `A majority has accepted it in ballot ${ballot}: whatever happens now, no other value can win.`,
    }
  }
  if (!living.some(([id]) => reachableFrom(id, faults).length >= majority)) {
    return {
      title: 'No node can reach a majority.',
      reason: `A ballot needs ${numberInWords(majority)} of ${members} nodes, so nothing can be chosen now.`,
    }
  }
  const proposers = living.filter(([, node]) => node.phase !== 'idle')
  const [proposer] = proposers
  if (proposer === undefined) return idleCaption(living)
  if (proposers.length > 1) return duelCaption(proposers)
  const reached = reachableFrom(proposer[0], faults).length
  if (reached >= majority) return ballotCaption(proposer)
  return {
    title: `Node ${proposer[0]} cannot reach a majority.`,
    reason: `It can reach only ${numberInWords(reached)} of ${members} nodes, and no ballot succeeds without ${numberInWords(majority)}.`,
  }
}

/** How many of these nodes have accepted this ballot. */
function acceptors(living: readonly [NodeId, Paxos][], ballot: number): number {
  return living.filter(([, { accepted }]) => accepted?.ballot === ballot).length
}

function afterDecision(
  value: string,
  living: readonly [NodeId, Paxos][],
  faults: FaultState,
): Caption {
  const title = `Decided: ${value}.`
  const decidedNodes = living.filter(([, node]) => node.decision !== undefined).map(([id]) => id)
  if (decidedNodes.length === living.length) {
    const down = faults.down.length === 0 ? 'Every node knows it' : 'Every node that is up knows it'
    return { title, reason: `${down}, and it never changes again.` }
  }
  const cutOff = living
    .map(([id]) => id)
    .filter(
      (id) =>
        !decidedNodes.includes(id) &&
        !reachableFrom(id, faults).some((other) => decidedNodes.includes(other)),
    )
  return cutOff.length === 0
    ? { title, reason: 'A majority has accepted it. The others are about to learn of it.' }
    : {
        title,
        reason: `${capitalize(nodesText(cutOff))} cannot learn it yet, but cannot choose another value either.`,
      }
}

function idleCaption(living: readonly [NodeId, Paxos][]): Caption {
  return living.some(([, node]) => node.accepted !== undefined)
    ? {
        title: 'A ballot was left unfinished.',
        reason:
          'Its value may have been chosen. If so, the next proposer will learn of it and must propose it again.',
      }
    : { title: 'No node is proposing.', reason: 'The nodes wait for a client with a value.' }
}

function duelCaption(proposers: readonly [NodeId, Paxos][]): Caption {
  const who =
    proposers.length === 2 ? capitalize(nodesText(proposers.map(([id]) => id))) : 'Several nodes'
  return {
    title: `${who} compete as proposers.`,
    reason:
      'An acceptor that promises a higher ballot rejects lower ones, so the proposers preempt each other. Random backoff lets one finish.',
  }
}

function ballotCaption([id, { ballot, phase, accepted, ownValue }]: [NodeId, Paxos]): Caption {
  if (phase === 'waiting') {
    return {
      title: `Node ${id} was preempted.`,
      reason:
        'An acceptor has promised a higher ballot. The proposer waits for a random time and tries again.',
    }
  }
  if (phase === 'prepare') {
    return {
      title: `Node ${id} asks for promises in ballot ${ballot}.`,
      reason: `Once a majority has promised ballot ${ballot}, no older ballot can win any more.`,
    }
  }
  const value = accepted && plainValueText(accepted.value)
  const isBound = ownValue !== undefined && value !== plainValueText(ownValue)
  return {
    title: `Node ${id} proposes ${value} in ballot ${ballot}.`,
    reason: isBound
      ? 'This is not its own value. An earlier ballot may have chosen it, so it must propose it again.'
      : `A majority has promised ballot ${ballot}. Once a majority accepts the value too, it is chosen.`,
  }
}
