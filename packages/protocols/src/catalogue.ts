import { didYouMean } from '@quorate/primitives/nearest-name'
import type { AnyNodeClass, DefinedProtocol, Mutant } from '@quorate/protocol-api'
import { extendsClass } from '@quorate/protocol-api/contract/honest-classes'
import { everyProtocol } from '#every-protocol'
import { displayName } from './define-protocol/display-name.ts'
import { userProtocolNamed } from './define-protocol/registry.ts'
import { partsOf, unknownProtocol } from './variant-name.ts'

/** All built-in protocols. */
export const catalogue: readonly DefinedProtocol[] = everyProtocol

/**
 * Finds a built-in protocol, or one that this program has defined, by name.
 * @throws RangeError if both a built-in and a user protocol have this name
 */
export function protocolNamed(name: string): DefinedProtocol | undefined {
  const own = userProtocolNamed(name)
  const ours = catalogue.find((protocol) => protocol.name === name)
  if (own && ours) {
    throw new RangeError(`the catalogue has a protocol '${name}' too: give yours another name`)
  }
  return own ?? ours
}

/** Whether a protocol runs the class of this built-in protocol, or a subclass of it. */
export function isBuiltOn({ node }: { readonly node: object }, name: string): boolean {
  return catalogue.some((builtIn) => builtIn.name === name && extendsClass(node, builtIn.node))
}

/** A protocol with an optional planted bug, as named by `raft` or `raft+vote-not-persisted`. */
export interface Variant {
  /** The name as it was given, but with today's name of the planted bug. */
  readonly name: string
  readonly protocol: DefinedProtocol
  readonly mutant: Mutant | undefined
  readonly node: AnyNodeClass
}

/**
 * Resolves a name such as `raft` or `raft+vote-not-persisted`.
 * @throws RangeError for an unknown name, with a message that lists the known ones
 */
export function variantNamed(name: string): Variant {
  const { protocolName, mutantName } = partsOf(name)
  const protocol = protocolNamed(protocolName)
  if (!protocol) {
    const names = catalogue.map((known) => known.name)
    throw unknownProtocol(name, names)
  }
  if (mutantName === undefined) return { name, protocol, mutant: undefined, node: protocol.node }
  const wanted = displayName(protocol, mutantName)
  const mutant = protocol.mutants.find((known) => known.name === wanted)
  if (!mutant) {
    const names = protocol.mutants.map((known) => `${protocol.name}+${known.name}`)
    throw new RangeError(
      `unknown planted bug '${name}': there are ${names.join(', ')}${didYouMean(name, names)}`,
    )
  }
  return { name: `${protocolName}+${wanted}`, protocol, mutant, node: mutant.node }
}
