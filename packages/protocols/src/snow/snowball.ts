import { utf8Bytes } from '@quorate/primitives/utf8'
import {
  bool,
  bytes,
  durable,
  equalBytes,
  type Infer,
  machine,
  map,
  type NodeId,
  natural,
  oneOf,
  type RequestId,
  text,
  union,
} from '@quorate/protocol-api'
import { addAnswer, beginPoll, endPoll, isPolling, leadingChoice, pollState } from './polls.ts'
import { rules, snowballParameters } from './snow.parameters.ts'

export const colours = ['red', 'blue'] as const
type Colour = (typeof colours)[number]
const colour = oneOf(...colours)

const SnowballMessage = union({
  query: { poll: natural, colour },
  answer: { poll: natural, colour },
})
export type SnowballMessage = Infer<typeof SnowballMessage>

const SnowballRecord = union({ prefer: { colour }, decide: { colour } })
const SnowballCommand = union({ propose: { value: bytes } })

/**
 * Slush, Snowflake and Snowball: Team Rocket, Maofan Yin, Kevin Sekniqi, Robbert van Renesse and Emin Gün Sirer,
 * "Scalable and Probabilistic Leaderless BFT Consensus through Metastability" (2019), figures 4 to 6, with the
 * two quorums of avalanchego. The nodes decide between two colours.
 *
 * Model: the nodes and their stakes are known, and the network is timely. Agreement and termination hold with
 * high probability. There is no sharp bound on Byzantine stake: with the default parameters, decisions slow down
 * steeply as it nears a fifth.
 *
 * Nobody collects a quorum of all nodes. Each node keeps asking a small random sample, and moves to the colour
 * that dominates it. Any imbalance feeds on itself, so the population tips to one colour, and a node's cost
 * hardly depends on the number of nodes.
 */
export class Snowball extends machine({
  state: {
    /** The paper's col; empty while the node is uncoloured. A crash must not undo it, since others counted it. */
    preference: durable(text),
    isDecided: durable(bool),
    /** The paper's lastcol and cnt: the colour of the last successful poll, and its successes in a row. */
    lastColour: text,
    confidence: natural,
    /** The paper's d: all the successful polls of each colour since the node last started. */
    strength: map(text, natural),
    /** The sequence number of each client's request, until the node decides. */
    waitingClients: map(natural, natural),
    ...pollState,
  },
  message: SnowballMessage,
  record: SnowballRecord,
  command: SnowballCommand,
  timers: ['poll'],
  parameters: snowballParameters,
}) {
  // ── The three rules. Each takes the colour with the most votes in a poll. ──

  recordPoll(winner: Colour, votes: number): void {
    const { rule } = this.parameters
    if (rule === rules.slush) this.slush(winner, votes)
    else if (rule === rules.snowflake) this.snowflake(winner, votes)
    else this.snowball(winner, votes)
  }

  /** Follows each successful poll, and stops after a fixed number of polls. It tolerates no Byzantine node. */
  slush(winner: Colour, votes: number): void {
    if (votes >= this.parameters.alphaPreference) this.prefer(winner)
    if (this.poll >= this.parameters.beta) this.decide(this.preference as Colour)
  }

  /** Follows each successful poll, and decides after β of them in a row. */
  snowflake(winner: Colour, votes: number): void {
    if (votes >= this.parameters.alphaPreference) this.prefer(winner)
    this.countConfidence(winner, votes)
  }

  /** Like Snowflake, but changes colour only when the other one has had more successful polls in all. */
  snowball(winner: Colour, votes: number): void {
    if (votes >= this.parameters.alphaPreference) {
      const strength = (this.strength.get(winner) ?? 0) + 1
      this.strength.set(winner, strength)
      if (strength > (this.strength.get(this.preference) ?? 0)) this.prefer(winner)
    }
    this.countConfidence(winner, votes)
  }

  /** The node decides the colour of the β polls, even if it prefers the other. */
  countConfidence(winner: Colour, votes: number): void {
    const { alphaPreference, alphaConfidence, beta } = this.parameters
    if (votes >= alphaPreference && winner !== this.lastColour) this.changeColour(winner)
    if (votes >= alphaConfidence) this.confidence += 1
    else this.loseConfidence()
    if (this.confidence >= beta) this.decide(winner)
  }

  changeColour(winner: Colour): void {
    this.lastColour = winner
    this.confidence = 0
  }

  loseConfidence(): void {
    this.confidence = 0
  }

  prefer(colour: Colour): void {
    if (colour !== this.preference) this.record({ kind: 'prefer', colour })
  }

  decide(colour: Colour): void {
    this.record({ kind: 'decide', colour })
    this.reportDecision()
  }

  // ── Polls. ──

  /** A node goes on answering after it has decided, since the others depend on its votes. */
  onQuery(from: NodeId, { poll, colour }: SnowballMessage): void {
    if (this.preference === '') this.prefer(colour)
    this.host.send(from, { kind: 'answer', poll, colour: this.answerFor(from) })
  }

  answerFor(_asker: NodeId): Colour {
    return this.preference as Colour
  }

  /** A poll ends as soon as the missing answers cannot change its outcome. */
  onAnswer(from: NodeId, { poll, colour }: SnowballMessage): void {
    if (!this.isCurrent(poll) || !addAnswer(this, from, poll, colour)) return
    const { votes } = leadingChoice(this)
    const { alphaPreference, alphaConfidence } = this.parameters
    const isHopeless = votes + this.awaitedVotes < alphaPreference
    if (votes >= alphaConfidence || isHopeless || this.awaitedVotes === 0) this.concludePoll()
  }

  isCurrent(poll: number): boolean {
    return poll === this.poll
  }

  private concludePoll(): void {
    const { choice, votes } = leadingChoice(this)
    endPoll(this)
    this.recordPoll(choice as Colour, votes)
  }

  private keepPolling(): void {
    if (this.preference === '' || this.isDecided || isPolling(this)) return
    const sample = beginPoll(this, this.preference)
    const query = { kind: 'query', poll: this.poll, colour: this.preference as Colour } as const
    for (const node of sample) this.host.send(node, query)
  }

  private reportDecision(): void {
    const result = utf8Bytes(this.preference)
    this.host.output({ kind: 'decided', value: result })
    for (const [client, sequence] of [...this.waitingClients].sort(([a], [b]) => a - b)) {
      this.host.reply({ client, sequence }, { kind: 'done', result })
    }
    this.waitingClients.clear()
  }

  // ── Event handlers. ──

  start(): void {
    if (this.isDecided) this.reportDecision()
    this.keepPolling()
  }

  propose({ value }: Infer<typeof SnowballCommand>, request: RequestId): void {
    const colour = colours.find((name) => equalBytes(utf8Bytes(name), value))
    if (colour === undefined) {
      this.host.reply(request, { kind: 'refused', reason: 'not red or blue', leader: undefined })
    } else if (this.isDecided) {
      this.host.reply(request, { kind: 'done', result: utf8Bytes(this.preference) })
    } else {
      this.waitingClients.set(request.client, request.sequence)
      if (this.preference === '') this.prefer(colour)
      this.keepPolling()
    }
  }

  receive(from: NodeId, message: SnowballMessage): void {
    if (message.kind === 'query') this.onQuery(from, message)
    else this.onAnswer(from, message)
    this.keepPolling()
  }

  timeout(): void {
    this.concludePoll()
    this.keepPolling()
  }

  apply({ kind, colour }: Infer<typeof SnowballRecord>): void {
    this.preference = colour
    this.isDecided = kind === 'decide'
  }
}
