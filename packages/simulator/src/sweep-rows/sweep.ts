import { joinedList } from '@quorate/jobs/settings/normalize-settings'
import { seedRangeIn } from '@quorate/jobs/settings/seed-range'
import { settingTexts } from '@quorate/jobs/settings/setting-text'
import type { JsonShape } from '@quorate/primitives/json-shape'
import { didYouMean } from '@quorate/primitives/nearest-name'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { planOf } from '../experiments/plan/plan-of.ts'
import { withCurrentNames } from '../experiments/scenario/current-names.ts'
import { withDrawnSettings } from '../experiments/scenario/drawn-settings.ts'
import { fingerprint } from '../experiments/scenario/fingerprint.ts'
import { sourceOf } from '../experiments/scenario/network-source.ts'
import {
  checkData,
  type Scenario,
  ScenarioError,
  scenarioFrom,
  scenarioSchema,
} from '../experiments/scenario/scenario.ts'
import { upgradeScenario } from '../experiments/scenario/upgrade-scenario.ts'

/** A parameter sweep as plain data: a base scenario, the fields to vary, and the seeds for each combination. */
export interface Sweep {
  /** The settings that all runs share. Its seed is ignored. */
  readonly scenario: Scenario
  /**
   * The scenario fields to vary, such as `nodes`, `network` or `parameters.heartbeatMs`, each with its values. Every
   * combination of values is one point of the sweep.
   */
  readonly vary: { readonly [field: string]: readonly unknown[] }
  /** The first and the last seed: `1-1000`. */
  readonly seeds: string
  /** If true, each chaos run uses its seed to draw the settings that the scenario leaves out (swarm testing). */
  readonly drawSettings?: boolean
}

/** One combination of what is varied. */
export interface SweepPoint {
  readonly settings: { readonly [field: string]: unknown }
  /** The settings as text: `nodes 3, network wan`. Empty if nothing is varied. */
  readonly label: string
  /** Without a seed. */
  readonly scenario: Scenario
  /** The scenario's fingerprint. */
  readonly name: string
}

/** The default seeds of a sweep. */
export const defaultSeeds = '1-100'

/** The most points and runs that a sweep may have: its rows are held in memory. */
const maxPoints = 1_000
const maxRuns = 1_000_000
/**
 * If settings are drawn, this many runs are planned up front, to find given settings that conflict with drawn
 * ones.
 */
const maxRunsPlanned = 1_000

/** Fields that cannot be varied: they do not change a run, or are the same for all runs. */
const fixedFields = ['version', 'seed', 'title', 'expect', 'interventions', '$schema', 'parameters']

/**
 * A validated sweep whose runs are numbered. A point is one combination of the varied values. The first runs cover all
 * points with the first seed, the next runs cover all points with the second seed, and so on.
 */
export class SweepPlan {
  readonly sweep: Sweep
  /**
   * Identifies the sweep. Two sweeps with the same runs have the same hash, even if their scenarios have different
   * titles.
   */
  readonly hash: string
  /** Every combination of the varied values. */
  readonly points: readonly SweepPoint[]
  /** @internal */
  readonly firstSeed: number
  /** @internal */
  readonly seedCount: number

  /** @throws ScenarioError with a one-line message that says what is wrong, and names the invalid point, if any */
  constructor(given: Sweep) {
    const { seed: _, ...scenario } = withCurrentNames(scenarioFrom(given.scenario))
    const drawSettings = given.drawSettings ? { drawSettings: true } : {}
    this.sweep = { scenario, vary: given.vary, seeds: given.seeds, ...drawSettings }
    const [first, last] = seedsOf(given.seeds)
    this.firstSeed = first
    this.seedCount = last - first + 1
    this.points = pointsOf(this.sweep)
    if (this.runs > maxRuns)
      throw new ScenarioError(
        `${pluralize(this.points.length, 'point')} with ${pluralize(this.seedCount, 'seed')} each ${this.runs === 1 ? 'is' : 'are'} ${formatInteger(this.runs)} runs: at most ${formatInteger(maxRuns)} are possible`,
      )
    const planned = given.drawSettings ? maxRunsPlanned : this.points.length
    for (let run = 0; run < Math.min(planned, this.runs); run++)
      within(this.points[this.pointOf(run)]?.label ?? '', () => planOf(this.scenarioOf(run)))
    const points = this.points.map((point) => scenarioName(upgradeScenario(point.scenario)))
    this.hash = fingerprint({ points, first, last, ...drawSettings })
  }

  /** The total number of runs. */
  get runs(): number {
    return this.points.length * this.seedCount
  }

  /** The index in `points` of the point that a run belongs to. */
  pointOf(run: number): number {
    return run % this.points.length
  }

  /** The seed of a run. */
  seedOf(run: number): number {
    return this.firstSeed + Math.floor(run / this.points.length)
  }

  /** @internal The scenario of a run, before its swarm settings are drawn. */
  givenOf(run: number): Scenario {
    const { scenario } = this.points[this.pointOf(run)] as SweepPoint
    return { ...scenario, seed: this.seedOf(run) }
  }

  /** The complete scenario of a run. */
  scenarioOf(run: number): Scenario {
    const given = this.givenOf(run)
    return this.sweep.drawSettings ? withDrawnSettings(given) : given
  }
}

/** A scenario's fingerprint. It ignores the version, the seed, the title and `$schema`. */
export function scenarioName(scenario: Scenario): string {
  // The order of the regions numbers the nodes, and a fingerprint ignores the order of a map.
  const regions = scenario.regions && settingTexts('regions', scenario.regions)
  const ignored = { version: undefined, seed: undefined, title: undefined, $schema: undefined }
  return fingerprint({ ...scenario, ...ignored, regions })
}

/**
 * Validates untrusted data as a sweep.
 * @throws ScenarioError that names the field and says how to fix it
 */
export function sweepFrom(data: unknown): Sweep {
  checkData(data, sweepShape, 'the sweep')
  const { scenario, vary = {}, seeds = defaultSeeds, drawSettings } = data as Partial<Sweep>
  const kinds = vary.randomFaults?.map((value) => joinedList('randomFaults', value))
  return {
    scenario: scenarioFrom(scenario),
    vary: { ...vary, ...(kinds && { randomFaults: kinds }) },
    seeds: String(seeds),
    ...(drawSettings ? { drawSettings } : {}),
  }
}

const sweepShape: JsonShape = {
  type: 'object',
  required: ['scenario'],
  additionalProperties: false,
  properties: {
    scenario: { type: 'object' },
    vary: { type: 'object', additionalProperties: { type: 'array' } },
    seeds: { type: ['string', 'integer'] },
    drawSettings: { type: 'boolean' },
  },
}

function seedsOf(text: string): [number, number] {
  const range = seedRangeIn(text)
  if (!range)
    throw new ScenarioError(`seeds are '${text}': write the first and the last, such as 1-1000`)
  return range
}

function pointsOf({ scenario, vary }: Sweep): SweepPoint[] {
  let all: { readonly [field: string]: unknown }[] = [{}]
  for (const [field, values] of Object.entries(vary)) {
    checkField(field)
    if (values.length === 0) throw new ScenarioError(`vary.${field} has no values`)
    const identity = field === 'regions' ? valueText : fingerprint
    if (new Set(values.map((value) => identity(value))).size < values.length)
      throw new ScenarioError(`vary.${field} has a value twice`)
    all = all.flatMap((settings) => values.map((value) => ({ ...settings, [field]: value })))
    if (all.length > maxPoints)
      throw new ScenarioError(`the varied fields give more than ${maxPoints} points`)
  }
  return all.map((settings) => {
    const label = labelOf(settings)
    const varied = within(label, () => scenarioFrom(applied(scenario, settings)))
    return { settings, label, scenario: varied, name: scenarioName(varied) }
  })
}

function checkField(field: string): void {
  if (/^parameters\.[a-z]\w*$/i.test(field)) return
  const known = Object.keys(scenarioSchema.properties).filter((name) => !fixedFields.includes(name))
  if (!known.includes(field))
    throw new ScenarioError(
      `'${field}' cannot be varied: it may be ${known.join(', ')} or parameters.NAME${didYouMean(field, known)}`,
    )
}

function applied(scenario: Scenario, settings: SweepPoint['settings']): unknown {
  const varied: { [field: string]: unknown } = { ...scenario }
  const parameters: { [name: string]: unknown } = { ...scenario.parameters }
  for (const [field, value] of Object.entries(settings)) {
    const [, parameter] = field.split('.')
    if (parameter === undefined) varied[field] = value
    else parameters[parameter] = value
  }
  return Object.keys(parameters).length > 0 ? { ...varied, parameters } : varied
}

function labelOf(settings: SweepPoint['settings']): string {
  return Object.entries(settings)
    .map(([field, value]) => `${fieldName(field)} ${valueText(value)}`)
    .join(', ')
}

/** The display name of a varied field. */
export function fieldName(field: string): string {
  return field.replace(/^parameters\./, '')
}

/** The seeds, for display. */
export function seedsText(seeds: string): string {
  return `${seeds.includes('-') ? 'seeds' : 'seed'} ${seeds}`
}

/** A field's value, for display. */
export function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? 'none' : value.map(String).join(' ')
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  if (typeof value !== 'object' || value === null) return String(value)
  const isRegions = Object.values(value).every((nodes) => typeof nodes === 'number')
  if (isRegions) return settingTexts('regions', value).join()
  // A custom network may have a name, or come from a file.
  const { name } = value as { readonly name?: unknown }
  return typeof name === 'string' ? name : (sourceOf(value) ?? fingerprint(value))
}

/** @param label the point, for error messages */
function within<T>(label: string, act: () => T): T {
  try {
    return act()
  } catch (error) {
    if (label !== '' && error instanceof ScenarioError)
      throw new ScenarioError(`at ${label}: ${error.message}`)
    throw error
  }
}
