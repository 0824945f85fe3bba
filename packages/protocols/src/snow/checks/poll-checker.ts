import type { AnyNode, Checker, Invariant, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Poll, PollingNode } from '../polls.ts'

type Polling = AnyNode & PollingNode

/** A poll has k votes, each from an answer to that poll. */
export const pollsAreValid: Invariant<Polling> = {
  property: 'polls are valid',
  broken(nodes) {
    for (const [id, node] of nodes) {
      const message = node.lastPoll && flawOfPoll(id, node.lastPoll, node.parameters.k)
      if (message) return { nodes: [id], message }
    }
    return undefined
  },
}

function flawOfPoll(id: NodeId, { number, answers }: Poll, k: number): string | undefined {
  const late = answers.find(({ poll }) => poll !== number)
  if (late)
    return `in poll ${number}, node ${id} counted node ${late.node}’s answer to poll ${late.poll}`
  const votes = answers.reduce((sum, answer) => sum + answer.votes, 0)
  return votes === k ? undefined : `poll ${number} of node ${id} had ${votes} votes instead of ${k}`
}

/** Calls `flawAfter` once for each poll that a correct node completes, with what it remembers about that node. */
export class PollChecker<N extends Polling, Memory> implements Checker<N> {
  readonly kind = 'safety'
  readonly property: string
  violation: Violation | undefined
  private readonly watched: ({ poll: Poll | undefined; readonly memory: Memory } | undefined)[] = []
  private readonly begin: (node: N) => Memory
  private readonly flawAfter: (poll: Poll, node: N, memory: Memory) => string | undefined

  /** @param begin creates the memory when a node starts, before its first poll has ended */
  constructor(
    property: string,
    begin: (node: N) => Memory,
    flawAfter: (poll: Poll, node: N, memory: Memory) => string | undefined,
  ) {
    this.property = property
    this.begin = begin
    this.flawAfter = flawAfter
  }

  stepped(id: NodeId, node: N, { event }: Moment): void {
    this.watched[id] ??= { poll: undefined, memory: this.begin(node) }
    const watched = this.watched[id]
    const { lastPoll } = node
    if (lastPoll === undefined || lastPoll === watched.poll) return
    watched.poll = lastPoll
    const message = this.flawAfter(lastPoll, node, watched.memory)
    if (message)
      this.violation ??= { property: this.property, message, nodes: [id], events: [event] }
  }

  crashed(id: NodeId): void {
    this.watched[id] = undefined
  }
}

export function validPollsChecker<N extends Polling>(): Checker<N> {
  return new PollChecker<N, undefined>(
    pollsAreValid.property,
    () => undefined,
    (poll, { host, parameters }) => flawOfPoll(host.self, poll, parameters.k),
  )
}

/** The property that a node decides exactly when its polls say so. */
export const followsPolls = 'decisions follow the polls'
