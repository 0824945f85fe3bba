import type { Block } from '@quorate/bitcoin-rules/block'
import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import { retarget } from '@quorate/bitcoin-rules/retarget'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import { Transaction } from '@quorate/bitcoin-rules/transaction'
import type { Coin, Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import type { Mutant, NodeId } from '@quorate/protocol-api'
import type { BlockEffects } from '../block-effects.ts'
import type { BlockEntry } from '../block-index.ts'
import { Nakamoto } from '../nakamoto.ts'
import type { AcceptedHeaders } from '../synchronisation.ts'

class RetargetsOffByOne extends Nakamoto {
  override requiredBits(parent: BlockEntry, time: number): number {
    const { chain } = this.index
    const height = parent.height + 1
    const first = height - chain.retargetInterval - 1
    if (!chain.retargets || height % chain.retargetInterval !== 0 || first < 0) {
      return super.requiredBits(parent, time)
    }
    const { bits, time: last } = parent.header
    return retarget(bits, parent.ancestor(first).header.time, last, chain)
  }
}

class IgnoresMedianTime extends Nakamoto {
  override medianTime(_parent: BlockEntry): number {
    return -1
  }
}

class PrefersLength extends Nakamoto {
  override isBetter(one: BlockEntry, other: BlockEntry): boolean {
    return one.height > other.height
  }
}

class RemembersMutatedBlocks extends Nakamoto {
  override isRemembered(_broken: RuleViolation): boolean {
    return true
  }
}

class ForgetsAnOutput extends Nakamoto {
  override coinsToRestore(effects: BlockEffects): (readonly [Outpoint, Coin])[] {
    return super.coinsToRestore(effects).slice(1)
  }
}

class FinalAtOnce extends Nakamoto {
  override isFinal(height: number): boolean {
    return height > 0
  }
}

class SpendsYoungCoins extends Nakamoto {
  override get chain(): ChainParameters {
    return { ...super.chain, coinbaseMaturity: super.chain.coinbaseMaturity - 1 }
  }
}

class HalvesTooLate extends Nakamoto {
  override get chain(): ChainParameters {
    return { ...super.chain, halvingInterval: super.chain.halvingInterval + 1 }
  }
}

class ForgetsTheGrace extends Nakamoto {
  override earliestTime(tip: BlockEntry): number {
    return this.medianTime(tip) + 1
  }
}

class TakesRepeatedTransactions extends Nakamoto {
  override checkBody(entry: BlockEntry, block: Block): RuleViolation | undefined {
    const broken = super.checkBody(entry, block)
    return broken?.rule === 'merkle-duplicate' ? undefined : broken
  }
}

class TakesWitnesses extends Nakamoto {
  override checkOwners(
    transaction: Transaction,
    coins: readonly Coin[],
  ): RuleViolation | undefined {
    const { version, outputs, lockTime } = transaction
    const inputs = transaction.inputs.map((input) => ({ ...input, witness: [] }))
    return super.checkOwners(new Transaction({ version, inputs, outputs, lockTime }), coins)
  }
}

class KeepsLostRewards extends Nakamoto {
  override disconnectCoins(effects: BlockEffects): void {
    const own = [...this.ownCoins]
    super.disconnectCoins(effects)
    for (const [outpoint, coin] of own) if (coin.coinbase) this.ownCoins.set(outpoint, coin)
  }
}

class KeepsConfirmedPayments extends Nakamoto {
  override removeConfirmed(_block: Block): void {}
}

class BlamesForCollisions extends Nakamoto {
  override requestWhole(from: NodeId): void {
    this.ignore(from)
  }
}

class WaitsForEver extends Nakamoto {
  override requestTimedOut(): void {
    this.requestTimerArmed = false
  }
}

class ForgetsGoodHeaders extends Nakamoto {
  override acceptHeaders(headers: readonly BlockHeader[]): AcceptedHeaders {
    const accepted = super.acceptHeaders(headers)
    return accepted.broken === undefined ? accepted : { ...accepted, end: undefined }
  }
}

/** Blocks that come so fast for their network that forks are frequent, with payments in them. */
const manyForks = {
  parameters: { targetSpacingSeconds: 1 },
  scenario: { network: 'wan', workload: 'payments', clients: 8, for: '300s' },
} as const

export const nakamotoMutants: readonly Mutant<Nakamoto>[] = [
  {
    name: 'retarget-off-by-one',
    bug: 'the difficulty is adjusted over one interval more than the 2,015 of 2,016 that the consensus rules specify',
    breaks: ['validity'],
    node: RetargetsOffByOne,
  },
  {
    name: 'median-time-ignored',
    bug: 'a block may be earlier than the median of the eleven before it: one clock that is set back moves the chain’s time backwards',
    breaks: ['validity'],
    node: IgnoresMedianTime,
    parameters: { targetSpacingSeconds: 10 },
    scenario: { faults: ['clock:0,1:-100s@300s'] },
  },
  {
    name: 'longest-instead-of-most-work',
    bug: 'the chain with the most blocks is chosen, as in the paper, instead of the one with the most work, as in Bitcoin Core',
    breaks: ['most work'],
    node: PrefersLength,
    // Both sides of a long partition adjust their difficulty, the weak side to an easier one. No
    // payment is final meanwhile, so that no other property is violated first.
    parameters: { targetSpacingSeconds: 1, confirmations: 10_000 },
    scenario: {
      nodes: 6,
      network: 'wan',
      byzantine: [],
      hashPower: [8, 8, 8, 1, 1, 1],
      faults: ['partition:0,1,2|3,4,5@5s+1000s'],
      for: '1200s',
      chaos: false,
    },
  },
  {
    name: 'mutated-merkle-cached-as-invalid',
    bug: 'a block is permanently marked invalid because of a mutated copy with the same merkle root (CVE-2012-2459); node 0 sends such copies',
    breaks: ['validity'],
    node: RemembersMutatedBlocks,
    parameters: manyForks.parameters,
    scenario: { ...manyForks.scenario, byzantine: ['0=mutated-blocks'] },
  },
  {
    name: 'undo-forgets-an-output',
    bug: 'disconnecting a block does not restore the first coin that it spent',
    breaks: ['conservation of money', 'validity', 'assertion'],
    node: ForgetsAnOutput,
    ...manyForks,
  },
  {
    name: 'final-at-the-first-confirmation',
    bug: 'a payment is called final as soon as it is in a block',
    breaks: ['no double spend among final payments'],
    node: FinalAtOnce,
    ...manyForks,
  },
  {
    name: 'coinbase-matures-too-early',
    bug: 'a coinbase may be spent one block before it is mature',
    breaks: ['validity'],
    node: SpendsYoungCoins,
  },
  {
    name: 'subsidy-halved-too-late',
    bug: 'the first block after a halving still gets the old subsidy',
    breaks: ['validity'],
    node: HalvesTooLate,
  },
  {
    name: 'miner-ignores-the-timewarp-rule',
    bug: 'the first block of a period may have a time that the rule of BIP94 forbids: its miner throws it away',
    breaks: ['validity'],
    node: ForgetsTheGrace,
    parameters: { targetSpacingSeconds: 1, timewarpGraceSeconds: 0 },
    scenario: { network: 'lan', faults: ['clock:0,1:5s@1s'], for: '300s' },
  },
  {
    name: 'duplicate-transactions-accepted',
    bug: 'a copy of a block that repeats its last transactions is accepted as that block (CVE-2012-2459)',
    breaks: ['validity', 'no honest peer is banned'],
    node: TakesRepeatedTransactions,
  },
  {
    name: 'malleated-witness-accepted',
    bug: 'a payment enters the mempool with a witness that anybody may have added, and no block can hold it (BIP141)',
    breaks: ['validity'],
    node: TakesWitnesses,
  },
  {
    name: 'stale-coinbase-kept',
    bug: 'when a block is disconnected, its reward stays in the wallet of its miner',
    breaks: ['conservation of money'],
    node: KeepsLostRewards,
  },
  {
    name: 'confirmed-transactions-stay-in-mempool',
    bug: 'a payment that a block contains stays in the mempool, and the next block of the miner has it again',
    breaks: ['validity'],
    node: KeepsConfirmedPayments,
  },
  {
    name: 'short-id-collision-punished',
    bug: 'a compact block that cannot be reconstructed is held against its sender, which BIP152 forbids',
    breaks: ['no honest peer is banned'],
    node: BlamesForCollisions,
  },
  {
    name: 'request-never-retried',
    bug: 'a request that a peer never answers is not retried with another peer',
    breaks: ['convergence', 'common prefix'],
    node: WaitsForEver,
  },
  {
    name: 'valid-headers-discarded',
    bug: 'one header from the future discards the valid ones before it, so that a clock that is behind cuts its node off',
    breaks: ['convergence', 'common prefix'],
    node: ForgetsGoodHeaders,
    parameters: { targetSpacingSeconds: 10, confirmations: 20 },
    scenario: { network: 'lan', faults: ['clock:0:-140s@100s'], for: '1200s' },
  },
]
