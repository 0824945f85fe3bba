import type { Checker, Violation } from '@quorate/protocol-api'
import { checkerObservations } from '@quorate/protocol-api/contract/checker'
import type { Plan } from '../plan/plan.ts'
import { brokenAssumptionsOf } from './broken-assumptions.ts'

/** A checker of a lemma: a step of a protocol's proof. */
export interface LemmaChecker extends Checker {
  /**
   * The lemma's violation, if the run was outside the protocol's assumptions. It is separate from
   * `violation`, which would end the run.
   */
  readonly beyond: Violation | undefined
}

/**
 * Wraps the checkers of lemmas, so that a lemma that breaks outside the protocol's assumptions does not end
 * the run. Chaos never draws such faults, so a run with no other faults keeps its checkers unwrapped.
 */
export function withLemmas(
  checkers: readonly Checker[],
  plan: Plan,
  isOutside: () => boolean,
): readonly Checker[] {
  const { lemmas = [] } = plan.protocol
  const { faults, interventions, timedInterventions } = plan
  const given = faults.length + interventions.length + timedInterventions.length
  const mayLeave = given > 0 || brokenAssumptionsOf(plan, []).length > 0
  if (!mayLeave) return checkers
  return checkers.map((checker) =>
    lemmas.includes(checker.property) ? new Lemma(checker, isOutside) : checker,
  )
}

/**
 * Behaves like `checker`, except while the run is outside the protocol's assumptions. A violation is then
 * reported as `beyond`, so the run continues and shows whether a guarantee to users breaks as well. It is a
 * class because the getters of an object literal would keep each finished run alive until a full collection.
 */
class Lemma implements LemmaChecker {
  readonly property: string
  readonly kind: Checker['kind']
  private readonly checker: Checker
  private wasOutside: boolean | undefined

  constructor(checker: Checker, isOutside: () => boolean) {
    this.property = checker.property
    this.kind = checker.kind
    this.checker = checker
    for (const name of checkerObservations) {
      const observe = checker[name] as ((...told: unknown[]) => void) | undefined
      if (!observe) continue
      Object.assign(this, {
        [name]: (...told: unknown[]) => {
          observe.apply(checker, told)
          if (this.wasOutside === undefined && checker.violation) this.wasOutside = isOutside()
        },
      })
    }
  }

  get violation(): Violation | undefined {
    return this.wasOutside ? undefined : this.checker.violation
  }

  get examined(): Checker['examined'] {
    return this.checker.examined
  }

  get undecided(): Checker['undecided'] {
    return this.checker.undecided
  }

  get beyond(): Violation | undefined {
    return this.wasOutside ? this.checker.violation : undefined
  }
}
