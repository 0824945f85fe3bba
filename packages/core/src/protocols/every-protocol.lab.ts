import type { DefinedProtocol } from '../model/index.ts'

/**
 * `#every-protocol` under the `quorate-lab` condition (see package.json). The list starts empty and
 * `loadProtocol` adds to it, so that a browser downloads only the protocols that it runs.
 */
// oxlint-disable-next-line quorate/plain-state -- the catalogue, not the state of a node
export const everyProtocol: DefinedProtocol[] = []
