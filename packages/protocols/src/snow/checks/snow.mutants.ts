import type { Mutant } from '@quorate/protocol-api'
import type { Poll } from '../polls.ts'
import { Snowball } from '../snowball.ts'
import { Snowman } from '../snowman.ts'
import { followsPolls } from './poll-checker.ts'

type Colour = 'red' | 'blue'

class FailureKeepsConfidence extends Snowball {
  override loseConfidence(): void {}
}

class ChangeKeepsConfidence extends Snowball {
  override changeColour(winner: Colour): void {
    this.lastColour = winner
  }
}

class DecidesPreference extends Snowball {
  override decide(): void {
    super.decide(this.preference as Colour)
  }
}

class LateAnswersCount extends Snowball {
  override isCurrent(): boolean {
    return true
  }
}

class TieChangesColour extends Snowball {
  override snowball(winner: Colour, votes: number): void {
    super.snowball(winner, votes)
    const isTie = this.strength.get(winner) === this.strength.get(this.preference)
    if (votes >= this.parameters.alphaPreference && isTie && !this.isDecided) this.prefer(winner)
  }
}

/** With small samples the colours alternate often. Attackers that balance them keep that up. */
const wavering = {
  parameters: { rule: 2, k: 3, alphaPreference: 2, alphaConfidence: 2, beta: 12 },
  scenario: { nodes: 30, stakes: [6, ...new Array<number>(29).fill(1)], byzantine: ['0=balances'] },
}

export const snowballMutants: readonly Mutant<Snowball>[] = [
  {
    name: 'failure-keeps-confidence',
    bug: 'a failed poll does not reset the confidence, so the β successes need not be in a row',
    breaks: [followsPolls],
    node: FailureKeepsConfidence,
  },
  {
    name: 'change-keeps-confidence',
    bug: 'a success of the other colour does not reset the confidence',
    breaks: [followsPolls],
    node: ChangeKeepsConfidence,
    ...wavering,
  },
  {
    name: 'decides-preference',
    bug: 'the node decides the colour that it prefers, although the β polls were for the other one',
    breaks: [followsPolls],
    node: DecidesPreference,
    foundBy: 'check',
    world: {
      name: 'one node polls five times',
      nodes: 2,
      parameters: { k: 2, alphaPreference: 2, alphaConfidence: 2, beta: 2 },
      commands: [
        { propose: 'red', node: 0 },
        { propose: 'blue', node: 1 },
      ],
      draws: [0, 0.5],
      bounds: { timeouts: 2 },
      atMost: { poll: 5 },
      only: [{ field: 'poll', is: [0, 1], nodes: [1] }],
      properties: [followsPolls],
    },
  },
  {
    name: 'late-answers-count',
    bug: 'an answer to an earlier poll counts for the current one, so the samples are not independent',
    breaks: ['polls are valid'],
    node: LateAnswersCount,
  },
  {
    name: 'tie-changes-colour',
    bug: 'the node changes its colour when the other has had as many successful polls, not more',
    breaks: [followsPolls],
    node: TieChangesColour,
    ...wavering,
  },
]

class DescendantsKeepConfidence extends Snowman {
  override falter(): void {}
}

class LateChitsCount extends Snowman {
  override isCurrent(): boolean {
    return true
  }
}

class AnyoneProposes extends Snowman {
  override mayPropose(): boolean {
    return true
  }
}

class FailedPollsSkipped extends Snowman {
  override recordPoll(poll: Poll): void {
    const silent = poll.answers.reduce(
      (sum, { choice, votes }) => sum + (choice === '' ? votes : 0),
      0,
    )
    if (this.parameters.k - silent >= this.parameters.alphaPreference) super.recordPoll(poll)
  }
}

export const snowmanMutants: readonly Mutant<Snowman>[] = [
  {
    name: 'descendants-keep-confidence',
    bug: 'a failed poll resets the confidence of the first block that is not accepted, but not of its descendants',
    breaks: [followsPolls],
    node: DescendantsKeepConfidence,
  },
  {
    name: 'late-answers-count',
    bug: 'an answer to an earlier poll counts for the current one, so the samples are not independent',
    breaks: ['polls are valid'],
    node: LateChitsCount,
  },
  {
    name: 'timeouts-ignored',
    bug: 'a poll with too few answers is dropped instead of failing, so a node that is cut off keeps its confidence',
    breaks: [followsPolls],
    node: FailedPollsSkipped,
  },
  {
    name: 'anyone-proposes',
    bug: 'a block’s proposer is not compared with the slot’s, so one node can make all blocks',
    breaks: ['blocks are valid'],
    node: AnyoneProposes,
    scenario: { byzantine: ['0=proposes-out-of-turn'] },
  },
]
