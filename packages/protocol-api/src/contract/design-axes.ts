/**
 * Five questions that place a consensus protocol on the map of the field, each with its possible answers.
 * `quorate list`, `quorate compare`, the lab and `docs/reference/map.md` all read this table.
 */
export const designAxes = {
  vote: {
    question: 'what a vote is',
    answers: ['member', 'stake', 'work'],
  },
  proposer: {
    question: 'who proposes',
    answers: ['stable leader', 'rotating leader', 'secret lottery', 'anyone', 'everyone'],
  },
  agreement: {
    question: 'how nodes agree',
    answers: [
      'relayed messages',
      'majority quorum',
      '2/3 quorum',
      '4/5 quorum',
      'random sampling',
      'heaviest chain',
      'chain and 2/3 quorum',
    ],
  },
  evenSplit: {
    question: 'in an even split',
    answers: ['halts', 'forks', 'forks, finality halts'],
  },
  final: {
    question: 'what final means',
    answers: ['certain', 'probabilistic', 'economic'],
  },
} as const

/**
 * A protocol's answer to each of the five design questions.
 * - `proposer`: with `anyone`, nodes may propose when they like. With `everyone`, all nodes propose in every round.
 * - `final`: `economic` means that a decision can be undone only if a third of the stake is slashed.
 */
export type DesignAxes = {
  readonly [Axis in keyof typeof designAxes]: (typeof designAxes)[Axis]['answers'][number]
}
