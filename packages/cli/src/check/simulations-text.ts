import { styleText } from 'node:util'
import { pluralize, replayCommand, sizeText } from '@quorate/core/experiments'
import type { CheckReport } from '@quorate/engines/check/check-report'
import { labelled, labelledCommand } from '@quorate/engines/output/text-layout'
import { styledAs, verdictWords } from '@quorate/engines/output/verdict-style'
import { asTyped } from '../run/run-text.ts'
import { maxCommandLength } from '../run/shrunk-text.ts'

/** What a check's simulations have done, if none failed. */
export function simulationLines({ simulations }: CheckReport, columns: number): string[] {
  if (!simulations) return []
  const { runs, cutShort, undecided, events, neededNodes } = simulations
  const exempt = `no progress was demanded while node ${neededNodes.join(', or ')} was down or Byzantine, since the others do not try to take over`
  const unfinished = `${pluralize(cutShort, 'run')} took too much work, so ${cutShort === 1 ? 'it was' : 'they were'} cut short and checked only for safety`
  return [
    `${styleText('bold', 'Simulations')} (they find bugs, but prove nothing)`,
    labelled('', 2, `${pluralize(runs, 'run')}, ${pluralize(events, 'event')}`, columns),
    ...(cutShort === 0 ? [] : [labelled('', 2, unfinished, columns)]),
    ...(undecided === 0
      ? []
      : [
          labelled(
            '',
            2,
            `the history of ${pluralize(undecided, 'run')} was too hard to check for linearizability`,
            columns,
          ),
        ]),
    ...(neededNodes.length === 0 ? [] : [labelled('', 2, exempt, columns)]),
  ]
}

/** The simulation that failed, and the command that repeats it. */
export function failedSimulationLines({ simulations }: CheckReport, columns: number): string[] {
  if (!simulations?.failure) return []
  const { failure, runs } = simulations
  const { scenario } = failure.shrunk ?? failure
  const parameters = Object.entries(scenario.parameters ?? {}).map((pair) => pair.join('='))
  const facts = [
    ...(failure.shrunk ? [`shrunk to ${sizeText(failure.shrunk.to)}`] : []),
    ...(parameters.length > 0 ? [`with ${parameters.join(', ')}`] : []),
  ]
  const command = replayCommand(scenario)
  return [
    `${styledAs('violated', verdictWords.violated.slice(0, 1))} ${styleText('bold', `simulation ${runs}`)}`,
    ...(facts.length === 0 ? [] : [labelled('', 2, facts.join(', '), columns)]),
    command.length <= maxCommandLength
      ? labelledCommand('', 2, asTyped(command), columns)
      : labelled('', 2, 'its scenario is long: --trace FILE saves it for quorate replay', columns),
  ]
}
