import { digestBytes, doubleSha256 } from '@quorate/primitives/sha256'
import { hashOf, type Identifier, identifierAt } from '../identifier.ts'

/** The root that a leaf at `index` with this branch leads to. */
export function rootOfBranch(
  leaf: Identifier,
  index: number,
  branch: readonly Identifier[],
): Identifier {
  let hash = hashOf(leaf)
  let position = index
  for (const sibling of branch) {
    const pair = new Uint8Array(2 * digestBytes)
    pair.set(hash, (position & 1) * digestBytes)
    pair.set(hashOf(sibling), ((position & 1) ^ 1) * digestBytes)
    hash = doubleSha256(pair)
    position >>= 1
  }
  return identifierAt(hash, 0)
}
