import { didYouMean } from '@quorate/primitives/nearest-name'
import { hintForName } from './define-protocol/name-hint.ts'

/** Splits `raft+vote-not-persisted` into the names of a protocol and a planted bug. */
export function partsOf(name: string): {
  readonly protocolName: string
  readonly mutantName: string | undefined
} {
  // A protocol in a file is named by its path, which may have a + too.
  const [, protocolName = '', mutantName] = /^(.*?)(?:\+([\w-]*))?$/s.exec(name) ?? []
  return { protocolName, mutantName }
}

/**
 * The error for an unknown protocol. It gives the hint for that name, or else lists the known protocols.
 * @param otherWords what the caller accepts besides a protocol
 */
export function unknownProtocol(
  name: string,
  names: readonly string[],
  otherWords: readonly string[] = [],
): RangeError {
  if (name.includes(',') && name.split(',').every((part) => part === '' || names.includes(part)))
    return new RangeError(`unknown protocol '${name}': separate several protocols with spaces`)
  const hint = hintForName(name, names)
  if (hint !== undefined) return new RangeError(`unknown protocol '${name}'. ${hint}`)
  const near = didYouMean(partsOf(name).protocolName, [...names, ...otherWords])
  return new RangeError(`unknown protocol '${name}': the protocols are ${names.join(', ')}${near}`)
}
