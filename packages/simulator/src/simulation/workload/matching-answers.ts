import type { NodeId, Outcome } from '@quorate/protocol-api'
import { toHex } from '@quorate/protocol-api'
import {
  decodeResult,
  type KeyValueCommand,
  type KeyValueResult,
} from '@quorate/state-machines/key-value-command'
import { KeyValueFormatError } from '@quorate/state-machines/key-value-encoding'

/**
 * Collects the replies to one request until enough of them match. Among f + 1 matching replies, at least one
 * comes from a correct node.
 */
export class MatchingAnswers {
  private readonly needed: number
  /** The senders of each distinct reply. */
  private readonly given: Map<string, Set<NodeId>> | undefined

  /** @param needed the number of matching replies */
  constructor(needed: number) {
    this.needed = needed
    this.given = needed <= 1 ? undefined : new Map()
  }

  /** Whether a node has replied. Always false if one reply is enough, since none is kept then. */
  get hasAny(): boolean {
    return this.given !== undefined && this.given.size > 0
  }

  /** Records a node's reply. Returns whether enough nodes have now sent it. */
  note(from: NodeId, outcome: Outcome): boolean {
    if (this.given === undefined) return true
    const answer = keyOf(outcome)
    const nodes = this.given.get(answer) ?? new Set()
    this.given.set(answer, nodes)
    nodes.add(from)
    return nodes.size >= this.needed
  }
}

function keyOf(outcome: Outcome): string {
  switch (outcome.kind) {
    case 'done':
      return `done ${toHex(outcome.result)}`
    case 'refused':
      return `refused ${outcome.reason}`
  }
}

/** Decodes the result of a command; undefined for malformed bytes. */
export function resultOf(command: KeyValueCommand, bytes: Uint8Array): KeyValueResult | undefined {
  try {
    const result = decodeResult(bytes)
    return result.kind === command.kind || result.kind === 'error' ? result : undefined
  } catch (error) {
    if (error instanceof KeyValueFormatError) return undefined
    throw error
  }
}
