import { columnsOf, labelled } from '@quorate/reports/output/text-layout'
import type { Scenario } from '@quorate/simulator/experiments'
import type { Sweep } from '@quorate/simulator/sweep-rows'
import { fieldName, SweepPlan, valueText } from '@quorate/simulator/sweep-rows'

/** The width of the labels of a run's figures, which stand above this line. */
const labelWidth = 15

/** A line with the swarm settings that the seed chose; empty if all were given. */
export function drawnText(
  given: Scenario,
  scenario: Scenario,
  columns = columnsOf(process.stdout),
): string {
  const settings = drawnSettings(given, scenario).map(
    ([field, value]) => `${fieldName(field)} ${valueText(value)}`,
  )
  if (settings.length === 0) return ''
  return `${labelled('  swarm', labelWidth, settings.join(', '), columns)}\n`
}

/** Ranges are taken from this many runs at most. */
const maxRunsSeen = 1_000
/** If a setting has more values than this, their number is shown instead. */
const maxTexts = 5

/**
 * The settings that the seeds of a sweep draw: `nodes 3 to 5, network lan or wan`; empty if all are
 * given.
 */
export function drawnRanges(sweep: Sweep): string {
  if (!sweep.drawSettings) return ''
  const plan = new SweepPlan(sweep)
  const drawn = new Map<string, Set<unknown>>()
  for (let run = 0; run < Math.min(plan.runs, maxRunsSeen); run++) {
    for (const [field, value] of drawnSettings(plan.givenOf(run), plan.scenarioOf(run)))
      drawn.set(
        field,
        (drawn.get(field) ?? new Set()).add(typeof value === 'number' ? value : valueText(value)),
      )
  }
  return [...drawn]
    .map(([field, values]) => `${fieldName(field)} ${rangeText([...values])}`)
    .join(', ')
}

function rangeText(values: readonly unknown[]): string {
  const numbers = values
    .filter((value) => typeof value === 'number')
    .sort((left, right) => left - right)
  if (numbers.length > 1) return `${numbers[0]} to ${numbers.at(-1)}`
  return values.length > maxTexts ? `in ${values.length} ways` : values.join(' or ')
}

/** The settings of a scenario that were not given, each parameter by itself. */
function drawnSettings(given: Scenario, scenario: Scenario): [field: string, value: unknown][] {
  const known = flat(given)
  return Object.entries(flat(scenario)).filter(([field]) => !Object.hasOwn(known, field))
}

/** A scenario with each parameter as a separate field. */
function flat({ parameters = {}, ...settings }: Scenario): { readonly [field: string]: unknown } {
  const named = Object.entries(parameters).map(([name, value]) => [`parameters.${name}`, value])
  return { ...settings, ...Object.fromEntries(named) }
}
