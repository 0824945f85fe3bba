import type { CheckWorld, Mutant, NodeId } from '@quorate/protocol-api'
import { BenOr, type BenOrMessage, type Bit, type Tally } from '../ben-or.ts'
import { bits, coin } from './ben-or.worlds.ts'

class DecidesOnReports extends BenOr {
  override endReports(reports: Tally): void {
    super.endReports(reports)
    if (this.proposed !== undefined && this.decided === undefined) this.decide(this.proposed)
  }

  override endRound(proposals: Tally): void {
    if (this.round === this.decidedRound) this.beginRound(this.round + 1)
    else super.endRound(proposals)
  }
}

class MajorityOfReceived extends BenOr {
  override mayPropose(reports: number): boolean {
    return 2 * reports > this.host.nodes.length - this.faulty
  }
}

class TossesDespiteProposal extends BenOr {
  override mustAdopt(proposals: number): boolean {
    return this.mayDecide(proposals)
  }
}

class DecidesOnOneProposal extends BenOr {
  override mayDecide(proposals: number): boolean {
    return proposals > 0
  }
}

class WaitsForTooFew extends BenOr {
  override isEnough(tally: Tally): boolean {
    const missing = this.phase === 'proposal' ? 1 : 0
    return tally.senders.size >= this.host.nodes.length - this.faulty - missing
  }
}

class CountsRepetitions extends BenOr {
  override note(from: NodeId, message: BenOrMessage): void {
    const { reports, proposals } = this.arrivedIn(message.round)
    const tally = message.kind === 'report' ? reports : proposals
    tally.senders.delete(from)
    super.note(from, message)
  }
}

class ConfusesRounds extends BenOr {
  override receive(from: NodeId, message: BenOrMessage): void {
    super.receive(from, message.round < this.round ? { ...message, round: this.round } : message)
  }
}

class DropsEarlyMessages extends BenOr {
  override receive(from: NodeId, message: BenOrMessage): void {
    if (message.round <= this.round) super.receive(from, message)
  }
}

class StopsAtOnce extends BenOr {
  override decide(value: Bit): void {
    super.decide(value)
    this.stop()
  }

  override beginRound(round: number): void {
    if (this.phase !== 'stopped') super.beginRound(round)
  }
}

/** These bugs need nodes that see different messages, as they do on an asynchronous network. */
const asynchronous = { scenario: { network: 'zones', synchrony: 'async' } } as const

const twoAgainstOne: CheckWorld = {
  name: 'two against one, two rounds',
  nodes: 3,
  commands: bits('011'),
  draws: coin,
  atMost: { round: 2 },
}

export const benOrMutants: readonly Mutant<BenOr>[] = [
  {
    name: 'reports-decide',
    bug: 'a node decides what a majority reports, which others may not see (in step 2 instead of step 3)',
    breaks: ['agreement', 'decided value is locked'],
    node: DecidesOnReports,
    ...asynchronous,
    world: twoAgainstOne,
  },
  {
    name: 'majority-of-received',
    bug: 'a node proposes on a majority of the reports received, instead of a majority of all nodes (step 2)',
    breaks: ['one value per round', 'agreement', 'decided value is locked'],
    node: MajorityOfReceived,
    ...asynchronous,
    world: {
      name: 'two against two, the first round',
      nodes: 4,
      commands: bits('0011'),
      draws: coin,
      atMost: { round: 1 },
    },
  },
  {
    name: 'coin-despite-proposal',
    bug: 'a node that saw a proposal, but too few to decide, tosses a coin (step 3a)',
    breaks: ['decided value is locked', 'agreement'],
    node: TossesDespiteProposal,
    ...asynchronous,
    world: twoAgainstOne,
  },
  {
    name: 'one-proposal-decides',
    bug: 'a node decides on a single proposal, which others may not see (step 3b)',
    breaks: ['decided value is locked', 'agreement'],
    node: DecidesOnOneProposal,
    ...asynchronous,
    world: twoAgainstOne,
  },
  {
    name: 'too-few-awaited',
    bug: 'a node continues after n − t − 1 proposals, and may miss all those on which another decided (step 3)',
    breaks: ['decided value is locked', 'agreement'],
    node: WaitsForTooFew,
    // With an odd n, so few proposals are also too few to decide.
    scenario: { network: 'zones', synchrony: 'async', nodes: 4 },
    world: twoAgainstOne,
  },
  {
    name: 'repetitions-counted',
    bug: 'a duplicated message counts twice',
    breaks: ['one value per round', 'decided value is locked', 'agreement'],
    node: CountsRepetitions,
    scenario: { network: 'zones', synchrony: 'async', faults: ['duplicate:50%@0s'] },
    world: {
      ...twoAgainstOne,
      name: 'two against one, a message repeated',
      bounds: { duplications: 1 },
    },
  },
  {
    name: 'rounds-confused',
    bug: 'messages of earlier rounds count in the current one',
    breaks: ['one value per round', 'decided value is locked', 'agreement', 'termination'],
    node: ConfusesRounds,
    ...asynchronous,
    world: twoAgainstOne,
  },
  {
    name: 'early-messages-dropped',
    bug: 'messages of rounds that the node has not reached are thrown away',
    breaks: ['termination'],
    node: DropsEarlyMessages,
    ...asynchronous,
  },
  {
    name: 'stops-at-once',
    bug: 'a node stops as soon as it decides, and the others wait for it forever (step 4)',
    breaks: ['termination'],
    node: StopsAtOnce,
    ...asynchronous,
  },
]
