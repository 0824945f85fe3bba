import { findingOf, type Judgement, judge } from '@quorate/protocol-api/contract/verdict'
import type { Experiment } from '@quorate/simulator/experiments/experiment'
import { verdictOf } from '@quorate/simulator/experiments/verdict/verdict'

/** The verdict of a run that is too short or too large to be judged in full: that of its safety checkers. */
export function safetyOf(experiment: Experiment): Judgement {
  const known = experiment.properties(false).filter(({ kind, held }) => held || kind === 'safety')
  return verdictOf(known, [], experiment.plan)
}

/** The worst verdict of these runs, and its reason. */
export function worstOf(runs: readonly (Judgement | undefined)[]): Judgement {
  return judge(runs.flatMap((run) => (run ? findingOf(run) : [])))
}
