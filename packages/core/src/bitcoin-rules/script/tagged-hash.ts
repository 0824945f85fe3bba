import { sha256 } from '../../model/sha256.ts'
import { joined } from './wire-parts.ts'

type Tag = 'TapSighash' | 'TapLeaf' | 'TapBranch' | 'TapTweak'

/** SHA-256 after the hash of a tag, twice: so no hash for one purpose is one for another (BIP340). */
export function taggedHash(tag: Tag, parts: readonly Uint8Array[]): Uint8Array {
  const hashOfTag = sha256(Uint8Array.from(tag, (letter) => letter.charCodeAt(0)))
  return sha256(joined([hashOfTag, hashOfTag, ...parts]))
}
