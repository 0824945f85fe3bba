import { replayCommand } from '../experiments/scenario/replay-command.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { checkData, scenarioFrom } from '../experiments/scenario/scenario.ts'
import type { RunSize } from '../shrinking/run-size.ts'
import { type ShrinkOptions, shrink } from '../shrinking/shrinking.ts'
import { count, record, text } from './row-shape.ts'

/** The result of shrinking a failing run of a sweep. */
export interface ShrunkRow {
  /** The number of the run that was shrunk. */
  readonly run: number
  /** The property that both runs violate. */
  readonly property: string
  /** The violation's message in the shrunk run. */
  readonly because: string
  readonly from: RunSize
  readonly to: RunSize
  /** True if the result is minimal; false if the budget ran out first. */
  readonly smallest: boolean
  /** The shrunk scenario. */
  readonly scenario: Scenario
  /** The command that reproduces it. */
  readonly replay: string
}

/**
 * Shrinks a failing run of a sweep. The same run always gives the same result.
 * @returns undefined if the run has no violation
 */
export function shrunkRun(
  run: number,
  scenario: Scenario,
  keep?: ShrinkOptions['keep'],
): ShrunkRow | undefined {
  const shrunk = shrink(scenario, { keep })
  if (!shrunk) return undefined
  const { property, because, from, to, complete } = shrunk
  return {
    run,
    property,
    because,
    from,
    to,
    smallest: complete,
    scenario: shrunk.scenario,
    replay: replayCommand(shrunk.scenario),
  }
}

const size = record({
  nodes: count,
  byzantine: count,
  faults: count,
  commands: count,
  events: count,
})
const rowShape = record({
  run: count,
  property: text,
  because: text,
  from: size,
  to: size,
  smallest: { type: 'boolean' },
  scenario: { type: 'object' },
  replay: text,
})

/**
 * Validates a shrunk row from a file or another machine.
 * @throws ScenarioError that names the field and says how to fix it
 */
export function shrunkRowFrom(data: unknown): ShrunkRow {
  checkData(data, rowShape, 'the shrunk run')
  scenarioFrom((data as ShrunkRow).scenario)
  return data as ShrunkRow
}
