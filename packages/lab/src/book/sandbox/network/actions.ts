import type { NodeId } from '@quorate/protocol-api'
import { type Value, values } from '../../kit/values.ts'

export const protocolTitles = { raft: 'Raft', pbft: 'PBFT', nakamoto: 'Nakamoto consensus' }
export type ProtocolName = keyof typeof protocolTitles
export const protocolNames = Object.keys(protocolTitles) as readonly ProtocolName[]

export const samsNode = 0
export const stranger = 5
export const members: readonly NodeId[] = [0, 1, 2, 3, 4]
export const allNodes: readonly NodeId[] = [...members, stranger]

/** A cut separates these sides. Each has two members besides Sam's node, so they are also the halves that he lies to. */
export const sides: Record<'left' | 'right', readonly NodeId[]> = {
  left: [samsNode, 1, 2],
  right: [3, 4, stranger],
}

/** The shares of the hash power that Sam can choose, in percent. */
export const samsShares = [10, 20, 30, 40, 50, 60, 70]

/** What the reader does. Every action is possible under every protocol, so that any run can be replayed under another. */
export type Action =
  | { readonly kind: 'pay'; readonly payee: Value; readonly node: NodeId }
  | { readonly kind: 'off' | 'on'; readonly node: NodeId }
  | { readonly kind: 'cheat'; readonly percent: number }
  | { readonly kind: 'cut' | 'heal' | 'wait' }

export const allActions: readonly Action[] = [
  ...allNodes.flatMap((node): Action[] => [
    ...values.map((payee) => ({ kind: 'pay', payee, node }) as const),
    { kind: 'off', node },
    { kind: 'on', node },
  ]),
  ...samsShares.map((percent) => ({ kind: 'cheat', percent }) as const),
  { kind: 'cut' },
  { kind: 'heal' },
  { kind: 'wait' },
]
