import { type Micros, microsPerSecond, type NodeId } from '@quorate/protocol-api'
import type { BlockEntry } from '../block-index.ts'
import { maxTipAgeSpacings, restOfBlock } from '../block-relay.ts'
import { checkHeader } from '../header-tree.ts'
import type { Message, NakamotoMessage } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { requestTimeoutMicros } from '../peer-state.ts'

/** A valid block with only a coinbase, and the values that are the same for every node that accepts it. */
export interface RoutineBlock {
  readonly entry: BlockEntry
  readonly miner: NodeId
  /** Before this time on a node's clock, the block seems to be from the future. */
  readonly earliestMicros: Micros
  /** From this time on the block is too old to announce. */
  readonly pastMicros: Micros
  /** The difficulty of the block after it. */
  readonly nextBits: number
  readonly restRequest: Message<'getBlockTransactions'>
  readonly rest: Message<'blockTransactions'>
  readonly parameters: Nakamoto['parameters']
  readonly requestMicros: Micros
  readonly resyncMicros: Micros
}

/**
 * The block that a message announces, if it is routine: some node has validated and connected it.
 * @param node any node: only its rules and its clock are used
 */
export function routineBlockOf(
  node: Nakamoto,
  message: Message<'headers'>,
): RoutineBlock | undefined {
  const [header] = message.headers
  if (header === undefined) return undefined
  const entry = node.index.entries.get(header.id)
  if (entry?.announcement !== message || entry.parent === undefined) return undefined
  if (entry.sound?.transactions.length !== 1 || entry.effects === undefined) return undefined
  const { miner, spent, createdOwners } = entry.effects
  if (spent.length > 0 || createdOwners.some((owner) => owner !== miner)) return undefined
  if (checkHeader(node, header, entry.parent) !== undefined) return undefined
  const nextBits = node.requiredBits(entry, 0)
  // On a test network the difficulty may fall with the time.
  if (nextBits !== node.requiredBits(entry, Number.POSITIVE_INFINITY)) return undefined
  const { futureLimitSeconds, targetSpacingSeconds } = node.chain
  const seconds = header.time - node.originSeconds()
  return {
    entry,
    miner,
    earliestMicros: Math.ceil(seconds - futureLimitSeconds) * microsPerSecond,
    pastMicros:
      Math.floor(seconds + maxTipAgeSpacings * targetSpacingSeconds + 1) * microsPerSecond,
    nextBits,
    restRequest: { kind: 'getBlockTransactions', block: entry.id, indexes: [] },
    rest: restOfBlock(node, entry.id, []),
    parameters: node.parameters,
    requestMicros: requestTimeoutMicros(node),
    resyncMicros: node.resyncMicros(),
  }
}

/** Does this message complete the block? The class sends a separate message for that. */
export function isRestOf({ entry }: RoutineBlock, message: NakamotoMessage): boolean {
  return message.kind === 'blockTransactions' && message.block === entry.id
}
