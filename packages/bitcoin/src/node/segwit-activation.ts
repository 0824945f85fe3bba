/**
 * On regtest, segwit is active from the first block. Older nodes, such as bcoin 1.0, still wait for BIP9
 * activation, at height 432 at the earliest, and reject witnesses until then.
 */

import type { BlockEntry } from '@quorate/protocols/nakamoto'

const periodBlocks = 144
const activationThreshold = 108
const versionBits = { mask: 0xe000_0000, none: 0x2000_0000, relativeLocks: 1, segwit: 2 } as const

/** The version of the block after `parent`, which signals while the deployment is open. */
export function versionAfter(parent: BlockEntry): number {
  const { none, relativeLocks, segwit } = versionBits
  const isOpen = parent.height + 1 >= periodBlocks && !isSegwitActive(parent)
  return isOpen ? none | relativeLocks | segwit : none
}

/** Whether a node that follows BIP9 allows witnesses in the block after `parent`. */
export function isSegwitActive(parent: BlockEntry): boolean {
  // Signalling starts in the second period. Activation follows one period after lock-in.
  for (let end = 2 * periodBlocks - 1; end + periodBlocks <= parent.height; end += periodBlocks) {
    if (signalsInPeriod(parent.ancestor(end)) >= activationThreshold) return true
  }
  return false
}

function signalsInPeriod(last: BlockEntry): number {
  const { mask, none, segwit } = versionBits
  let votes = 0
  for (let at = last; at.height > last.height - periodBlocks; at = at.parent as BlockEntry) {
    if ((at.header.version & (mask | segwit)) === (none | segwit)) votes += 1
  }
  return votes
}
