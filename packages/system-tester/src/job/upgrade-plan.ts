import { isObject, type Json, type JsonObject, jsonText } from '../index.ts'

export const planSchema = 'quorate.test-plan/2'

/** What a setting means if a plan of version 1 lacks it. These values do not follow the defaults of the options. */
const impliedSettings = {
  timeLimitSeconds: 60,
  rate: 5,
  topology: 'grid',
  consistencyModels: ['strict-serializable'],
  keyCount: 10,
  maxTxnLength: 4,
  maxWritesPerKey: 16,
  latencyMs: 0,
  latencyDistribution: 'constant',
  faults: [],
}

/**
 * Returns the data of a stored plan in the current version, which describes the same run. The caller checks its shape.
 * @throws RangeError if the data is not a plan, or has an unknown version
 */
export function upgradePlan(data: Json): JsonObject {
  if (
    !isObject(data) ||
    typeof data.schema !== 'string' ||
    !data.schema.startsWith('quorate.test-plan/')
  )
    throw new RangeError(`it is not a plan, whose "schema" is "${planSchema}"`)
  if (data.schema === planSchema) return data
  if (data.schema !== 'quorate.test-plan/1')
    throw new RangeError(
      `its "schema" is ${jsonText(data.schema)}, but this release reads plans only up to "${planSchema}": upgrade Quorate`,
    )
  const { resumesInAnyOrder, killClosesConnections, ...plan } = data
  return {
    ...plan,
    schema: planSchema,
    ...(isObject(plan.settings) && { settings: upgradeSettings(plan.settings) }),
    ...(!resumesInAnyOrder && { resumesInArrivalOrder: true }),
    ...(!killClosesConnections && { killAlwaysResets: true }),
  }
}

function upgradeSettings({
  nemeses = [],
  nemesisIntervalSeconds = 10,
  ...settings
}: JsonObject): JsonObject {
  return {
    ...impliedSettings,
    randomFaults: nemeses,
    faultIntervalSeconds: nemesisIntervalSeconds,
    ...settings,
  }
}
