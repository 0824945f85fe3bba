import type { Identifier } from '../../../bitcoin-rules/identifier.ts'

/** A short name for a block: the first digits of its hash after the leading zeros, such as `4e77`. */
export function blockName(id: Identifier): string {
  return id.replace(/^0+/, '').slice(0, 4)
}
