import { type FieldObject, mix, type Type } from '@quorate/protocol-api/contract/schema'

/** Mixes in the order of insertion into each set and map of a value, which the schema's hash leaves out. */
export function mixInsertionOrder(hash: number, type: Type<unknown>, value: unknown): number {
  if (!type.unordered || value === undefined) return hash
  const { present, element, fields, keys, values } = type
  if (present) return mixInsertionOrder(hash, present, value)
  let mixed = hash
  if (element) for (const one of value as unknown[]) mixed = mixInsertionOrder(mixed, element, one)
  if (fields)
    for (const name in fields)
      mixed = mixInsertionOrder(mixed, fields[name] as Type<unknown>, (value as FieldObject)[name])
  if (!keys || (value as Set<unknown>).size === 0) return mixed
  for (const key of (value as Set<unknown>).keys()) mixed = mix(mixed, keys.hash(0, key))
  if (values?.unordered)
    for (const one of (value as Map<unknown, unknown>).values())
      mixed = mixInsertionOrder(mixed, values, one)
  return mixed
}
