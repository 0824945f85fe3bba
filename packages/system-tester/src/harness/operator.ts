import { microsPerSecond } from '@quorate/protocol-api'
import { errorCodes, MalformedReply, RequestFailed } from '../maelstrom/errors.ts'
import type { JsonObject } from '../messages/json.ts'
import type { ClientCalls } from './client-calls.ts'
import type { Facts } from './facts.ts'
import type { OperatorKind } from './test-fault.ts'
import type { Timeline } from './timeline.ts'

interface OperatorContext {
  readonly nodeIds: readonly string[]
  readonly timeline: Timeline
  readonly calls: ClientCalls
  readonly facts: Facts
  malformed(node: string, why: string): void
}

const timeoutMicros = 2 * microsPerSecond
const retryMicros = 200_000

/** Asks nodes for snapshots, leadership transfers and membership changes, as a client of theirs. */
export class Operator {
  /** By kind: how many requests were made, how many a node has carried out, and why the last one failed. */
  readonly requests = new Map<OperatorKind, { asked: number; done: number; error?: string }>()
  /** The nodes that it has ever asked to remove. A removal with an unknown outcome may take effect much later. */
  readonly everRemoved = new Set<string>()
  /** The nodes that it has asked to remove, and has not succeeded in adding again. */
  readonly absent = new Set<string>()
  readonly #adding = new Set<string>()
  /** For each transfer that a node has accepted: its target, and the number of terms that the target had led before. */
  readonly #transfers: { readonly node: string; readonly terms: number }[] = []
  readonly #context: OperatorContext

  constructor(context: OperatorContext) {
    this.#context = context
  }

  /** How many accepted transfers were followed by a new term of their target; undefined if no node reports its terms. */
  get completedTransfers(): number | undefined {
    const { facts } = this.#context
    if (facts.leader === undefined) return undefined
    return this.#transfers.filter(({ node, terms }) => facts.termsLedBy(node) > terms).length
  }

  /**
   * @returns false if it made no request: the nodes do not support it, the target of a transfer already leads, or
   * a removal would leave more than one node out
   */
  request(kind: OperatorKind, node: string): boolean {
    const { facts, nodeIds } = this.#context
    const counts = this.requests.get(kind) ?? { asked: 0, done: 0 }
    this.requests.set(kind, counts)
    const leader = facts.leader ?? (nodeIds.find((other) => other !== node) as string | undefined)
    const mayRemove = this.absent.size === 0 && nodeIds.length > 1
    if (
      !facts.supports(kind) ||
      (kind === 'transfer' && (leader ?? node) === node) ||
      (kind === 'remove' && !mayRemove)
    )
      return false
    if (kind === 'remove') for (const set of [this.absent, this.everRemoved]) set.add(node)
    counts.asked += 1
    const body =
      kind === 'snapshot'
        ? { type: kind }
        : { type: kind === 'remove' ? 'remove_member' : kind, node }
    const terms = facts.termsLedBy(node)
    this.#call(kind === 'snapshot' ? node : (leader as string), body, (error) => {
      if (error) counts.error = error.message
      else counts.done += 1
      if (!error && kind === 'transfer') this.#transfers.push({ node, terms })
    })
    return true
  }

  /**
   * Adds a removed node again, and retries until a node accepts the request. The attempts alternate between the last
   * known leader and each of the nodes in turn, because that leader may have been replaced.
   */
  add(node: string): void {
    const { facts, nodeIds, timeline } = this.#context
    if (this.#adding.has(node)) return
    this.#adding.add(node)
    const attempt = (count: number) => {
      const inTurn = nodeIds[Math.floor(count / 2) % nodeIds.length] as string
      const asked = count % 2 === 0 ? (facts.leader ?? inTurn) : inTurn
      this.#call(asked, { type: 'add_member', node }, (error) => {
        if (error) timeline.after(retryMicros, () => attempt(count + 1))
        else for (const set of [this.absent, this.#adding]) set.delete(node)
      })
    }
    attempt(0)
  }

  #call(node: string, request: JsonObject, done: (error: RequestFailed | undefined) => void): void {
    const { calls, malformed } = this.#context
    calls.call(calls.newClient(), node, request, timeoutMicros, (outcome) => {
      if (outcome instanceof MalformedReply) return malformed(node, outcome.message)
      const error = outcome instanceof RequestFailed ? outcome : undefined
      if (error?.code === errorCodes['not-supported'])
        return malformed(
          node,
          `it has declared that it supports ${request.type as string}, but answered ${error.message}`,
        )
      done(error)
    })
  }
}
