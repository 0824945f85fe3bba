import type { Block } from '@quorate/bitcoin-rules/block'
import { type NodeId, oneOf, withFields } from '@quorate/protocol-api'
import type { BlockEntry } from '../../block-index.ts'
import { type BranchLengths, SecretBranch } from './secret-branch.ts'

/**
 * Whether it is possible to tie (Sapirshtein, Sompolinsky and Zohar 2016, section 3): `relevant`: the
 * last block was an honest miner's, and is still propagating; `irrelevant`: it was the attacker's
 * own; `active`: the attacker has tied, and others work on two branches of equal length.
 */
export const races = ['irrelevant', 'relevant', 'active'] as const
export type Race = (typeof races)[number]

/**
 * The attacker's actions. `adopt`: abandon its branch for the public one. `override`: publish one block
 * more than the others have. `match`: publish as many as they have, so that some of them mine on its
 * branch.
 */
export const selfishActions = ['adopt', 'override', 'match', 'wait'] as const
export type SelfishAction = (typeof selfishActions)[number]

/**
 * Selfish mining (Eyal and Sirer, "Majority is not Enough: Bitcoin Mining is Vulnerable", 2014,
 * algorithm 1). The pool withholds its blocks, and publishes just enough of them to waste the work of
 * others. It earns more than its share once it has more than (1 − γ) / (3 − 2γ) of the hash power.
 *
 * γ is the share of the honest hash power that mines on the pool's branch in a tie. It is a result of
 * the run, not a setting. When the pool receives a competing block, it immediately sends its own branch
 * to each peer with probability `attackGamma`. It wins the peers that it reaches first, which requires
 * fast links, and never the miner of the competing block. The other peers learn of its branch once that
 * has won. The pool does not relay other miners' blocks.
 */
export class SelfishMining extends withFields(SecretBranch, { race: oneOf(...races) }) {
  override secretGrew(): void {
    if (this.race !== 'active') this.race = 'irrelevant'
    this.act()
  }

  override publicGrew(): void {
    this.race = 'relevant'
    this.act()
  }

  act(): void {
    const lengths = this.lengths()
    switch (this.choose(lengths, this.race)) {
      case 'adopt':
        this.race = 'irrelevant'
        return this.abandon()
      case 'override':
        this.race = 'irrelevant'
        return this.show(this.countAhead(lengths.others))
      case 'match':
        this.race = 'active'
        return this.match(lengths.others)
      case 'wait':
        return
    }
  }

  choose({ own, others }: BranchLengths, race: Race): SelfishAction {
    if (others > own) return 'adopt'
    // Nobody else has found anything: the lead grows in secret.
    if (others === 0) return 'wait'
    // The lead has shrunk from two to one, or the attacker has broken a tie with a new block.
    if (own === others + 1) return 'override'
    return race === 'relevant' ? 'match' : 'wait'
  }

  match(count: number): void {
    this.show(count)
    const headers = this.secret.slice(0, this.shown).map(({ header }: Block) => header)
    for (const to of this.peersToWin()) this.host.send(to, { kind: 'headers', headers })
  }

  peersToWin(): NodeId[] {
    return this.host.peers.filter(() => this.host.random() < this.parameters.attackGamma)
  }

  override announce(tip: BlockEntry, fork: BlockEntry): void {
    if (this.isSecret(tip.id)) super.announce(tip, fork)
  }
}
