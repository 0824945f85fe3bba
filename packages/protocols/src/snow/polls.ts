import {
  type FieldValues,
  type Host,
  type Infer,
  list,
  map,
  type NodeId,
  natural,
  nodeId,
  option,
  perNode,
  shared,
  stakesOf,
  struct,
  text,
} from '@quorate/protocol-api'
import type { PollParameters } from './snow.parameters.ts'

// Polls, which Snowball and Snowman share. A node has one poll in progress at a time.

const Answer = struct({
  node: nodeId,
  /** How often the node was drawn. */
  votes: natural,
  /** The number of the poll that it answered. */
  poll: natural,
  /** A colour, or a block's id. Empty if the node did not answer. */
  choice: text,
})
export type Answer = Infer<typeof Answer>

const Poll = shared('Poll', { number: natural, answers: list(Answer) })
export type Poll = Infer<typeof Poll>

export const pollState = {
  /** The number of the latest poll. */
  poll: natural,
  /** The sampled nodes that have not answered, and how often each was drawn. */
  awaited: perNode(natural),
  awaitedVotes: natural,
  answers: perNode(Answer),
  tally: map(text, natural),
  /** For the checkers and the lab. */
  lastPoll: option(Poll),
}

export interface PollingNode extends FieldValues<typeof pollState> {
  readonly host: Pick<
    Host<never, never, 'poll'>,
    'self' | 'nodes' | 'stakes' | 'arena' | 'random' | 'setTimer' | 'cancelTimer'
  >
  readonly parameters: PollParameters
}

/** The node that holds a point of the total stake, given as a fraction in [0, 1). */
export function holderAt({ host }: PollingNode, fraction: number): NodeId {
  let ends = host.arena.get('stake ends') as readonly number[] | undefined
  if (ends === undefined) {
    let total = 0
    ends = stakesOf(host).map((stake) => {
      total += stake
      return total
    })
    host.arena.set('stake ends', ends)
  }
  const point = fraction * (ends.at(-1) as number)
  let [low, high] = [0, ends.length - 1]
  while (low < high) {
    const middle = (low + high) >> 1
    if (point < (ends[middle] as number)) high = middle
    else low = middle + 1
  }
  return low
}

export function isPolling(node: PollingNode): boolean {
  return node.awaited.size + node.answers.size > 0
}

/**
 * Draws k points of the stake. A node may be drawn several times, and so may the one that asks.
 * @returns the other nodes to query
 */
export function beginPoll(node: PollingNode, ownChoice: string): NodeId[] {
  const { host, parameters, awaited } = node
  node.poll += 1
  node.awaitedVotes = parameters.k
  const others: NodeId[] = []
  for (let i = 0; i < parameters.k; i++) {
    const drawn = holderAt(node, host.random())
    const times = awaited.get(drawn) ?? 0
    if (times === 0 && drawn !== host.self) others.push(drawn)
    awaited.set(drawn, times + 1)
  }
  addAnswer(node, host.self, node.poll, ownChoice)
  // A step ends at most one poll, so one that needs no answers ends at a timeout.
  host.setTimer('poll', others.length === 0 ? 1 : Math.round(parameters.pollTimeoutMs * 1_000))
  return others
}

/** Counts the first answer of a sampled node. @returns false for any other answer */
export function addAnswer(node: PollingNode, from: NodeId, poll: number, choice: string): boolean {
  const votes = node.awaited.get(from)
  if (votes === undefined) return false
  node.awaited.delete(from)
  node.awaitedVotes -= votes
  node.answers.set(from, { node: from, votes, poll, choice })
  node.tally.set(choice, (node.tally.get(choice) ?? 0) + votes)
  return true
}

/** The choice with the most votes so far. Only a majority matters, so ties need no rule. */
export function leadingChoice({ tally }: PollingNode): { choice: string; votes: number } {
  let leading = { choice: '', votes: 0 }
  for (const [choice, votes] of tally) if (votes > leading.votes) leading = { choice, votes }
  return leading
}

/** @param choiceOf what an answer counts for (default: what it names) */
export function endPoll(node: PollingNode, choiceOf = (answer: Answer) => answer.choice): Poll {
  const { poll: number, awaited } = node
  const answers = [...node.answers.values()].map((answer) => ({
    ...answer,
    choice: choiceOf(answer),
  }))
  for (const [silent, votes] of awaited)
    answers.push({ node: silent, votes, poll: number, choice: '' })
  node.lastPoll = Poll({ number, answers: answers.sort((left, right) => left.node - right.node) })
  awaited.clear()
  node.awaitedVotes = 0
  node.answers.clear()
  node.tally.clear()
  node.host.cancelTimer('poll')
  return node.lastPoll
}
