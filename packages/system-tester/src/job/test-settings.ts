import { flagName, type ValueOf } from '@quorate/jobs/input/option-table'
import { text, wholeNumber } from '@quorate/jobs/input/option-types'
import type { JsonShape } from '@quorate/primitives/json-shape'
import { UsageError } from '@quorate/primitives/usage-error'
import { type TestSettings, workloadNamed } from '../index.ts'
import { type TestEntry, type TestOptions, testOptions, withDefaults } from './test-options.ts'

const maxClients = 100_000

type Table = typeof testOptions

/** The settings that are copies of options. The compiler checks them against `TestSettings`. */
type CopiedSettings = {
  readonly [Name in keyof Table as Table[Name] extends { setting: infer Setting extends string }
    ? Setting
    : never]: Table[Name] extends { toSetting: (...args: never) => infer Setting }
    ? Setting
    : ValueOf<Table[Name]>
}

const copiedOptions = Object.entries<TestEntry>(testOptions).flatMap(([name, entry]) =>
  entry.setting === undefined
    ? []
    : [{ ...entry, name: name as keyof TestOptions, setting: entry.setting }],
)

/** The settings of a stored plan. */
export const storedSettingsShape: JsonShape = {
  type: 'object',
  required: [
    'nodeIds',
    'concurrency',
    ...copiedOptions.filter((entry) => entry.default !== undefined).map(({ setting }) => setting),
  ],
  additionalProperties: false,
  properties: {
    nodeIds: { type: 'array', items: text.shape },
    concurrency: wholeNumber(0, maxClients).shape,
    ...Object.fromEntries(
      copiedOptions.map(({ setting, type, storedType = type }) => [setting, storedType.shape]),
    ),
  },
}

/** @throws RangeError for an unknown workload */
export function settingsOf(given: TestOptions): TestSettings {
  const options = withDefaults(given)
  const { workload, nodes } = options
  const { system, clientsPerNode = 1 } = workloadNamed(workload)
  const nodeIds = system
    ? [...system.roles.keys()]
    : Array.from({ length: nodes ?? 5 }, (_, node) => `n${nodes === undefined ? node + 1 : node}`)
  const hasClients = system?.clients.length !== 0
  const unused = (['clients', 'rate', 'availability'] as const).find(
    (name) => given[name] !== undefined,
  )
  if (!hasClients && unused)
    throw new UsageError(`--${unused} does not apply to a system without a client`)
  const clients = options.clients ?? `${clientsPerNode}n`
  return {
    ...(copySettings(options, copiedOptions) as CopiedSettings),
    nodeIds,
    concurrency: hasClients
      ? concurrencyOf(String(clients), (system?.clients ?? nodeIds).length)
      : 0,
  }
}

/** The settings that replace those of a stored plan. */
export function settingsBesidePlan(given: TestOptions): Partial<TestSettings> {
  return copySettings(
    given,
    copiedOptions.filter(({ besidePlan }) => besidePlan),
  )
}

/** An option that is off has no setting, so it does not turn off what a stored plan has turned on. */
function copySettings(options: TestOptions, entries: typeof copiedOptions): object {
  const given = entries.filter(({ name }) => options[name] !== undefined && options[name] !== false)
  return Object.fromEntries(
    given.map((entry) => [entry.setting, settingOf(entry, options[entry.name])]),
  )
}

function settingOf({ toSetting, flag = '' }: TestEntry, value: unknown): unknown {
  return toSetting ? toSetting(value as never, flagName(flag)) : value
}

function concurrencyOf(written: string, nodes: number): number {
  const [, count = '0', perNode] = /^(\d+)(n)?$/.exec(written) ?? []
  const clients = Number(count) * (perNode ? nodes : 1)
  if (clients >= 1 && clients <= maxClients) return clients
  throw new UsageError(
    `--clients is '${written}': it must be 1 to ${maxClients} clients, written as 4, or as 2n for two per node`,
  )
}
