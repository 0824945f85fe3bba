import type { NodeId } from '@quorate/protocol-api/contract/identity'

/** A timer that is not armed. */
export const unarmed = -1

/**
 * A configuration in the sense of Fischer, Lynch and Paterson (1985, section 2): the state of every process,
 * and the message buffer. It also records how long each message has been waiting.
 *
 * States and messages are ids in their system's tables. Steps mutate a configuration, so copy it first in
 * order to backtrack.
 */
export class Configuration {
  /** Each process's proposal, as an index into the values. */
  readonly proposals: readonly number[]
  /** The state of each process. */
  readonly locals: number[]
  /** The message buffer, oldest first, and at which step each was sent. */
  readonly messages: number[]
  readonly sentAt: number[]
  /** For each timer of each process, the step since which it has been armed, or `unarmed`. */
  readonly armedAt: number[][]
  /** Each process's decision, as an index into the values; undefined until it decides. */
  readonly decisions: (number | undefined)[]
  /** The number of steps that led to this configuration. */
  steps: number

  constructor(
    proposals: readonly number[],
    locals: number[],
    messages: number[],
    sentAt: number[],
    armedAt: number[][],
    decisions: (number | undefined)[],
    steps: number,
  ) {
    this.proposals = proposals
    this.locals = locals
    this.messages = messages
    this.sentAt = sentAt
    this.armedAt = armedAt
    this.decisions = decisions
    this.steps = steps
  }

  copy(): Configuration {
    return new Configuration(
      this.proposals,
      this.locals.slice(),
      this.messages.slice(),
      this.sentAt.slice(),
      this.armedAt.map((timers) => timers.slice()),
      this.decisions.slice(),
      this.steps,
    )
  }

  /** The value that some process has decided, or undefined if none has. */
  get decision(): number | undefined {
    return this.decisions.find((decision) => decision !== undefined)
  }

  /** Two processes that have decided differently, if any. */
  get disagreement(): readonly [NodeId, NodeId] | undefined {
    const { decision, decisions } = this
    const first = decisions.indexOf(decision)
    const second = decisions.findIndex((other) => other !== undefined && other !== decision)
    return second < 0 ? undefined : [first, second]
  }

  /** Takes the oldest of equal messages out of the buffer. */
  remove(message: number): void {
    const at = this.messages.indexOf(message)
    if (at < 0) throw new RangeError(`message ${message} is not in the buffer`)
    this.messages.splice(at, 1)
    this.sentAt.splice(at, 1)
  }
}
