import { unexercisedText } from '@quorate/core/checkers/specification/declared-checks'
import { pluralize } from '@quorate/core/experiments'
import { displayName } from '@quorate/core/model'
import { listText } from '@quorate/core/model/caption-text'
import type { CheckWorld, Step } from '@quorate/core/model-checker'
import type { CheckReport } from '@quorate/engines/check/check-report'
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
        `Reason: ${reason(report, subject)}`,
      ]
  }
}

function violation(report: CheckReport, subject: CheckSubject): [string, ...string[]] {
  const breaks = (property: string, how: string) => {
    const name = displayName(subject.protocol, property)
    return `${subject.title} breaks the property ‘${name}’: ${how.replace(`${name}: `, '').replace(/\.$/, '')}.`
  }
  const failure = report.simulations?.failure
  if (failure && !failure.shorter) {
    const sentence = breaks(failure.property, failure.because)
    if (!failure.shrunk) return [sentence]
    const { events, byzantine, faults } = failure.shrunk.to
    return [sentence, runSentence(pluralize(events, 'event'), byzantine, counted(faults, 'fault'))]
  }
  const { counterexample, world } =
    failure?.shorter ?? report.worlds.find((one) => one.counterexample) ?? {}
  if (!counterexample) return [`${subject.title} fails the check: ${reason(report, subject)}`]
  const { property, message, steps, cycle = [] } = counterexample
  const { twins = [], attackers = [] } = subject.protocol ? (world as CheckWorld) : {}
  const all = [...steps, ...cycle]
  const lies = all.flatMap((step) => (step.kind === 'lie' ? [step] : []))
  const byzantine = new Set([...twins, ...attackers, ...lies].map(({ node }) => node))
  if (property === 'assertion' && steps.length === 0)
    return [breaks(property, message), 'The node fails as it starts.']
  const length = `${pluralize(steps.length, 'event')}${cycle.length > 0 ? ' and an endless cycle' : ''}`
  return [breaks(property, message), runSentence(length, byzantine.size, faultsIn(all))]
}

function runSentence(length: string, byzantine: number, faults: readonly string[]): string {
  const causes = [...counted(byzantine, 'Byzantine node'), ...faults]
  return `The run below shows it in ${length}${causes.length > 0 ? `, with ${listText(causes)}` : ''}.`
}

/** The faults that the run has. Its world may allow, and be named after, more. */
function faultsIn(steps: readonly Step[]): string[] {
  const count = (kind: Step['kind']) => steps.filter((step) => step.kind === kind).length
  return [
    ...(count('crash') > 1 ? [`${count('crash')} crashes`] : counted(count('crash'), 'crash')),
    ...counted(count('lose'), 'lost message'),
    ...counted(count('duplicate'), 'duplicated message'),
  ]
}

function counted(count: number, noun: string): string[] {
  return count === 0 ? [] : [pluralize(count, noun)]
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
function reason({ because = '', worlds }: CheckReport, { protocol }: CheckSubject): string {
  const world = worlds
    .map(({ name }) => displayName(protocol, name))
    .find((name) => because.startsWith(`${name}: `))
  return world === undefined
    ? because
    : `in the world ‘${world}’, ${because.slice(`${world}: `.length)}`
}
