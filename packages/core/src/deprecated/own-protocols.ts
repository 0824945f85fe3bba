/** `quorate/own-protocols`, the earlier name of `quorate/user-protocols`. */

import { type DefinedProtocol, withDerivedMembers } from '../model/complete-protocol.ts'
import { withCurrentMembers } from '../model/deprecated-members.ts'
import type { AnyNode, Protocol } from '../model/index.ts'
import { withOwnVariants } from '../user-protocols/copied-variants.ts'
import { registerProtocol } from '../user-protocols/registry.ts'

export * from '../user-protocols/index.ts'
export {
  /** @deprecated Use `registerProtocolFile`. */
  registerProtocolFile as makeFileKnown,
} from '../user-protocols/protocol-file.ts'

/** @deprecated Use `defineProtocol`. */
export function makeKnown<N extends AnyNode>(protocol: Protocol<N>): Protocol<N> {
  return registerProtocol(
    withDerivedMembers(withOwnVariants(withCurrentMembers(protocol) as DefinedProtocol<N>)),
  )
}
