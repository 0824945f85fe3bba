import type { Attack } from '@quorate/protocol-api'
import type { Nakamoto } from '../nakamoto.ts'
import { BlockWithholding } from './attacks/block-withholding.ts'
import { DoubleSpend } from './attacks/double-spend.ts'
import { Eclipse } from './attacks/eclipse.ts'
import { InvalidBlocks } from './attacks/invalid-blocks.ts'
import { MalleatedTransactions } from './attacks/malleated-transactions.ts'
import { MutatedBlocks } from './attacks/mutated-blocks.ts'
import { OptimalSelfishMining } from './attacks/optimal-selfish-mining.ts'
import { SelfishMining } from './attacks/selfish-mining.ts'
import { TimeWarp } from './attacks/time-warp.ts'

/**
 * The known attacks on mining. Each needs a particular share of the hash power, so none is `inChaos`.
 * A scenario names an attack together with `hashPower` and the `attack*` parameters, and
 * `nakamotoSwarmSettings` draws such scenarios for chaos runs.
 */
export const nakamotoAttacks: readonly Attack<Nakamoto>[] = [
  {
    name: 'selfish-mining',
    what: 'withholds its blocks, and publishes just enough to waste the work of others (Eyal and Sirer 2014)',
    node: SelfishMining,
    inChaos: false,
  },
  {
    name: 'optimal-selfish-mining',
    what: 'mines selfishly with the optimal policy (Sapirshtein, Sompolinsky and Zohar 2016)',
    node: OptimalSelfishMining,
    inChaos: false,
  },
  {
    name: 'double-spend',
    what: 'pays a merchant, then replaces the chain with a private one that lacks the payment (Nakamoto 2008; Rosenfeld 2012)',
    node: DoubleSpend,
    inChaos: false,
  },
  {
    name: 'eclipse',
    what: 'controls all of a victim’s connections, and shows it a separate chain (Heilman, Kendler, Zohar and Goldberg 2015)',
    node: Eclipse,
    inChaos: false,
  },
  {
    name: 'block-withholding',
    what: 'mines for a pool, and discards the blocks that it finds (Rosenfeld 2011)',
    node: BlockWithholding,
    inChaos: false,
  },
  {
    name: 'time-warp',
    what: 'manipulates timestamps so that the difficulty keeps falling (ArtForz 2011)',
    node: TimeWarp,
    inChaos: false,
  },
  {
    name: 'mutated-blocks',
    what: 'relays mutated blocks that have the same hash (CVE-2012-2459)',
    node: MutatedBlocks,
    inChaos: false,
  },
  {
    name: 'malleated-transactions',
    what: 'relays transactions with an added witness (BIP141)',
    node: MalleatedTransactions,
    inChaos: false,
  },
  {
    name: 'invalid-blocks',
    what: 'mines blocks that violate one rule by the smallest margin',
    node: InvalidBlocks,
    inChaos: false,
  },
]
