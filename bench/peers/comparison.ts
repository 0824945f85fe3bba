import type { Measurement } from './measurement.ts'
import type { Side } from './sides.ts'

export type Clock = 'processorSeconds' | 'wallSeconds'

/** The measurements of both sides, taken one right after the other. */
export interface Round {
  readonly ours: Measurement
  readonly peer: Measurement
}

export interface Comparison {
  /** The peer's time divided by ours, over the rounds. */
  readonly ratio: { readonly median: number; readonly least: number; readonly most: number }
  /** The number of distinct states, if the work is a complete search. */
  readonly states: number | undefined
  readonly ours: Medians
  readonly peer: Medians
}

interface Medians {
  readonly seconds: number
  readonly peakBytes: number
}

/**
 * Runs each side once. Which side goes first changes from round to round.
 * @throws Error if their answers differ
 */
export function runRound(ourSide: Side, peerSide: Side, round: number): Round {
  const { ours, peer } =
    round % 2 === 0
      ? { ours: ourSide.measure(), peer: peerSide.measure() }
      : { peer: peerSide.measure(), ours: ourSide.measure() }
  if (ours.answer !== peer.answer) {
    throw new Error(
      `${ourSide.name} says "${ours.answer}", but ${peerSide.name} says "${peer.answer}"`,
    )
  }
  return { ours, peer }
}

export function comparisonOf(rounds: readonly Round[], clock: Clock): Comparison {
  const ratios = rounds.map(({ ours, peer }) => peer[clock] / ours[clock])
  const medians = (side: keyof Round): Medians => ({
    seconds: quantile(
      rounds.map((round) => round[side][clock]),
      0.5,
    ),
    peakBytes: quantile(
      rounds.map((round) => round[side].peakBytes),
      0.5,
    ),
  })
  const [, states] = /^held, (\d+) states/.exec(rounds[0]?.ours.answer ?? '') ?? []
  return {
    states: states === undefined ? undefined : Number(states),
    ratio: { median: quantile(ratios, 0.5), least: quantile(ratios, 0), most: quantile(ratios, 1) },
    ours: medians('ours'),
    peer: medians('peer'),
  }
}

function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b)
  const index = share * (sorted.length - 1)
  return ((sorted[Math.floor(index)] as number) + (sorted[Math.ceil(index)] as number)) / 2
}
