import type { Micros, NodeId } from '@quorate/protocol-api'
import { nodesText } from '@quorate/protocol-api/text/caption-text'
import { submitCommand } from '../scenario/submit-command.ts'

/** A transaction that a scenario gives to one node, and what has become of it. */
export interface Submission {
  readonly text: string
  readonly nonce?: number | undefined
  readonly node: NodeId
  readonly atMicros: Micros
  /** Whether a correct node had the same text and nonce, in its mempool or on its chain, when the transaction arrived. */
  readonly isRepeat: boolean
  /** In chronological order. Only the node that got the transaction has events that are not about a block. */
  readonly events: readonly SubmissionEvent[]
}

/** A change of a transaction's status at one correct node. */
export type SubmissionEvent = {
  readonly atMicros: Micros
  readonly node: NodeId
} & SubmissionStatus

/**
 * `missed`: the node was down when the transaction arrived. `lost`: it crashed with the transaction in its mempool.
 * `changes` says how the reorg changed the state, and is empty if it changed nothing.
 */
export type SubmissionStatus =
  | { readonly kind: 'missed' | 'pending' | 'lost' | 'final' }
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'included'; readonly height: number; readonly name: string }
  | { readonly kind: 'undone'; readonly changes: string }

export const repeatText = 'submitted before, and counts only once'

/** What has happened at the node that got the transaction, up to a time. */
export function ownEventsOf({ node, events }: Submission, micros: Micros): SubmissionEvent[] {
  return events.filter((event) => event.node === node && event.atMicros <= micros)
}

/** A status in words: `included in block 3 (4da1faef)`. */
export function statusText(status: SubmissionStatus): string {
  switch (status.kind) {
    case 'missed':
      return 'not received, because the node was down'
    case 'pending':
      return 'waiting for a block'
    case 'lost':
      return 'lost from the mempool in a crash'
    case 'final':
      return 'final'
    case 'refused':
      return `refused (${status.reason})`
    case 'included':
      return `included in block ${status.height} (${status.name})`
    case 'undone':
      return 'undone by a reorg'
  }
}

/** The other nodes whose chains have the transaction, in words. Undefined if none has, or if its own node has it too. */
export function elsewhereText({ node, events }: Submission, micros: Micros): string | undefined {
  const holders = new Set<NodeId>()
  for (const event of events.filter(({ atMicros }) => atMicros <= micros)) {
    if (event.kind === 'included') holders.add(event.node)
    else if (event.kind === 'undone') holders.delete(event.node)
  }
  if (holders.size === 0 || holders.has(node)) return undefined
  return `on the chain of ${nodesText([...holders].sort((left, right) => left - right))}`
}

/** The whole history in one line: `included in block 1 (4da1faef), then undone by a reorg`. */
export function historyText(submission: Submission): string {
  const events = ownEventsOf(submission, Number.POSITIVE_INFINITY)
  const notable = events.filter((event) => event.kind !== 'pending' || event === events.at(-1))
  const own = notable.map(statusText).join(', then ') || 'no answer'
  const elsewhere = elsewhereText(submission, Number.POSITIVE_INFINITY)
  const outcome = elsewhere === undefined ? own : `${own}, but ${elsewhere}`
  if (!submission.isRepeat) return outcome
  const example = submitCommand({ text: '…', nonce: (submission.nonce ?? 1) + 1 })
  return `${repeatText}: ${outcome}. To make it count again, give it a new nonce, as in '${example}'.`
}
