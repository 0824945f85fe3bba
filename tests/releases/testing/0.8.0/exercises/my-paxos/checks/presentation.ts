// How the lab draws your nodes. You need not read or change this file.

import type { Infer, MessageSummary, Presentation } from 'quorate'
import type { PaxosNode } from '../node.ts'

type Message = Infer<(typeof PaxosNode)['schema']['message']>

const textOf = (value: Uint8Array) => new TextDecoder().decode(value)

export const presentation: Presentation<PaxosNode> = {
  summary({ role, ballot, decision }) {
    if (decision) return { status: 'decided', role: 'decided', value: textOf(decision) }
    if (role === 'idle') return { status: 'follower', role: 'is idle' }
    const label = role === 'leader' ? 'leads' : 'asks for promises'
    return { status: role, role: label, period: { name: 'ballot', number: ballot } }
  },
  ballot: (node) => ({
    promised: node.promised,
    accepted: node.vote && { ballot: node.vote.ballot, value: textOf(node.vote.value) },
    proposerOf: (ballot) => ballot % node.host.nodes.length,
    needed: node.majority(),
  }),
  message: (message) => summaryOf(message as Message),
  caption(nodes) {
    const values = [...nodes.values()].flatMap(({ decision }) =>
      decision ? [textOf(decision)] : [],
    )
    const decided = [...new Set(values)].join(' and ')
    return { title: decided ? `Decided: ${decided}.` : 'No running node has decided.', reason: '' }
  },
}

function summaryOf(message: Message): MessageSummary {
  if (message.kind === 'decided') return { text: `the decision ${textOf(message.value)}` }
  const period = message.ballot
  switch (message.kind) {
    case 'prepare':
      return { kind: 'request', period, text: `prepare for ballot ${period}` }
    case 'promise': {
      const { vote } = message
      const reported = vote
        ? `a vote for ${textOf(vote.value)} in ballot ${vote.ballot}`
        : 'no vote'
      return { kind: 'vote', period, text: `a promise for ballot ${period}, with ${reported}` }
    }
    case 'accept':
      return { period, text: `accept ${textOf(message.value)} in ballot ${period}` }
    case 'accepted':
      return { kind: 'response', period, text: `accepted in ballot ${period}` }
  }
}
