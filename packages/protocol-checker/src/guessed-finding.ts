import type { Protocol } from '@quorate/protocol-api'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { CheckSubject } from './check-subject.ts'
import { searchedWorlds } from './deep-report.ts'
import { guessesIn, possibleGuesses } from './needed-guesses.ts'
import type { DeepOutcome } from './random-searches.ts'
import {
  type SimulationsOutcome,
  type SimulationsReport,
  simulationsReport,
  stormText,
} from './simulations/simulations-report.ts'
import { type CheckedWorldReport, worldReport } from './world-report.ts'

type Values = { readonly [name: string]: number }

/** A violation that needs guessed values. It is reported as in a check whose verdict is `violated`. */
export interface GuessedViolation {
  /** The world in which the deep search found the violation. Empty if a simulation found it. */
  readonly worlds: readonly CheckedWorldReport[]
  /** The simulations up to the violation, which is their `failure`. Absent if the deep search found it. */
  readonly simulations?: SimulationsReport
}

/** The results of the random searches that were set aside. */
export interface GuessedOutcome {
  readonly simulations: SimulationsOutcome | undefined
  readonly deep: DeepOutcome | undefined
  readonly error: string | undefined
}

/** What the searches have found only with guessed values. It makes a check inconclusive. */
export interface GuessedFinding extends GuessedOutcome {
  readonly because: string
  /** The members of the report. Absent for a message storm or an error. */
  readonly violation?: {
    readonly neededGuesses: Values
    readonly guessedViolation: GuessedViolation
  }
}

/** @param needed the guessed values that the violation needs, if the searches have found one */
export function guessedFinding(
  subject: CheckSubject,
  outcome: GuessedOutcome,
  needed: Values,
): GuessedFinding {
  const found = violationIn(subject, outcome)
  if (!found) return { ...outcome, because: stormOrErrorText(subject, outcome) }
  const cause = (found.simulations?.failure ?? found.worlds[0])?.because ?? ''
  return {
    ...outcome,
    because: `${cause.replace(/\.$/, '')}. ${neededGuessesText(needed)}`,
    violation: { neededGuesses: needed, guessedViolation: found },
  }
}

/** The property that the guessed values have broken, under its name in the report. */
export function violatedPropertyOf(
  { violation }: GuessedFinding,
  protocol: Protocol,
): string | undefined {
  const { simulations, worlds = [] } = violation?.guessedViolation ?? {}
  const { failure } = simulations ?? {}
  return failure ? checkedName(protocol, failure.property) : worlds[0]?.counterexample?.property
}

/** The sentences that follow the headline of a violation that needs these guessed values. */
export function neededGuessesText(needed: Values): string {
  const names = Object.keys(needed)
  return `This run needs ${settingsText(needed)}, which the check guessed, so it may not be a bug. ${advice(names)}`
}

function violationIn(
  { protocol }: CheckSubject,
  { simulations, deep }: GuessedOutcome,
): GuessedViolation | undefined {
  if (!protocol) return undefined
  if (simulations?.failure)
    return { worlds: [], simulations: simulationsReport(protocol, simulations) }
  const worlds = (deep ? searchedWorlds(protocol, deep) : [])
    .filter(({ searched }) => searched.result.violation)
    .map(({ world, searched }) => worldReport(world, searched))
  return worlds.length > 0 ? { worlds } : undefined
}

function stormOrErrorText(subject: CheckSubject, { simulations, error }: GuessedOutcome): string {
  for (const batch of error === undefined ? (simulations?.batches ?? []) : []) {
    const guesses = batch.storm ? guessesIn(subject, batch.storm.scenario) : {}
    const names = Object.keys(guesses)
    if (names.length > 0)
      return `with ${settingsText(guesses)}, which the check guessed, ${stormText({ batches: [batch] })}. ${advice(names)}`
  }
  const names = [...possibleGuesses(subject).keys()]
  return `a search failed only while the check guessed small values for ${listText(names)}. ${advice(names)} The failure: ${error}`
}

function advice(names: readonly string[]): string {
  return `Add valuesToTry to the declaration of ${listText(names)}: list the values with which the protocol must be correct, or write [] to keep the default.`
}

function settingsText(values: Values): string {
  return listText(Object.entries(values).map((pair) => pair.join('=')))
}
