import { studyPayments } from '@quorate/core/user-chains/double-spend/payment-study'
import { unlessBroken } from '@quorate/core/user-chains/incentives/broken-chain'
import { attackPace } from '@quorate/core/user-chains/incentives/pace-attacks'
import type { Metric } from '@quorate/core/user-chains/incentives/revenue'
import {
  type Best,
  improvedPoints,
  StrategySearch,
  type Threshold,
  thresholdOf,
} from '@quorate/core/user-chains/incentives/search'
import {
  type AttackViolation,
  type Calibration,
  rulesOf,
  type Strategy,
  Study,
  type StudySettings,
} from '@quorate/core/user-chains/incentives/study'
import type { Measured } from '@quorate/core/user-chains/measured'
import type { SteadyPace } from '@quorate/core/user-chains/pace/steady-pace'
import { studyPace } from '@quorate/core/user-chains/pace/study-pace'
import { RuleError, type Rules } from '@quorate/core/user-chains/rules'
import type { Asked } from './shown-attack.ts'
import { chainNamed } from './subject.ts'
import { confirmAttack, confirmLostPace } from './violations.ts'

// The parts of a search that run in threads. Each depends only on its arguments, so the number of threads changes no figure.

export interface Point {
  readonly hashShare: number
  readonly honestShare: number
  readonly best: { readonly [metric in Metric]?: Best | undefined }
}

export interface ShownThreshold extends Threshold {
  /** A hash share at which a run of a few thousand blocks may show the gain, and the revenue there. */
  readonly shown: { readonly hashShare: number; readonly revenue: Measured }
  readonly improved: readonly Best[]
}

/** What a step works on. The first use of `study` calibrates it, unless the task has brought the calibration. */
class Subject {
  readonly #task: Task
  #study: Study | undefined = undefined

  constructor(task: Task) {
    this.#task = task
  }

  get study(): Study {
    const { protocol, settings, calibration } = this.#task
    this.#study ??= new Study(chainNamed(protocol), settings, calibration)
    return this.#study
  }

  get rules(): Rules {
    return rulesOf(chainNamed(this.#task.protocol), this.#task.settings)
  }

  get notes(): Pick<TaskResult, 'violations' | 'blocks'> {
    return { violations: this.#study?.violations ?? [], blocks: this.#study?.blocks ?? 0 }
  }
}

export const steps = {
  pace: ({ rules }: Subject, seed: number) => studyPace(rules, seed),

  payments: ({ rules }: Subject, seed: number) => studyPayments(rules, seed),

  calibrate: ({ study }: Subject) => study.calibration,

  attackPace: ({ study }: Subject, only?: Strategy) => attackPace(study, only),

  point({ study }: Subject, hashShare: number, metrics: readonly Metric[], only?: Strategy): Point {
    const search = new StrategySearch(study, hashShare)
    const best = Object.fromEntries(metrics.map((metric) => [metric, search.best(metric, only)]))
    return { hashShare, honestShare: study.honestShare(hashShare).value, best }
  },

  threshold(
    { study }: Subject,
    curve: readonly Best[],
    metric: Metric,
  ): ShownThreshold | undefined {
    const found = thresholdOf(study, curve, metric)
    if (found === undefined) return undefined
    const above = Math.max(0.3, Math.ceil(20 * found.hashShare + 1) / 20)
    const hashShare = Math.max(found.hashShare, Math.min(above, curve.at(-1)?.hashShare ?? 0))
    const shownAt = (hashShare: number) => {
      const revenue = study.revenue(study.runs(found.strategy, hashShare, 'shown', 16), metric)
      return { hashShare, revenue }
    }
    const shown = unlessBroken(() => shownAt(hashShare)) ?? found
    return { ...found, shown, improved: improvedPoints(study, curve, found, metric) }
  },

  confirmAttack: (_: Subject, asked: Asked, found: readonly AttackViolation[]) =>
    confirmAttack(asked, found),

  confirmLostPace: (_: Subject, asked: Asked, steady: SteadyPace) => confirmLostPace(asked, steady),
}

export type Step = keyof typeof steps
export type StepArguments<S extends Step> = (typeof steps)[S] extends (
  subject: Subject,
  ...rest: infer A
) => unknown
  ? A
  : never

export interface Task {
  readonly protocol: string
  readonly settings: StudySettings
  readonly calibration: Calibration | undefined
  readonly step: Step
  readonly given: readonly unknown[]
}

export interface TaskResult {
  readonly value?: unknown
  /** What is wrong with the author's file. */
  readonly mistake?: string
  readonly violations: readonly AttackViolation[]
  readonly blocks: number
}

export function runTask(task: Task): TaskResult {
  try {
    const subject = new Subject(task)
    const value = Reflect.apply(steps[task.step], steps, [subject, ...task.given])
    return { value, ...subject.notes }
  } catch (error) {
    if (error instanceof RuleError) return { mistake: error.message, violations: [], blocks: 0 }
    throw error
  }
}
