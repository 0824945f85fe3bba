import { Budget, budgets } from '@quorate/user-chains/budget'
import { probeForkChoice } from '@quorate/user-chains/double-spend/fork-choice'
import { type Observed, studyPayments } from '@quorate/user-chains/double-spend/payment-study'
import type { Lie } from '@quorate/user-chains/double-spend/timestamp-patterns'
import { periodOf, type Settling } from '@quorate/user-chains/pace/settling'
import type { SteadyPace } from '@quorate/user-chains/pace/steady-pace'
import { studyPace } from '@quorate/user-chains/pace/study-pace'
import { RuleError } from '@quorate/user-chains/rules'
import type { Strategy } from '@quorate/user-chains/strategy'
import { calibrate } from '../attacks/calibrate.ts'
import type { Calibration } from '../attacks/calibration.ts'
import { attackPace } from '../attacks/pace-attacks.ts'
import { type AttackViolation, rulesOf, Study, type StudySettings } from '../attacks/study.ts'
import { studyCheating } from '../attacks/study-cheating.ts'
import type { Asked } from './shown-attack.ts'
import { chainNamed } from './subject.ts'
import { confirmAttack, confirmLostPace, type Question } from './violations.ts'

// The parts of a search that run in threads. Each depends only on its arguments, so the number of threads changes no figure.

interface Subject {
  readonly protocol: string
  readonly settings: StudySettings
}

const rulesFor = ({ protocol, settings }: Subject) => rulesOf(chainNamed(protocol), settings)

/** Runs strategies within a budget, and adds what the study has noted to the result. */
function studied<Result>(
  { protocol, settings }: Subject,
  calibration: Calibration,
  operations: number,
  run: (study: Study) => Result,
) {
  const budget = new Budget(settings.budgetFactor * operations)
  const study = new Study(chainNamed(protocol), settings, calibration, budget)
  return {
    ...run(study),
    violations: study.violations,
    blocks: study.blocks,
    operations: budget.used,
  }
}

const steps = {
  pace: (subject: Subject) =>
    studyPace(rulesFor(subject), subject.settings.seed, subject.settings.budgetFactor),

  forkChoice(subject: Subject, settling: Settling) {
    const { seed, budgetFactor } = subject.settings
    return probeForkChoice(rulesFor(subject), periodOf(settling), seed, budgetFactor)
  },

  calibrate: ({ protocol, settings }: Subject, settling: Settling) =>
    calibrate(chainNamed(protocol), settings, settling),

  attackPace: (subject: Subject, calibration: Calibration, only?: Strategy) =>
    studied(subject, calibration, budgets.paceAttacks, (study) => attackPace(study, only)),

  cheating: (subject: Subject, calibration: Calibration, lies: readonly Lie[], only?: Strategy) =>
    studied(subject, calibration, budgets.cheating, (study) => studyCheating(study, lies, only)),

  payments(subject: Subject, lies: readonly Lie[], observed: Observed) {
    const { seed, budgetFactor } = subject.settings
    return studyPayments(rulesFor(subject), seed, { budgetFactor, lies }, observed)
  },

  confirmAttack: (
    _: Subject,
    asked: Asked,
    found: readonly AttackViolation[],
    question: Question,
  ) => confirmAttack(asked, found, question),

  confirmLostPace: (_: Subject, asked: Asked, steady: SteadyPace) => confirmLostPace(asked, steady),
}

export type Step = keyof typeof steps
export type StepArguments<S extends Step> = (typeof steps)[S] extends (
  subject: Subject,
  ...rest: infer A
) => unknown
  ? A
  : never
export type StepResult<S extends Step> = ReturnType<(typeof steps)[S]>

export interface Task extends Subject {
  readonly step: Step
  readonly given: readonly unknown[]
}

export interface TaskResult {
  readonly value?: unknown
  /** What is wrong with the author's file. */
  readonly mistake?: string
}

export function runTask(task: Task): TaskResult {
  try {
    return { value: Reflect.apply(steps[task.step], steps, [task, ...task.given]) }
  } catch (error) {
    if (error instanceof RuleError) return { mistake: error.message }
    throw error
  }
}
