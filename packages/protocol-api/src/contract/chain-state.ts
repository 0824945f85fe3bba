import type { WorldCommand } from './check-world.ts'
import type { AnyNode } from './machine.ts'
import type { Outcome } from './output.ts'
import type { Protocol } from './protocol.ts'
import type { ClientContext } from './specification.ts'
import type { TextWithNonce } from './transaction-nonce.ts'

interface BlockAtHeight {
  readonly id: string
  readonly height: number
}

/** The state of a chain after one block. Values are JSON. */
export interface StateAtBlock {
  readonly block: BlockAtHeight
  get(key: string): string | undefined
  /** The entries whose keys are `first` or later, in the order of their keys. */
  entriesFrom(first: string): Iterable<readonly [key: string, json: string]>
  /** A hash of all keys and values, in hexadecimal. It reads only the keys that have changed since a block that was hashed. */
  hash(): string
}

/** What hosts and simulated clients need of a chain that has a state. None of the methods changes the node. */
export interface ChainStateAccess<N = AnyNode> {
  /** Undefined unless the node has the block. */
  stateAfter(node: N, block: string): StateAtBlock | undefined
  /** It works before the node has started. @throws RuleError if the rules refuse a stored block */
  stateAtHead(node: N): StateAtBlock
  /** How the states after two of the node's blocks differ, in at most `maxKeys` keys: `alice 10 → 5, bob absent → 5`. */
  changesText(node: N, before: string, after: string, maxKeys: number): string
  /** Whether the transaction is in the node's mempool or on its chain. */
  hasTransaction(node: N, transaction: Uint8Array): boolean
  /** Why the rules would refuse the transaction now. Undefined if they accept it, or if the node has it already. */
  refusalOf(node: N, transaction: Uint8Array): string | undefined
  /** The block with this transaction that a reorg undid last, unless that block is on the node's chain again. */
  undoneBlockOf(node: N, transaction: Uint8Array): BlockAtHeight | undefined
  /** Draws a simulated client's next transaction. Undefined if the chain declares no transactions. */
  readonly drawTransaction: ((context: ClientContext) => string) | undefined
  /** A transaction that is valid at genesis, if one is found. Each index gives another. */
  exampleTransaction(index: number): TextWithNonce | undefined
  /** The number of transactions in the node's blocks, on any branch. */
  appliedTransactions(node: N): number
}

export const purityProperty = 'purity'

/** Whether a property is about a chain's state. Such a property must hold on every branch, whatever the network does. */
export function isStateProperty(
  protocol: Pick<Protocol, 'node' | 'invariants'>,
  property: string | undefined,
): boolean {
  if (!chainStateOf(protocol)) return false
  return property === purityProperty || protocol.invariants.some((one) => one.property === property)
}

/** Undefined unless the protocol is a chain with a state. `defineChain` sets the member on the node's class. */
export function chainStateOf({ node }: { readonly node: object }): ChainStateAccess | undefined {
  return (node as { readonly chainState?: ChainStateAccess }).chainState
}

/**
 * A world's command that submits a transaction, or none if the chain would only refuse it. Refusals alone would count as
 * evidence for progress.
 * @param command it submits opaque text, and stays as it is for a chain without a state
 */
export function submissionFor(
  protocol: { readonly node: object },
  command: WorldCommand,
  index: number,
): WorldCommand[] {
  const state = chainStateOf(protocol)
  if (!state) return [command]
  const example = state.exampleTransaction(index)
  return example ? [{ ...command, submit: example.text, nonce: example.nonce }] : []
}

const refusalPrefix = 'the chain refuses the transaction: '
const oversizePrefix = 'too large'

function isRefusalWith(prefix: string, outcome: Outcome): outcome is Outcome & { kind: 'refused' } {
  // oxlint-disable-next-line error-text/no-matching -- a reply has only a reason, which this file begins with the prefix
  return outcome.kind === 'refused' && outcome.reason.startsWith(prefix)
}

/** The reason for refusing a transaction that no block can hold. */
export function oversizeReason(maxBytes: number): string {
  return `${oversizePrefix}: the limit is ${maxBytes} bytes`
}

export function isOversizeRefusal(outcome: Outcome): boolean {
  return isRefusalWith(oversizePrefix, outcome)
}

/** The reply to a transaction that the chain's rules refuse. Unlike a full mempool, it answers the client for good. */
export function transactionRefusal(reason: string): Outcome {
  return { kind: 'refused', reason: refusalPrefix + reason, leader: undefined }
}

/** The reason that was given to `transactionRefusal`, or undefined for any other reply. */
export function refusalReasonOf(outcome: Outcome): string | undefined {
  return isRefusalWith(refusalPrefix, outcome)
    ? outcome.reason.slice(refusalPrefix.length)
    : undefined
}
