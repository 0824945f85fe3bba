import { exp, ln } from '@quorate/primitives/exact-math'
import { percentText } from '@quorate/primitives/quantity'
import { type Caption, type FaultState, stakesOf } from '@quorate/protocol-api'
import type { PollingNode } from '../polls.ts'

/** A node counts as stalled if a decision takes this many times the polls that it needs at best. */
const minSlowdown = 5

/**
 * Explains why a node cannot decide, if too much of the stake is down, paused or behind a partition.
 * @param undecided the correct nodes that are still polling
 */
export function stallCaption(
  undecided: readonly PollingNode[],
  { sides, down, paused }: FaultState,
): Caption | undefined {
  const polling = undecided.filter(({ host }) => !paused.includes(host.self))
  const [first] = polling
  if (first === undefined) return undefined
  const stakes = stakesOf(first.host)
  const stakeOf = (nodes: readonly number[]) =>
    nodes.reduce((sum, node) => sum + (stakes[node] ?? 0), 0)
  const [worst] = sides
    .flatMap((side) => {
      const node = polling.find(({ host }) => side.includes(host.self))?.host.self
      const answering = side.filter((one) => !down.includes(one) && !paused.includes(one))
      const share = stakeOf(answering) / stakeOf(first.host.nodes)
      return node === undefined ? [] : [{ node, share }]
    })
    .sort((one, other) => one.share - other.share)
  if (worst === undefined) return undefined
  const { k, alphaConfidence, beta } = first.parameters
  const success = chanceOfAtLeast(alphaConfidence, k, worst.share)
  const polls = expectedPolls(success, beta)
  if (polls < minSlowdown * beta) return undefined
  const silent = `${percentText(1 - worst.share, { maxDecimals: 0 })} of the stake`
  const often = success < 0.01 ? 'Less than 1%' : `At most ${Math.ceil(100 * success)}%`
  const many = polls < 1e6 ? `about ${Number(polls.toPrecision(2))}` : 'over a million'
  return {
    title:
      sides.length > 1
        ? `Node ${worst.node}’s polls keep failing: it cannot reach ${silent}.`
        : `Polls keep failing: ${silent} does not answer.`,
    reason: `${often} of polls get ${alphaConfidence} of ${k} votes, and a decision needs ${beta} in a row. That takes ${many} polls on average.`,
  }
}

/** The upper tail of the binomial distribution. It uses logarithms, because a term can underflow. */
function chanceOfAtLeast(successes: number, draws: number, chance: number): number {
  if (chance >= 1) return 1
  let logTerm = draws * ln(chance)
  let sum = 0
  for (let count = draws; count >= successes && chance > 0; count--) {
    sum += exp(logTerm)
    logTerm += ln((count * (1 - chance)) / ((draws - count + 1) * chance))
  }
  return Math.min(1, sum)
}

/** The mean number of polls until `beta` in a row have succeeded. */
function expectedPolls(success: number, beta: number): number {
  if (success === 0) return Number.POSITIVE_INFINITY
  return success > 1 - 1e-9 ? beta : (exp(-beta * ln(success)) - 1) / (1 - success)
}
