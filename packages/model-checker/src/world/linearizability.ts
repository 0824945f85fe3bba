import { equalBytes } from '@quorate/primitives/equal-bytes'
import { fromHex, toHex } from '@quorate/primitives/hex'
import type { Meaning } from '@quorate/properties/request-meaning'
import { opaqueText } from '@quorate/properties/value-text'
import type { NodeId, RequestId } from '@quorate/protocol-api/contract/identity'
import type { Outcome, Reply } from '@quorate/protocol-api/contract/output'
import { DecodeError, decode } from '@quorate/protocol-api/contract/schema'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { identityByKey } from '../node/value-table.ts'
import { Commands } from './command-list.ts'
import type { HistoryVariable, Observation } from './history.ts'

/** A client's request, as the checkers see it. */
export interface Operation extends Meaning {
  readonly request: RequestId
}

/** The progress of one write or read. */
interface Progress {
  /** A bit for each operation that had returned when this one was invoked. */
  readonly after: number
  readonly returned: boolean
  /** For a read that has returned: the writes that it saw, in hexadecimal. */
  readonly saw: readonly string[]
}

interface ClientHistory {
  /** By operation. Null if it has not been invoked, or if it was refused and so had no effect. */
  readonly operations: readonly (Progress | null)[]
  readonly violation: { readonly node: NodeId; readonly message: string } | null
}

/**
 * Linearizability (Herlihy and Wing, 1990) of the writes and reads of a world whose state machine is a
 * `CommandList`. The history keeps only the real-time order between operations, not the order of all
 * invocations and replies, so that fewer states differ.
 *
 * The reference models use `models/register-history.ts` instead. It must distinguish exactly the states
 * that Stateright does, or the published state counts would not match.
 * @param attempts every command of the world; those with the same request id are retries
 * @param byzantine nodes whose replies do not count
 */
export function linearizabilityHistory(
  attempts: readonly Operation[],
  byzantine: ReadonlySet<NodeId>,
): HistoryVariable<ClientHistory> {
  const checker = new LinearizabilityChecker(attempts, byzantine)
  return {
    initial: checker.initial,
    observes: (step) => checker.observes(step),
    after: (history, step) => checker.after(history, step),
    identity: identityByKey((history) => JSON.stringify(history)),
    rename: ({ operations, violation }, renaming) => ({
      operations,
      violation: violation && { ...violation, node: renaming[violation.node] as NodeId },
    }),
    always: [
      {
        property: 'linearizability',
        examined: (history) => checker.examined(history),
        broken: ({ violation }) =>
          violation
            ? { nodes: [violation.node], message: `node ${violation.node} ${violation.message}` }
            : undefined,
      },
    ],
  }
}

/** A `CommandList` answers a write with the write itself, so the check of its result needs no history. */
export function wrongWriteResult(
  attempts: readonly Operation[],
  { request, outcome }: Reply,
): string | undefined {
  if (outcome.kind !== 'done') return undefined
  const own = attempts.filter((one) => sameRequest(one.request, request))
  // A client that has moved on ignores the reply, so a session may answer an old retry with its latest result.
  const later = attempts.filter(
    (one) => one.request.client === request.client && one.request.sequence > request.sequence,
  )
  const isRight = ({ kind, body }: Operation) =>
    kind !== 'write' || equalBytes(body, outcome.result)
  if (!own[0] || [...own, ...later].some(isRight)) return undefined
  return `answers the write ${opaqueText(own[0].body)} of client ${request.client} with ${opaqueText(outcome.result)}, which its state machine does not return for it`
}

const shown = (hex: string) => opaqueText(fromHex(hex))

export const sameRequest = (left: RequestId, right: RequestId) =>
  left.client === right.client && left.sequence === right.sequence

class LinearizabilityChecker {
  readonly initial: ClientHistory
  readonly #operations: readonly Operation[]
  readonly #byzantine: ReadonlySet<NodeId>
  /** Indexed by operation. The rejection of one attempt says nothing about the others. */
  readonly #isRetried: readonly boolean[]
  /** Set if other commands may add values too. Reads are then judged by the known writes only. */
  readonly #knownValues: ReadonlySet<string> | undefined

  constructor(attempts: readonly Operation[], byzantine: ReadonlySet<NodeId>) {
    const attemptsOf = ({ request }: Operation) =>
      attempts.filter((one) => sameRequest(one.request, request))
    this.#operations = attempts.filter(
      (one) => (one.kind === 'write' || one.kind === 'read') && attemptsOf(one)[0] === one,
    )
    this.#byzantine = byzantine
    this.#isRetried = this.#operations.map((one) => attemptsOf(one).length > 1)
    this.#knownValues = attempts.some(({ kind }) => kind === 'other')
      ? new Set(this.#operations.map(({ body }) => toHex(body)))
      : undefined
    this.initial = { operations: this.#operations.map(() => null), violation: null }
  }

  /** Without a write, a read has only one possible result. */
  examined({ operations }: ClientHistory): Examined {
    const ofKind = (kind: string) =>
      operations.filter((one, i) => one && this.#operations[i]?.kind === kind)
    const reads = ofKind('read').filter((one) => one?.returned).length
    return ofKind('write').length > 0 || reads === 0
      ? examined(reads, 'read')
      : examined(0, 'write')
  }

  observes(step: Observation): boolean {
    const invoked = this.#invokedIn(step)
    return invoked >= 0 || this.#repliesIn(step).length > 0
  }

  after(history: ClientHistory, step: Observation): ClientHistory {
    if (history.violation) return history
    const operations = [...history.operations]
    const invoked = this.#invokedIn(step)
    if (invoked >= 0)
      operations[invoked] ??= { after: returnedIn(operations), returned: false, saw: [] }
    for (const { index, outcome } of this.#repliesIn(step)) {
      const message = this.#reply(operations, index, outcome)
      if (message !== undefined) return { operations, violation: { node: step.node, message } }
    }
    return { operations, violation: null }
  }

  /** The operation that a step invokes, or -1. An attempt that is refused at once counts as never made. */
  #invokedIn(step: Observation): number {
    return step.invoked && !this.#isRefusedAtOnce(step) ? this.#indexOf(step.invoked) : -1
  }

  #isRefusedAtOnce({ node, invoked, replies }: Observation): boolean {
    if (!invoked || this.#byzantine.has(node)) return false
    return replies.some(
      ({ request, outcome }) => outcome.kind === 'refused' && sameRequest(request, invoked),
    )
  }

  #repliesIn(step: Observation): { index: number; outcome: Outcome }[] {
    if (this.#byzantine.has(step.node)) return []
    const neverMade = this.#isRefusedAtOnce(step) ? this.#indexOf(step.invoked as RequestId) : -1
    return step.replies
      .map(({ request, outcome }) => ({ index: this.#indexOf(request), outcome }))
      .filter(({ index }) => index >= 0 && index !== neverMade)
  }

  #indexOf(request: RequestId): number {
    return this.#operations.findIndex((one) => sameRequest(one.request, request))
  }

  /** Records a reply in `operations`. Returns what is wrong with it, if anything. */
  #reply(operations: (Progress | null)[], index: number, outcome: Outcome): string | undefined {
    const progress = operations[index]
    // A client accepts only the first reply.
    if (!progress || progress.returned) return undefined
    const { kind, body, request } = this.#operations[index] as Operation
    const subject = `${kind === 'read' ? 'the read' : `the write ${opaqueText(body)}`} of client ${request.client}`
    if (outcome.kind === 'refused') {
      if (this.#isRetried[index]) return undefined
      operations[index] = null
      return this.#isLinearizable(operations)
        ? undefined
        : `refuses ${subject}, which a read has already seen`
    }
    const saw = kind === 'read' ? this.#valuesIn(outcome.result) : []
    if (!saw) return `answers ${subject} with bytes that did not come from its state machine`
    operations[index] = { ...progress, returned: true, saw }
    if (this.#isLinearizable(operations)) return undefined
    return `answers ${subject} with [${saw.map(shown).join(', ')}], ${this.#conflict(operations, index)}`
  }

  #valuesIn(result: Uint8Array): string[] | undefined {
    try {
      return decode(Commands, result)
        .map(toHex)
        .filter((value) => this.#knownValues?.has(value) ?? true)
    } catch (error) {
      if (error instanceof DecodeError) return undefined
      throw error
    }
  }

  /** Why a read's result is impossible, in words. */
  #conflict(operations: readonly (Progress | null)[], read: number): string {
    const { after, saw } = operations[read] as Progress
    for (const [index, { kind, body }] of this.#operations.entries()) {
      if ((after & (1 << index)) === 0) continue
      const known = kind === 'write' ? [toHex(body)] : (operations[index] as Progress).saw
      const missing = known.find((value) => !saw.includes(value))
      if (missing === undefined) continue
      return `but ${shown(missing)} was ${kind === 'write' ? 'acknowledged' : 'read'} before this read began`
    }
    return 'which no order of the requests so far explains'
  }

  /**
   * Tries every order that respects real time. A pending write may be left out.
   * @param placed a bit for each operation that is already in the order
   * @param state the writes among them
   */
  #isLinearizable(
    operations: readonly (Progress | null)[],
    placed = 0,
    state: readonly string[] = [],
  ): boolean {
    if ((returnedIn(operations) & ~placed) === 0) return true
    return operations.some((progress, index) => {
      if (!progress || (placed & (1 << index)) !== 0 || (progress.after & ~placed) !== 0)
        return false
      const { kind, body } = this.#operations[index] as Operation
      const next = placed | (1 << index)
      if (kind === 'write') return this.#isLinearizable(operations, next, [...state, toHex(body)])
      const fits =
        progress.saw.length === state.length && progress.saw.every((value, i) => value === state[i])
      return progress.returned && fits && this.#isLinearizable(operations, next, state)
    })
  }
}

function returnedIn(operations: readonly (Progress | null)[]): number {
  return operations.reduce(
    (bits, progress, index) => (progress?.returned ? bits | (1 << index) : bits),
    0,
  )
}
