import type { Mutant, NodeId } from '@quorate/protocol-api'
import type { BenOrMessage, Tally } from '../ben-or.ts'
import { ByzantineBenOr } from '../byzantine-ben-or.ts'
import { bits, coin } from './ben-or.worlds.ts'

class ProposesOnMajority extends ByzantineBenOr {
  override mayPropose(reports: number): boolean {
    return 2 * reports > this.host.nodes.length
  }
}

class BelievesOneProposal extends ByzantineBenOr {
  override mustAdopt(proposals: number): boolean {
    return proposals > 0
  }
}

class DecidesOnFewProposals extends ByzantineBenOr {
  override mayDecide(proposals: number): boolean {
    return proposals > this.faulty
  }
}

class CountsRepetitions extends ByzantineBenOr {
  override note(from: NodeId, message: BenOrMessage): void {
    const { reports, proposals } = this.arrivedIn(message.round)
    const tally = message.kind === 'report' ? reports : proposals
    tally.senders.delete(from)
    super.note(from, message)
  }
}

class WaitsForTooFew extends ByzantineBenOr {
  override isEnough(tally: Tally): boolean {
    return tally.senders.size >= this.host.nodes.length - 2 * this.faulty
  }
}

const asynchronous = { scenario: { network: 'zones', synchrony: 'async' } } as const

export const byzantineBenOrMutants: readonly Mutant<ByzantineBenOr>[] = [
  {
    name: 'majority-proposes',
    bug: 'a node proposes on more than n/2 reports, as with crash faults, instead of more than (n + t)/2 (step 2)',
    breaks: ['one value per round', 'decided value is locked', 'agreement'],
    node: ProposesOnMajority,
    // If n is even and t is 1, both thresholds are the same.
    scenario: { network: 'zones', synchrony: 'async', nodes: 7 },
  },
  {
    name: 'one-proposal-adopted',
    bug: 'a node adopts a value on a single proposal, which may be Byzantine (step 3a)',
    breaks: ['decided value is locked', 'agreement', 'validity'],
    node: BelievesOneProposal,
    ...asynchronous,
  },
  {
    name: 'few-proposals-decide',
    bug: 'a node decides on t + 1 proposals, as with crash faults, instead of more than (n + t)/2 (step 3b)',
    breaks: ['decided value is locked', 'agreement', 'validity'],
    node: DecidesOnFewProposals,
    ...asynchronous,
  },
  {
    name: 'repetitions-counted',
    bug: 'a repeated message counts twice',
    breaks: ['one value per round', 'decided value is locked', 'agreement', 'validity'],
    node: CountsRepetitions,
    scenario: { network: 'zones', synchrony: 'async', faults: ['duplicate:50%@0s'] },
    world: {
      name: 'two against one, a message repeated',
      nodes: 3,
      commands: bits('011'),
      draws: coin,
      atMost: { round: 2 },
      bounds: { duplications: 1 },
    },
  },
  {
    name: 'too-few-awaited',
    bug: 'a node continues after n − 2t messages, and may miss those on which others decided (step 3)',
    breaks: ['decided value is locked', 'agreement', 'termination'],
    node: WaitsForTooFew,
    ...asynchronous,
  },
]
