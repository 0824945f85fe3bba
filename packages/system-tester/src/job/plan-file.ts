import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { oneOf, onOrOff, repeatedText, text, wholeNumber } from '@quorate/jobs/input/option-types'
import { readText } from '@quorate/jobs/input/text-file'
import { checkShape, type JsonShape } from '@quorate/primitives/json-shape'
import { UsageError } from '@quorate/primitives/usage-error'
import { delayKinds, parseDelayName } from '../harness/delays.ts'
import { nodeRolesOf } from '../harness/settings.ts'
import { isAimed, needsHolders, waitsForPoint } from '../harness/test-fault.ts'
import {
  drawPlan,
  jsonText,
  parseJson,
  type SystemTestPlan,
  type TestSettings,
  workloadNamed,
} from '../index.ts'
import {
  checkFaultsOfRoles,
  checkFaultsOfSystem,
  checkFirstStartFaults,
  checkStoppedHosts,
  parseGivenFault,
} from './given-fault.ts'
import { maxNodes } from './test-options.ts'
import { storedSettingsShape } from './test-settings.ts'
import { planSchema, upgradePlan } from './upgrade-plan.ts'
import { loadWorkload } from './user-workload.ts'

/** A plan as JSON, with one request on each line so that people can edit it. */
export function planText({ requests, ...rest }: SystemTestPlan): string {
  const head = JSON.stringify({ schema: planSchema, ...rest }, undefined, 2).slice(0, -2)
  return `${head},\n  "requests": [${requests.map((request) => `\n    ${jsonText({ ...request })}`).join(',')}\n  ]\n}\n`
}

const planShape: JsonShape = {
  required: ['settings', 'seed', 'faults', 'endMicros', 'requests'],
  additionalProperties: false,
  properties: {
    schema: text.shape,
    settings: storedSettingsShape,
    seed: wholeNumber().shape,
    faults: repeatedText.shape,
    endMicros: wholeNumber().shape,
    requests: { type: 'array' },
    resumesInArrivalOrder: onOrOff.shape,
    killAlwaysResets: onOrOff.shape,
    delays: {
      type: 'object',
      required: ['workMicros', 'splitShare'],
      additionalProperties: false,
      properties: {
        workMicros: wholeNumber(1, 1_000_000).shape,
        splitShare: { type: 'number', minimum: 0, maximum: 1 },
        only: { type: 'array', items: text.shape },
      },
    },
    isSwarm: onOrOff.shape,
    skipsUnsupported: onOrOff.shape,
    skipsRolesWithoutListener: onOrOff.shape,
    looksAgain: onOrOff.shape,
    isFurtherRun: onOrOff.shape,
    awaitsFaults: onOrOff.shape,
    watchesFirstStart: onOrOff.shape,
    wallStartMicros: wholeNumber(0, 4e15).shape,
  } satisfies { [Name in Exclude<keyof SystemTestPlan, 'control'> | 'schema']: JsonShape },
}

/** @throws RangeError for a fault that cannot be parsed, or that names a node which does not exist */
export function checkGivenFaults(settings: TestSettings): void {
  const { faults, nodeIds, randomFaults, workload } = settings
  const { system } = workloadNamed(workload)
  const parse = (spec: string) => parseGivenFault(spec, nodeIds, nodeRolesOf(settings))
  const kinds = faults.map((spec) => parse(spec).action.kind)
  if (system) {
    // A single snapshot can be one of Redis, which depends on its target.
    checkFaultsOfSystem([...kinds.filter((kind) => kind !== 'snapshot'), ...randomFaults])
    checkFaultsOfRoles(settings, faults)
    checkStoppedHosts(settings)
  } else if ([...kinds, ...randomFaults].includes('shutdown'))
    throw new RangeError('the fault shutdown applies only to a system: use kill')
  for (const spec of faults.filter((one) => waitsForPoint(parse(one)))) {
    if (!system)
      throw new RangeError(`fault '${spec}': only a system has crash points. Use send or write`)
    if (/before-[^,]*$/.test(spec) && !['crash', 'reset'].includes(parse(spec).action.kind))
      throw new RangeError(
        `fault '${spec}': only kill, power-loss and reset can strike before a crash point. Write after- in place of before-`,
      )
  }
  checkFirstStartFaults(settings, faults)
  const aimed = faults.find((spec) => needsHolders(parse(spec)))
  if (aimed !== undefined && !system?.leases)
    throw new RangeError(`fault '${aimed}' needs a system with a lock or an election`)
}

/**
 * @param system the file of the system that is to run the plan, which is loaded already
 * @throws UsageError unless the file holds a valid plan
 */
export async function readPlan(path: string, system?: string): Promise<SystemTestPlan> {
  refuseMovedLink(path)
  try {
    const data = upgradePlan(parseJson(readText(path)))
    checkShape(data, planShape, 'the plan')
    const stored = data as unknown as SystemTestPlan
    const settings = { ...stored.settings, ...(system && { workload: system }) }
    const plan = { ...stored, settings }
    checkNodeIds(settings)
    if (system === undefined) await loadWorkload(settings.workload)
    checkHosts(settings)
    checkGivenFaults({ ...settings, faults: withoutSnapshots(settings.faults) })
    checkFaultsOfPlan(plan)
    checkRequests(plan)
    checkDelays(plan)
    return plan
  } catch (error) {
    if (!(error instanceof RangeError || error instanceof SyntaxError)) throw error
    throw new UsageError(`${path}: ${error.message}`)
  }
}

function checkFaultsOfPlan({ faults, settings }: SystemTestPlan): void {
  const isSystem = workloadNamed(settings.workload).system !== undefined
  for (const spec of faults) {
    const fault = parseGivenFault(spec, settings.nodeIds)
    const { action } = fault
    const isDrawn =
      'target' in action ? action.target.kind !== 'nodes' : 'sides' in action && action.sides
    if (isDrawn && !isAimed(fault))
      throw new RangeError(`fault '${spec}': a plan names its nodes by number`)
    if (action.kind === 'shutdown' && !isSystem)
      throw new RangeError(`fault '${spec}': shutdown applies only to a system`)
  }
  checkFirstStartFaults(settings, faults)
  if (isSystem) checkFaultsOfRoles(settings, withoutSnapshots(faults))
}

/** After a fix to its config, a Redis may take no snapshots any more, and the plan must still run. */
function withoutSnapshots(faults: readonly string[]): string[] {
  return faults.filter((spec) => !spec.startsWith('snapshot:'))
}

function checkNodeIds({ nodeIds }: TestSettings): void {
  const isNumbered = [0, 1].some((first) => nodeIds.every((id, i) => id === `n${first + i}`))
  if (!isNumbered || nodeIds.length === 0 || nodeIds.length > maxNodes)
    throw new RangeError(
      `settings.nodeIds must be 1 to ${maxNodes} names in order, such as n0, n1 and n2`,
    )
}

function checkHosts({ workload, nodeIds, concurrency }: TestSettings): void {
  const hasClients = workloadNamed(workload).system?.clients.length !== 0
  if (hasClients && concurrency === 0)
    throw new RangeError('settings.concurrency must be at least 1, not 0')
  if (!hasClients && concurrency > 0)
    throw new RangeError(`it was made for a system with clients, but ${workload} has none`)
  const hosts = workloadNamed(workload).system?.roles.size ?? nodeIds.length
  if (hosts !== nodeIds.length)
    throw new RangeError(`it was made for ${nodeIds.length} hosts, but ${workload} has ${hosts}`)
}

function checkDelays({ delays, settings: { nodeIds } }: SystemTestPlan): void {
  const wrong = delays?.only?.find((name) => !nodeIds.includes(parseDelayName(name)?.node ?? ''))
  if (wrong !== undefined)
    throw new RangeError(
      `delays.only has '${wrong}': write a kind and a node, as in files:${nodeIds[0]}. The kinds are ${delayKinds.join(', ')}`,
    )
}

function checkRequests({ settings, requests }: SystemTestPlan): void {
  // A short plan of the same settings shows whether they fit, and which functions the workload has.
  const sample = drawPlan(
    { ...settings, rate: 1_000, timeLimitSeconds: 1, randomFaults: [], faults: [] },
    1,
  )
  const requestShape: JsonShape = {
    type: 'object',
    required: ['atMicros', 'client', 'f', 'value'],
    additionalProperties: false,
    properties: {
      atMicros: wholeNumber().shape,
      client: wholeNumber(0, settings.concurrency - 1).shape,
      f: oneOf([...new Set(sample.requests.map(({ f }) => f))]).shape,
      value: {},
    },
  }
  checkShape({ requests }, { properties: { requests: { items: requestShape } } }, 'the plan')
  const early = requests.findIndex(({ atMicros }, i) => atMicros < (requests[i - 1]?.atMicros ?? 0))
  if (early >= 0)
    throw new RangeError(
      `requests[${early}].atMicros is earlier than that of the request before it`,
    )
}

/** Every test moves the link `latest`, so a command that has just worked may find no plan when it is repeated. */
function refuseMovedLink(path: string): void {
  const folder = dirname(path)
  const isLatestPlan = basename(folder) === 'latest' && basename(path) === 'shrunk.json'
  if (!isLatestPlan || existsSync(path) || !existsSync(folder)) return
  const earlier = join(dirname(folder), '*', '*', 'shrunk.json')
  throw new UsageError(
    `cannot read '${path}': the latest test has no shrunk plan. Those of earlier tests are in ${earlier}`,
  )
}
