import { decisionChecker } from '@quorate/properties/specification/decision-monitors'
import type { Checker, CheckerContext, Invariant } from '@quorate/protocol-api'
import type { Poll } from '../polls.ts'
import { rules } from '../snow.parameters.ts'
import type { Snowball } from '../snowball.ts'
import { followsPolls, PollChecker, pollsAreValid, validPollsChecker } from './poll-checker.ts'

export const snowballInvariants: readonly Invariant<Snowball>[] = [
  pollsAreValid,
  {
    property: followsPolls,
    broken(nodes) {
      for (const [id, { isDecided, lastPoll, preference, parameters }] of nodes) {
        if (!isDecided || lastPoll === undefined || parameters.rule === rules.slush) continue
        if (votesIn(lastPoll, preference) >= parameters.alphaConfidence) continue
        return {
          nodes: [id],
          message: `node ${id} decided ${preference}, which did not win its last poll`,
        }
      }
      return undefined
    },
  },
]

function votesIn({ answers }: Poll, colour: string): number {
  return answers.reduce((sum, { choice, votes }) => sum + (choice === colour ? votes : 0), 0)
}

export function snowballCheckers({ byzantine }: CheckerContext): Checker<Snowball>[] {
  // A Byzantine node may colour a node with its query.
  const validity = decisionChecker(
    'validity',
    (command) => (command as { value: Uint8Array }).value,
  )
  return [
    validPollsChecker(),
    new PollChecker<Snowball, Outcomes>(
      followsPolls,
      () => ({ preferred: [], confident: [] }),
      flawAfter,
    ),
    ...(byzantine.size === 0 ? [validity] : []),
  ]
}

/** The outcomes of a node's polls so far, from which the checker works out what the node should do. */
interface Outcomes {
  /** The colour of each poll that reached alphaPreference. */
  readonly preferred: string[]
  /** For the last β polls, the colour that reached alphaConfidence, if one did. */
  readonly confident: (string | undefined)[]
}

function flawAfter(
  poll: Poll,
  node: Snowball,
  { preferred, confident }: Outcomes,
): string | undefined {
  const { alphaPreference, alphaConfidence, beta, rule } = node.parameters
  const votesFor = (colour: string) => votesIn(poll, colour)
  const winner = votesFor('red') > votesFor('blue') ? 'red' : 'blue'
  if (votesFor(winner) >= alphaPreference) preferred.push(winner)
  confident.push(votesFor(winner) >= alphaConfidence ? winner : undefined)
  if (confident.length > beta) confident.shift()
  const isRun = confident.length === beta && confident.every((colour) => colour === winner)
  const isDue = rule === rules.slush ? confident.length === beta : isRun
  const who = `after poll ${poll.number}, node ${node.host.self}`
  if (node.isDecided !== isDue) {
    return isDue
      ? `${who} should have decided`
      : `${who} decided without ${beta} successful polls in a row`
  }
  const expected = isRun ? winner : preferenceAfter(preferred, rule)
  if (expected === undefined || expected === node.preference) return undefined
  return `${who} ${isDue ? 'decided' : 'prefers'} ${node.preference}, but its polls say ${expected}`
}

/** Snowball prefers the colour with more successful polls, and in a tie the one that had more before. */
function preferenceAfter(preferred: readonly string[], rule: number): string | undefined {
  const last = preferred.at(-1)
  if (rule !== rules.snowball || last === undefined) return last
  const lead = preferred.reduce((sum, colour) => sum + (colour === last ? 1 : -1), 0)
  return lead > 0 ? last : last === 'red' ? 'blue' : 'red'
}
