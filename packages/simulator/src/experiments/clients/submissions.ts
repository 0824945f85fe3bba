import { equalBytes } from '@quorate/primitives/equal-bytes'
import { utf8Bytes } from '@quorate/primitives/utf8'
import type { Chains } from '@quorate/properties/chain/finalised-blocks'
import { blockNamedBy } from '@quorate/properties/chain/reported-chain'
import type {
  AnyNode,
  Checker,
  Micros,
  Moment,
  NodeId,
  Outcome,
  Output,
  RequestId,
} from '@quorate/protocol-api'
import { chainStateOf, refusalReasonOf } from '@quorate/protocol-api/contract/chain-state'
import {
  splitNonce,
  storedTransaction,
  type TextWithNonce,
} from '@quorate/protocol-api/contract/transaction-nonce'
import type { Simulator } from '../../simulation/simulator.ts'
import type { Plan } from '../plan/plan.ts'
import { isSubmission } from '../scenario/request-spec.ts'
import type { Submission, SubmissionEvent, SubmissionStatus } from './submission.ts'

interface Followed extends Submission {
  readonly events: SubmissionEvent[]
  isRepeat: boolean
  readonly transaction: Uint8Array
  /** The block that has the transaction, for each node whose chain has one. */
  readonly blocks: Map<NodeId, { readonly id: string; readonly height: number }>
  /** The latest status at the node that got it. */
  status: SubmissionStatus['kind'] | undefined
  /** The block that the reply named. */
  receipt: string | undefined
}

// A state may be large, and a reader needs only an impression of what a reorg has changed.
const maxChangedKeys = 8

/**
 * Gives a scenario's transactions to their nodes, and follows each on the chains of the correct nodes. It observes the
 * nodes, because a client hears nothing after its receipt, and would miss a reorg.
 */
export class Submissions implements Checker {
  readonly property = 'submissions'
  readonly kind = 'safety'
  readonly violation = undefined
  readonly #plan: Plan
  readonly #chains: Chains
  /** By the id of their client. */
  readonly #followed = new Map<number, Followed>()
  /** The lowest height of each node's chain that must be examined after the node's current step. */
  readonly #changedFrom = new Map<NodeId, number>()
  /** Each node's head after its last step. */
  readonly #heads = new Map<NodeId, string>()
  /** Known from the first transaction on, because the simulator is created after its observers. */
  #simulator: Simulator | undefined

  constructor(plan: Plan, chains: Chains) {
    this.#plan = plan
    this.#chains = chains
  }

  get all(): Submission[] {
    return [...this.#followed.values()].map(
      ({ text, nonce, node, atMicros, isRepeat, events }) => ({
        text,
        nonce,
        node,
        atMicros,
        isRepeat,
        events: [...events],
      }),
    )
  }

  /**
   * The node gets the transaction at once, so that an isolated node can get one too.
   * @param endpoint the client to which the node replies
   */
  submit(simulator: Simulator, endpoint: number, node: NodeId, given: TextWithNonce): Submission {
    this.#simulator = simulator
    const { nowMicros: atMicros } = simulator
    const { protocol, scenario, awaits = 'included' } = this.#plan
    const hasState = chainStateOf(protocol) !== undefined
    const stored = storedTransaction(given, hasState && !scenario.nonceInText)
    const transaction = utf8Bytes(stored)
    const followed: Followed = {
      ...(hasState ? splitNonce(stored) : given),
      node,
      atMicros,
      isRepeat: false,
      events: [],
      transaction,
      blocks: new Map(),
      status: undefined,
      receipt: undefined,
    }
    // A node remembers only the latest request of each client, so every transaction needs an id of its own.
    const client = endpoint + (this.#followed.size + 1) * simulator.options.clients
    this.#followed.set(client, followed)
    if (!simulator.hostOf(node).node) note(followed, node, atMicros, { kind: 'missed' })
    // The same text may be on a chain already.
    for (const [id, state] of simulator.correct()) this.#update(followed, id, state, 1, atMicros)
    const command = protocol.requests.submit?.(transaction, awaits)
    simulator.requestListed(endpoint, node, command, { client, sequence: 1 }, 0)
    return followed
  }

  proposed(id: NodeId, _command: unknown, { client }: RequestId, { timeMicros }: Moment): void {
    const followed = this.#followed.get(client)
    if (!followed) return
    // `submit` cannot decide this, because an equal transaction of the same instant has not reached its node by then.
    followed.isRepeat = this.#isKnown(followed)
    if (!followed.blocks.has(id)) note(followed, id, timeMicros, { kind: 'pending' })
  }

  replied(id: NodeId, { client }: RequestId, outcome: Outcome, { timeMicros }: Moment): void {
    const followed = this.#followed.get(client)
    if (!followed) return
    if (outcome.kind === 'done') {
      followed.receipt = blockNamedBy(outcome.result)
      this.#changedFrom.set(id, 1)
      return
    }
    // After the step, `#update` reports the reorg first, and then this refusal.
    if (followed.blocks.has(id)) return
    const last = followed.events.at(-1)
    if (last?.kind === 'pending' && last.atMicros === timeMicros) followed.events.pop()
    const reason = refusalReasonOf(outcome) ?? outcome.reason
    note(followed, id, timeMicros, { kind: 'refused', reason })
  }

  output(id: NodeId, output: Output): void {
    if (output.kind !== 'adopted' && output.kind !== 'finalised') return
    const from =
      output.kind === 'adopted'
        ? output.height - output.connected.length + 1
        : Number.POSITIVE_INFINITY
    this.#changedFrom.set(id, Math.min(from, this.#changedFrom.get(id) ?? from))
  }

  stepped(id: NodeId, node: AnyNode, { timeMicros }: Moment): void {
    const from = this.#changedFrom.get(id)
    if (from === undefined) return
    this.#changedFrom.delete(id)
    for (const followed of this.#followed.values())
      this.#update(followed, id, node, from, timeMicros)
    this.#heads.set(id, this.#chains.of(id).ids.at(-1) as string)
  }

  crashed(id: NodeId, { timeMicros }: Moment): void {
    for (const followed of this.#followed.values())
      if (followed.node === id && isInMempool(followed))
        note(followed, id, timeMicros, { kind: 'lost' })
  }

  /** @param from the lowest height at which the node's chain may have changed */
  #update(followed: Followed, id: NodeId, node: AnyNode, from: number, atMicros: Micros): void {
    const { protocol } = this.#plan
    const { ids, finalisedHeight } = this.#chains.of(id)
    const { blocks, transaction, receipt } = followed
    const isOwn = id === followed.node
    const before = blocks.get(id)
    if (before && ids[before.height] !== before.id) {
      blocks.delete(id)
      const changes = isOwn ? this.#reorgChanges(id, node) : ''
      note(followed, id, atMicros, { kind: 'undone', changes })
    }
    for (let height = from; height < ids.length && !blocks.has(id); height += 1) {
      const block = ids[height] as string
      if (!(protocol.hasTransaction?.(node, block, transaction) ?? block === receipt)) continue
      blocks.set(id, { id: block, height })
      const name = protocol.presentation?.blockName?.(block) ?? block
      note(followed, id, atMicros, { kind: 'included', height, name })
    }
    if (!isOwn) return
    if (followed.status === 'included' && (blocks.get(id)?.height as number) <= finalisedHeight)
      note(followed, id, atMicros, { kind: 'final' })
    const reason = isInMempool(followed) && chainStateOf(protocol)?.refusalOf(node, transaction)
    if (reason) note(followed, id, atMicros, { kind: 'refused', reason })
  }

  /** Whether a correct node has the transaction already. Only a chain with a state lets us look into a mempool. */
  #isKnown({ transaction, blocks }: Followed): boolean {
    if (blocks.size > 0) return true
    const state = chainStateOf(this.#plan.protocol)
    if (!state)
      return [...this.#followed.values()].some(
        (one) => equalBytes(one.transaction, transaction) && isInMempool(one),
      )
    const nodes = [...(this.#simulator as Simulator).correct().values()]
    return nodes.some((node) => state.hasTransaction(node, transaction))
  }

  /** How the state at the node's head has changed in its current step. */
  #reorgChanges(id: NodeId, node: AnyNode): string {
    const state = chainStateOf(this.#plan.protocol)
    const [before = '', after = ''] = [this.#heads.get(id), this.#chains.of(id).ids.at(-1)]
    // A crash may have erased the old head.
    if (!state?.stateAfter(node, before) || !state.stateAfter(node, after)) return ''
    return state.changesText(node, before, after, maxChangedKeys)
  }
}

/** Undefined for a run that scripts no transaction, which then pays nothing for them. */
export function submissionsOf(plan: Plan, chains: Chains): Submissions | undefined {
  return plan.requests?.some(isSubmission) ? new Submissions(plan, chains) : undefined
}

function note(followed: Followed, node: NodeId, atMicros: Micros, status: SubmissionStatus): void {
  followed.events.push({ atMicros, node, ...status })
  if (node === followed.node) followed.status = status.kind
}

/** The transactions of an undone block return to the mempool. */
function isInMempool({ status }: Followed): boolean {
  return status === 'pending' || status === 'undone'
}
