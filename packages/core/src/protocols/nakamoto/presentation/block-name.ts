import type { Identifier } from '../../../bitcoin-rules/identifier.ts'

/** A block as people call it, by the beginning of its hash: `4e77`. The zeros that prove its work tell nothing. */
export function blockName(id: Identifier): string {
  return id.replace(/^0+/, '').slice(0, 4)
}
