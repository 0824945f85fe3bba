import { addDeprecatedMembers, type DeprecatedMember } from './deprecated-members.ts'
import type { AnyNode } from './machine.ts'
import type { Protocol } from './protocol.ts'

type Defaulted = 'defaultNodes' | 'brokenAssumptions' | 'swarmSettings'

/** A protocol as `defineProtocol` and the catalogue return it: every member that has a default is there. */
export type DefinedProtocol<N extends AnyNode = AnyNode> = Protocol<N> &
  Required<Pick<Protocol<N>, Defaulted>>

/** Makes a protocol of its members. Users call `defineProtocol`, which also validates them and fills in defaults. */
export function completeProtocol<N extends AnyNode>(
  members: Omit<DefinedProtocol<N>, DeprecatedMember>,
): DefinedProtocol<N> {
  const protocol = { ...members } as DefinedProtocol<N>
  addDeprecatedMembers(protocol)
  return protocol
}
