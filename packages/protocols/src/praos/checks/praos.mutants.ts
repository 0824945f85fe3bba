import type { Mutant } from '@quorate/protocol-api'
import type { Block } from '../praos.messages.ts'
import { Praos } from '../praos.ts'

class SlotsNeedNotRise extends Praos {
  override slotsRise(parent: Block, block: Block): boolean {
    return block.slot >= parent.slot
  }
}

class FutureBlocksAdopted extends Praos {
  override isFromFuture(): boolean {
    return false
  }
}

class ThresholdUnchecked extends Praos {
  override isLeader(): boolean {
    return true
  }
}

class SignaturesUnchecked extends Praos {
  override isSigned(): boolean {
    return true
  }
}

class NoRollbackLimit extends Praos {
  override mayUndo(): boolean {
    return true
  }
}

class NonceFixedLate extends Praos {
  override contributesToNonce(): boolean {
    return true
  }
}

const withInvalidBlocks = { byzantine: ['0=invalid-blocks'] }

export const praosMutants: readonly Mutant<Praos>[] = [
  {
    name: 'slots-need-not-rise',
    bug: 'a block may have its parent’s slot, so one winning slot makes a chain of any length',
    breaks: ['blocks are valid'],
    node: SlotsNeedNotRise,
    scenario: withInvalidBlocks,
  },
  {
    name: 'future-blocks-adopted',
    bug: 'a block is adopted before its slot, so a leader can use all its slots of the epoch at once',
    breaks: ['blocks are valid'],
    node: FutureBlocksAdopted,
  },
  {
    name: 'threshold-unchecked',
    bug: 'the VRF proof is verified, but its value is not compared with the issuer’s stake',
    breaks: ['blocks are valid'],
    node: ThresholdUnchecked,
    scenario: withInvalidBlocks,
  },
  {
    name: 'signatures-unchecked',
    bug: 'the VRF proof is taken for a signature, so anybody can change a leader’s block',
    breaks: ['blocks are valid'],
    node: SignaturesUnchecked,
    scenario: { byzantine: ['0=corrupting:50%'] },
  },
  {
    name: 'no-rollback-limit',
    bug: 'a longer chain is adopted however old its fork is, so a later majority can undo final blocks',
    breaks: ['the head extends the finalised block'],
    node: NoRollbackLimit,
    parameters: { k: 20, attackDepth: 25 },
    scenario: { nodes: 3, stakes: [3, 1, 1], byzantine: ['0=private-chain'] },
  },
  {
    name: 'nonce-fixed-late',
    bug: 'the last blocks of an epoch still change the next nonce, although nodes may not agree on them yet',
    breaks: ['blocks are valid'],
    node: NonceFixedLate,
    parameters: { epochSlots: 100 },
  },
]
