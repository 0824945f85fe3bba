// Compares what `defineProtocol` accepts with what the probes declare. A value is written as `clocks.maxOffsetMicros:
// number`, `crashes: stop` or `channels: absent`.
import type { JsonShape } from '@quorate/primitives/json-shape'
import { declarationTable } from '@quorate/protocols/define-protocol/declaration-table'
import { declaredMembers } from './declared-members.ts'
import { exemptMembers } from './exempt-members.ts'
import type { Declaration } from './random-declaration.ts'

/** The table does not say that these are required, or which names `channels` may have. */
const requiredFields = ['family', 'clocks.largestJumpMicros', 'resilience.maximumFaulty']
const channelNames = ['lossy', 'reliable', 'fifo']

const members: JsonShape = {
  properties: Object.fromEntries(
    Object.entries(declarationTable).map(([member, [shape]]) => [member, shape]),
  ),
}
const exemptions = exemptMembers.flatMap((group) => group.members)

/** The values that are not exempt, and that none of these declarations passes to `defineProtocol`. */
export function uncoveredValues(declarations: readonly Declaration[]): string[] {
  const declared = new Set(declarations.flatMap((one) => valuesIn(declaredMembers(one), members)))
  return [...acceptedValues(members), ...channelNames.map((name) => `channels: ${name}`)].filter(
    (value) => !declared.has(value) && !exemptions.some((one) => isPartOf(value, one)),
  )
}

/** The exemptions that name nothing in the table, for example after a member was renamed. */
export function unknownExemptions(): string[] {
  const accepted = acceptedValues(members)
  return exemptions.filter((one) => !accepted.some((value) => isPartOf(value, one)))
}

function isPartOf(value: string, exemption: string): boolean {
  return value === exemption || [':', '.'].some((next) => value.startsWith(exemption + next))
}

/** The shape of each entry of a record, such as `roles`. */
function entryShape({ additionalProperties }: JsonShape): JsonShape | undefined {
  return additionalProperties || undefined
}

function acceptedValues(parent: JsonShape, prefix = ''): string[] {
  return Object.entries(parent.properties ?? {}).flatMap(([name, shape]) => {
    const path = prefix + name
    const isRequired = parent.required?.includes(name) || requiredFields.includes(path)
    const types = [shape.type ?? 'any'].flat()
    const values =
      shape.enum ?? types.flatMap((type) => (type === 'boolean' ? ['true', 'false'] : type))
    return [
      ...[...values, ...(isRequired ? [] : ['absent'])].map((value) => `${path}: ${value}`),
      ...acceptedValues(entryShape(shape) ?? shape, `${path}.`),
    ]
  })
}

function valuesIn(data: object, parent: JsonShape, prefix = ''): string[] {
  return Object.entries(parent.properties ?? {}).flatMap(([name, shape]) => {
    const path = prefix + name
    const value: unknown = Reflect.get(data, name)
    const own = descriptionsOf(value).map((description) => `${path}: ${description}`)
    if (typeof value !== 'object' || value === null) return own
    const entry = entryShape(shape)
    const parts: object[] = entry ? Object.values(value) : [value]
    return [...own, ...parts.flatMap((part) => valuesIn(part, entry ?? shape, `${path}.`))]
  })
}

function descriptionsOf(value: unknown): string[] {
  if (value === undefined) return ['absent']
  if (Array.isArray(value)) return ['array']
  if (typeof value === 'string' || typeof value === 'boolean') return [typeof value, String(value)]
  return Number.isInteger(value) ? ['integer', 'number'] : [typeof value]
}
