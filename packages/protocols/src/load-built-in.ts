import type { DefinedProtocol } from '@quorate/protocol-api'
import { loaders } from '#every-protocol'
import { partsOf, unknownProtocol } from './variant-name.ts'

/** The names of all protocols, in the order of the catalogue. */
export const protocolNames: readonly string[] = [...loaders.keys()]

/**
 * Loads one protocol without loading the other protocols, so that a web page need not download them all.
 * @param name `raft`, or with a planted bug, `raft+vote-not-persisted`
 * @throws RangeError for an unknown name, with a message that lists the known ones
 */
export function loadProtocol(name: string): Promise<DefinedProtocol> {
  const load = loaders.get(partsOf(name).protocolName)
  return load ? load() : Promise.reject(unknownProtocol(name, protocolNames))
}
