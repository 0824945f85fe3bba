import { markAsBuiltIn } from './built-in-parts.ts'
import { honestClasses } from './honest-classes.ts'
import type { NodeId } from './identity.ts'
import type { AnyNode } from './machine.ts'
import type { FaultState, Presentation } from './presentation.ts'
import type { Protocol } from './protocol.ts'

type Defaulted = 'defaultNodes' | 'brokenAssumptions' | 'swarmSettings'

/** A protocol as `defineProtocol` and the catalogue return it: every member that has a default is present. */
export type DefinedProtocol<N extends AnyNode = AnyNode> = Protocol<N> &
  Required<Pick<Protocol<N>, Defaulted>>

type Members<N extends AnyNode> = Omit<DefinedProtocol<N>, 'narrate'> &
  Partial<Pick<Protocol<N>, 'narrate'>>

/** Completes a built-in protocol. Users call `defineProtocol`, which also validates it and fills in defaults. */
export function completeProtocol<N extends AnyNode>(members: Members<N>): DefinedProtocol<N> {
  markAsBuiltIn(members.node)
  if (members.eventually) markAsBuiltIn(members.eventually)
  return withDerivedMembers({ minNodes: 1, ...members })
}

export function withDerivedMembers<N extends AnyNode>(members: Members<N>): DefinedProtocol<N> {
  const narrate = members.narrate ?? narrationOf(members.presentation)
  for (const variant of [...members.attacks, ...members.mutants])
    if (!honestClasses.has(variant)) honestClasses.set(variant, members.node)
  return { ...members, narrate }
}

function narrationOf<N extends AnyNode>(presentation?: Presentation<N>): Protocol<N>['narrate'] {
  if (!presentation?.caption) return countOfNodes
  return (nodes, faults) =>
    presentation.caption(nodes, { ...visibleFaults(nodes), ...faults }).title
}

function countOfNodes({ size }: ReadonlyMap<NodeId, unknown>): string {
  return size === 1 ? 'One node is up.' : `${size} nodes are up.`
}

/** Whether `narrate` says more than a diagram's lanes show. */
export function hasNarration({ narrate }: Pick<Protocol, 'narrate'>): boolean {
  return narrate !== countOfNodes
}

/** The live nodes reveal only which nodes are down, so this assumes that there is no other fault. */
function visibleFaults(live: ReadonlyMap<NodeId, AnyNode>): FaultState {
  const [first] = live.values()
  const all = first?.host.nodes ?? []
  return { sides: [all], down: all.filter((id) => !live.has(id)), paused: [], byzantine: [] }
}
