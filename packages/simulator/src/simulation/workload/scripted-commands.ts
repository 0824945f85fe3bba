import type { Micros, NodeId, Outcome, Reply } from '@quorate/protocol-api'
import { leaderOf } from '../faults/target-nodes.ts'
import type { Simulator, Workload } from '../simulator.ts'

const retryMicros = 500_000
/** The backoff after a rejection without a leader hint, such as during an election. */
const backoffMicros = 100_000
const maxAttempts = 20

interface Pending {
  readonly command: unknown
  readonly isPinned: boolean
  readonly onOutcome: (outcome: Outcome) => void
  node: NodeId
  attempts: number
  /** The sequence number of its latest attempt. */
  sequence: number
  isDone: boolean
}

/**
 * A client that sends the scripted commands that no history records: membership changes, leadership transfers
 * and proposals. Any number of them may be outstanding.
 */
export class ScriptedCommands implements Workload {
  readonly client: number
  /** By sequence number. Each attempt has its own, so that a late rejection does not cause another retry. */
  readonly #pending = new Map<number, Pending>()
  #sequence = 0

  constructor(client: number) {
    this.client = client
  }

  /**
   * @param to the node to send it to, without retries. If undefined, the client finds the leader and retries.
   * @param onOutcome called with every reply
   */
  send(
    simulator: Simulator,
    command: unknown,
    to: NodeId | undefined,
    onOutcome: Pending['onOutcome'],
  ) {
    const node = to ?? leaderOf(simulator) ?? 0
    const isPinned = to !== undefined
    this.#attempt(simulator, {
      command,
      isPinned,
      onOutcome,
      node,
      attempts: 0,
      sequence: 0,
      isDone: false,
    })
  }

  start(): void {
    // It acts only when `send` is called.
  }

  woken(): void {
    // Each command has a separate timer.
  }

  replied(simulator: Simulator, _client: number, { request, outcome }: Reply): void {
    const pending = request.client === this.client && this.#pending.get(request.sequence)
    if (!pending || pending.isDone) return
    pending.onOutcome(outcome)
    pending.isDone = outcome.kind === 'done'
    if (outcome.kind === 'done' || pending.isPinned) return
    if (outcome.leader === undefined || outcome.leader === pending.node)
      this.#retryAfter(simulator, request.sequence, backoffMicros, outcome.leader)
    else this.#retryAfter(simulator, request.sequence, 1, outcome.leader)
  }

  #attempt(simulator: Simulator, pending: Pending): void {
    const sequence = ++this.#sequence
    pending.attempts++
    pending.sequence = sequence
    this.#pending.set(sequence, pending)
    simulator.request(this.client, pending.node, pending.command, { client: this.client, sequence })
    if (!pending.isPinned) this.#retryAfter(simulator, sequence, retryMicros, undefined)
  }

  #retryAfter(
    simulator: Simulator,
    sequence: number,
    micros: Micros,
    leader: NodeId | undefined,
  ): void {
    simulator.at(simulator.nowMicros + micros, () => {
      const pending = this.#pending.get(sequence)
      if (pending?.sequence !== sequence || pending.isDone || pending.attempts >= maxAttempts)
        return
      pending.node = leader ?? (pending.node + 1) % simulator.options.nodes
      this.#attempt(simulator, pending)
    })
  }
}
