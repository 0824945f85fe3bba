import { plainValueText } from '@quorate/properties/value-text'
import {
  equalBytes,
  type MessageSummary,
  type NodeSummary,
  type Presentation,
  type VotesSummary,
} from '@quorate/protocol-api'
import type { AcceptableList, Dls, DlsMessage } from '../dls.ts'
import { stepOf } from '../phase.ts'
import { dlsCaption } from './dls.caption.ts'

export const dlsPresentation: Presentation<Dls> = { summary, message, votes, caption: dlsCaption }

function summary(node: Dls): NodeSummary {
  const { coordinator, decision, initial, isCoordinator, locks, phase, proposal, round } = node
  if (decision !== undefined) {
    return { status: 'decided', role: 'has decided', value: plainValueText(decision) }
  }
  if (round === 0) return { status: 'follower', role: 'waits' }
  const period = { name: 'phase', number: phase }
  const value = proposal ?? locks[0]?.value ?? initial
  const known = value && { value: plainValueText(value) }
  if (!isCoordinator) {
    const role = locks.length > 0 ? 'is locked' : 'has no lock'
    return { status: 'follower', role, period, follows: coordinator, ...known, timer: 'round' }
  }
  const isListed = proposal === undefined
  const tally = {
    what: isListed ? 'lists' : 'locks',
    from: isListed ? [...node.lists.keys()] : [...node.acknowledged],
    needed: isListed ? node.listsNeeded : node.acknowledgementsNeeded,
  }
  return { status: 'leader', role: 'coordinates', period, tally, ...known, timer: 'round' }
}

function message(given: unknown): MessageSummary {
  const content = given as DlsMessage
  switch (content.kind) {
    case 'claim':
      return { kind: 'heartbeat', text: `is ready for round ${content.claim.round}` }
    case 'tick':
      return { kind: 'heartbeat', text: 'shows that the next round has begun' }
    case 'list': {
      const text = `could accept ${listed(content.list)}`
      return { kind: 'vote', period: content.list.phase, text }
    }
    case 'lock': {
      const text = `asks to lock ${plainValueText(content.lock.value)}`
      return { kind: 'data', period: content.lock.phase, text }
    }
    case 'acknowledge': {
      const text = `has locked ${plainValueText(content.value)}`
      return { kind: 'vote', period: content.phase, text }
    }
    case 'release': {
      const locks = content.locks.map(({ value }) => plainValueText(value))
      const text = locks.length === 0 ? 'has no lock' : `is locked on ${locks.join(' and ')}`
      return { kind: 'response', period: content.phase, text }
    }
    case 'decide': {
      const [first] = content.announcements
      return {
        kind: 'data',
        text: first ? `announces the decision ${plainValueText(first.value)}` : 'decides',
      }
    }
  }
}

function listed({ everything, values }: AcceptableList): string {
  if (everything) return 'any value'
  return values.length === 0 ? 'no value' : values.map(plainValueText).join(' or ')
}

/** The current phase. Only the coordinator counts messages; the other processors know just their own lock. */
function votes(node: Dls): VotesSummary[] {
  const { decision, host, locks, phase, round } = node
  if (round === 0) return []
  const { nodes, self } = host
  const period = { name: 'phase', number: phase }
  const lock = locks.find((known) => known.phase === phase)
  const proposal = node.proposal ?? lock?.value
  const value = proposal && plainValueText(proposal)
  const [old] = locks.filter((known) => known !== lock)
  return [
    {
      subject: period,
      period,
      phases: [
        {
          name: 'list',
          speakers: nodes,
          said: nodes.map((id) => {
            const list = node.lists.get(id)
            return list && listed(list)
          }),
          needed: node.listsNeeded,
          outcome: node.proposal && 'enough for one value',
        },
        {
          name: 'lock',
          speakers: [node.coordinator],
          said: [value],
          needed: 1,
          outcome: lock && 'locked',
        },
        {
          name: 'acknowledge',
          speakers: nodes,
          said: nodes.map((id) => (node.acknowledged.has(id) ? value : undefined)),
          needed: node.acknowledgementsNeeded,
          outcome: node.acknowledged.size >= node.acknowledgementsNeeded ? 'enough' : undefined,
        },
        {
          name: 'decide',
          speakers: [self],
          said: [decision && plainValueText(decision)],
          needed: 1,
          outcome: decision && 'decided',
        },
      ],
      meanings: [],
      ...(old &&
      stepOf(round) !== 'release' &&
      proposal !== undefined &&
      !equalBytes(old.value, proposal)
        ? { lock: `locked on ${plainValueText(old.value)} since phase ${old.phase}` }
        : {}),
    },
  ]
}
