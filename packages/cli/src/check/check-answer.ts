import { listText } from '@quorate/core/captions/caption-text'
import { unexercisedText } from '@quorate/core/checkers/specification/declared-checks'
import { pluralize } from '@quorate/core/experiments'
import { becauseInWorld, type CheckReport } from '@quorate/engines/check/check-report'
import type { CheckSubject } from '@quorate/engines/check/check-subject'

/** The result of a check in one or two sentences. The first follows the verdict's word. */
export function checkAnswer(report: CheckReport, subject: CheckSubject): [string, ...string[]] {
  switch (report.verdict) {
    case 'violated':
      return violation(report, subject)
    case 'held':
      return [
        `${subject.title} broke none of the properties that were checked${report.unexercised ? `, but ${unexercisedText(report.unexercised)}` : ''}.`,
        coverage(report),
      ]
    case 'inconclusive':
      return [
        `the check found no violation in ${subject.title}, but that proves nothing yet.`,
        `Reason: ${reason(report)}`,
      ]
  }
}

/** A violation that has no run to explain it. */
function violation(report: CheckReport, subject: CheckSubject): [string, ...string[]] {
  const { counterexample } = report.worlds.find((one) => one.counterexample) ?? {}
  if (!counterexample) return [`${subject.title} fails the check: ${reason(report)}`]
  const { property: name } = counterexample
  const how = counterexample.message.replace(/\.$/, '')
  return [`${subject.title} breaks the property ‘${name}’: ${how}.`, 'The node fails as it starts.']
}

/** How many worlds were explored in full, and what else was tried. */
function coverage({ worlds, skipped, deepSearch, simulations }: CheckReport): string {
  const proved = worlds.filter(({ verdict }) => verdict === 'held').length
  const sampled = worlds.filter((world) => world.sampled).length
  const work = [
    ...(proved > 0 ? [`explored every interleaving in ${pluralize(proved, 'small world')}`] : []),
    ...(sampled > 0 ? [`sampled ${pluralize(sampled, 'large world')}`] : []),
    ...(simulations ? [`ran ${pluralize(simulations.runs, 'simulation')}`] : []),
    ...(deepSearch ? ['ran the deep search'] : []),
    ...(skipped.length > 0 ? [`skipped ${pluralize(skipped.length, 'world')}`] : []),
  ]
  return `The check ${listText(work)}.`
}

/** The report's reason may begin with the name of a world, which means nothing to a reader unless it is called one. */
function reason({ because = '', worlds }: CheckReport): string {
  const world = worlds.find((one) => because === becauseInWorld(one))
  return world ? `in the world ‘${world.name}’, ${world.because}` : because
}
