import type { IncentivesReport } from 'quorate/engines'
import type { Attacker } from './attacked-run.ts'
import type { Attacks } from './attacks.ts'
import type { ChainFailure } from './chain-failures.ts'
import type { DoubleSpends } from './double-spends.ts'
import type { PayingAttack } from './paying-attacks.ts'
import { refutesChance } from './significance.ts'

/**
 * The report's chance is an average over the states of an honest chain. In a run, earlier races have changed the
 * difficulty, so a chance counts as wrong only if it is too low by this factor.
 */
const chanceFactor = 3
/** A threshold is only an upper bound, so it counts as wrong only if an attack pays this far below it. */
const thresholdMargin = 0.05

/** Describes each attack that contradicts the report. */
export function contradictions(attacks: Attacks, report: IncentivesReport): string[] {
  // If honest miners already lose the pace, the report says so, and claims nothing about attacks.
  if (!report.payments) return []
  return [
    ...attacks.failures.flatMap((failure) => unreportedFailure(failure, report)),
    ...attacks.doubleSpends.flatMap((spends) => understatedChance(spends, report)),
    ...attacks.paying.flatMap((attack) => overstatedThreshold(attack, report)),
  ]
}

function unreportedFailure({ attacker, failure, message }: ChainFailure, report: IncentivesReport) {
  // If the difficulty soars, chance decides whether a run sees one long wait or a hundred slow blocks first.
  const kindOf = (name: string) => (name === 'stopped' ? 'slow' : name)
  if (failuresIn(report).some((one) => kindOf(one.failure) === kindOf(failure))) return []
  return [`The report has no violation '${failure}', but ${message}. ${attackerText(attacker)}`]
}

function understatedChance(
  { attacker, races, wins }: DoubleSpends,
  { payments }: IncentivesReport,
) {
  // An attacker can leave some of its hash power unused, so the next greater share bounds its chance.
  const claim = payments?.attackers.find(({ hashShare }) => hashShare >= attacker.hashShare)?.final
  if (!claim || !refutesChance(wins, races, chanceFactor * claim.high)) return []
  return [
    `The report gives a chance of at most ${percentText(claim.high)} that a final block is undone, but that happened in ${wins} of ${races} races. ${attackerText(attacker)}`,
  ]
}

function overstatedThreshold({ attacker, rewardShare }: PayingAttack, report: IncentivesReport) {
  const threshold = report.thresholds.share
  if (attacker.hashShare > (threshold ?? 0.5) - thresholdMargin) return []
  // The attack might break the chain in a longer run, and the thresholds leave out such attacks.
  if (failuresIn(report).some(({ fromHashShare }) => fromHashShare <= attacker.hashShare)) return []
  const claim = threshold === null ? 'no threshold' : `a threshold of ${percentText(threshold)}`
  return [
    `The report gives ${claim}, but an attacker got ${percentText(rewardShare)} of the rewards. ${attackerText(attacker)}`,
  ]
}

/** An unconfirmed failure makes the report inconclusive, which no attack contradicts. */
const failuresIn = ({ violations, unconfirmed }: IncentivesReport) => [
  ...violations,
  ...unconfirmed,
]

const attackerText = ({ hashShare, description }: Attacker) =>
  `The attacker has ${percentText(hashShare)} of the hash power: ${description}.`

const percentText = (share: number) => `${Number((100 * share).toPrecision(3))}%`
