import { Experiment, planOf, replayCommand } from '@quorate/simulator/experiments'
import { lostPaceScenario } from '@quorate/simulator/experiments/verdict/pace'
import { Budget, budgets } from '@quorate/user-chains/budget'
import type { SteadyPace } from '@quorate/user-chains/pace/steady-pace'
import { propertyOfFailure } from '../attacks/broken-chain.ts'
import type { AttackViolation } from '../attacks/study.ts'
import { type Asked, type ShownAttack, shownAttack } from './shown-attack.ts'

// The lottery is only a model of the nodes. So what it finds counts as a violation only if the simulator shows it too.

/** The three questions that a report answers. */
export type Question = 'pace' | 'cheating' | 'payments'

/** A way to break the chain, together with a simulated run that tried to reproduce the failure. */
export interface ChainViolation extends ShownAttack {
  /** What happens to the chain. */
  readonly failure: 'split' | 'stopped' | 'slow' | 'fast' | 'failed rule'
  /** The question whose answer reports the failure. */
  readonly question: 'pace' | 'cheating' | 'payments'
  /** The property that the run checks. */
  readonly property: string
  readonly message: string
  /**
   * The attacker's smallest share of the hash power at which the search saw this failure. It is 0 if the failure needs
   * no attacker.
   */
  readonly fromHashShare: number
}

export interface Confirmation {
  readonly violation: ChainViolation
  readonly isConfirmed: boolean
}

/** The simulator's run has other random numbers, so the failure may come later there. */
const blocksFor = (height: number) => 1_000 * Math.ceil(1 + (1.5 * height) / 1_000)
/** A split happens by chance. If the first one came later than this, a short run with that hash share would miss it. */
const earlyBlocks = 2_000

/**
 * Simulates the attacks that caused one kind of failure, until one causes it there too.
 * @param found at least one
 */
export function confirmAttack(
  asked: Asked,
  found: readonly AttackViolation[],
  question: Question,
): Confirmation {
  const attempts = attemptsOf(found).map(
    ([{ failure, strategy, hashShare, height, message }, seed]) => {
      const property = propertyOfFailure[failure]
      const run = { until: blocksFor(height), properties: [property], ...(seed > 1 && { seed }) }
      const fromHashShare = found.reduce((least, one) => Math.min(least, one.hashShare), 1)
      return {
        failure,
        question,
        property,
        message,
        fromHashShare,
        ...shownAttack(asked, strategy, hashShare, run),
      }
    },
  )
  return firstConfirmed(attempts, asked)
}

/** First the least hash shares that broke the chain early. Then the greatest, with which that is most likely. */
function attemptsOf(found: readonly AttackViolation[]): [AttackViolation, seed: number][] {
  // The order must not depend on which thread was first.
  const textOf = (one: AttackViolation) => JSON.stringify(one)
  const sorted = found.toSorted(
    (a, b) => a.hashShare - b.hashShare || a.height - b.height || (textOf(a) < textOf(b) ? -1 : 1),
  )
  const soonest = sorted.filter((one, i) => one.hashShare !== sorted[i - 1]?.hashShare)
  const strongest = soonest.pop() as AttackViolation
  const weaker = soonest.filter((one) => one.height <= earlyBlocks || one.failure !== 'split')
  const tried = new Set([weaker[0], weaker[weaker.length >> 1]].filter((one) => one !== undefined))
  return [
    ...[...tried].map((one): [AttackViolation, number] => [one, 1]),
    ...[1, 2, 3].map((seed): [AttackViolation, number] => [strongest, seed]),
  ]
}

/** Simulates honest miners that have lost the pace. */
export function confirmLostPace(asked: Asked, steady: SteadyPace): Confirmation {
  const { protocol, nodes, parameters } = asked
  const { direction: failure, height } = steady.lost as NonNullable<SteadyPace['lost']>
  const property = propertyOfFailure[failure]
  const attempts = [1, 2, 3].map((seed) => {
    const scenario = {
      ...lostPaceScenario({ protocol, nodes, parameters }, steady),
      ...(seed > 1 && { seed }),
    }
    const explanation = 'There is no attacker: all miners are honest.'
    const shown = { explanation, scenario, command: replayCommand(scenario), hashShare: 0 }
    const message = `the chain was far too ${failure} by height ${height}`
    return { failure, question: 'pace' as const, property, message, fromHashShare: 0, ...shown }
  })
  return firstConfirmed(attempts, asked)
}

/** The budget is checked after so many events of a run. */
const sliceEvents = 1_000

function firstConfirmed(
  attempts: readonly ChainViolation[],
  { budgetFactor }: Asked,
): Confirmation {
  const budget = new Budget(Math.max(1, budgetFactor) * budgets.confirmation)
  for (const attempt of attempts) {
    const part = budget.part(1 / 2)
    const experiment = new Experiment(planOf(attempt.scenario))
    while (!experiment.advance(sliceEvents)) if (part.isSpent) experiment.halt('the budget')
    const { verdict, properties } = experiment.report(0)
    const message = properties.find(({ name }) => name === attempt.property)?.witness?.message
    // A majority that slows the chain down violates the same property as one that speeds it up.
    const isSameFailure = attempt.failure !== 'fast' || experiment.pace?.lostDirection === 'fast'
    if (verdict === 'violated' && message && isSameFailure)
      return { violation: { ...attempt, message }, isConfirmed: true }
  }
  return { violation: attempts.at(-1) as ChainViolation, isConfirmed: false }
}
