import { everyProtocol } from '#every-protocol'
import type { AnyNodeClass, DefinedProtocol, Mutant } from '../model/index.ts'
import { didYouMean } from '../model/nearest-name.ts'
import { userProtocolNamed } from '../user-protocols/registry.ts'
import { partsOf, unknownProtocol } from './variant-name.ts'

/** Every protocol there is. */
export const catalogue: readonly DefinedProtocol[] = everyProtocol

/**
 * A protocol of the catalogue, or one that this program has defined.
 * @throws RangeError for a name that both have
 */
export function protocolNamed(name: string): DefinedProtocol | undefined {
  const own = userProtocolNamed(name)
  const ours = catalogue.find((protocol) => protocol.name === name)
  if (own && ours) {
    throw new RangeError(`the catalogue has a protocol '${name}' too: give yours another name`)
  }
  return own ?? ours
}

/** A protocol as a run names it: `raft`, or with a planted bug, `raft+vote-not-persisted`. */
export interface Variant {
  readonly protocol: DefinedProtocol
  readonly mutant: Mutant | undefined
  readonly node: AnyNodeClass
}

/** @throws RangeError with one line that says which names there are */
export function variantNamed(name: string): Variant {
  const { protocolName, mutantName } = partsOf(name)
  const protocol = protocolNamed(protocolName)
  if (!protocol) {
    const names = catalogue.map((known) => known.name)
    throw unknownProtocol(name, names)
  }
  if (mutantName === undefined) return { protocol, mutant: undefined, node: protocol.node }
  const mutant = protocol.mutants.find((known) => known.name === mutantName)
  if (!mutant) {
    const names = protocol.mutants.map((known) => `${protocol.name}+${known.name}`)
    throw new RangeError(
      `unknown planted bug '${name}': there are ${names.join(', ')}${didYouMean(name, names)}`,
    )
  }
  return { protocol, mutant, node: mutant.node }
}
