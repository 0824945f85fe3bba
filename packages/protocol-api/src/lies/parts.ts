import type { FieldObject, Type } from '../contract/index.ts'

/** The field names and list indexes that lead to a part. Options add nothing to it. */
type Path = readonly (string | number)[]

/** A field or an element of a message, at any depth. A present option is two parts: itself and its value. */
export interface Part {
  readonly type: Type<unknown>
  readonly value: unknown
  readonly path: Path
  /** The path without its indexes: `proof[].view`. */
  readonly name: string
}

/** All parts of a value, each before those that it contains. The first is the value itself. */
export function partsOf(type: Type<unknown>, value: unknown): Part[] {
  const parts: Part[] = []
  const add = (part: Part): void => {
    parts.push(part)
    const { type, value, path, name } = part
    if (value === undefined) return
    if (type.present) return add({ type: type.present, value, path, name })
    const { element } = type
    if (element) {
      for (const [i, one] of (value as unknown[]).entries())
        add({ type: element, value: one, path: [...path, i], name: `${name}[]` })
    }
    const fields = fieldsOf(type, value)
    if (!fields) return
    for (const field of Object.keys(fields)) {
      add({
        type: fields[field] as Type<unknown>,
        value: (value as FieldObject)[field],
        path: [...path, field],
        name: name === '' ? field : `${name}.${field}`,
      })
    }
  }
  add({ type, value, path: [], name: '' })
  return parts
}

const partsByMessage = new WeakMap<object, readonly Part[]>()

/** Like `partsOf`, but cached. A message never changes, and many lies are made from the same one. */
export function partsOfMessage(type: Type<unknown>, message: unknown): readonly Part[] {
  let parts = partsByMessage.get(message as object)
  if (parts?.[0]?.type !== type) {
    parts = partsOf(type, message)
    partsByMessage.set(message as object, parts)
  }
  return parts
}

/** A copy of a value with another part at this path. */
export function withPart(type: Type<unknown>, value: unknown, path: Path, part: unknown): unknown {
  const [key, ...rest] = path
  if (key === undefined) return part
  if (type.present) return withPart(type.present, value, path, part)
  if (typeof key === 'number') {
    const elements = [...(value as unknown[])]
    elements[key] = withPart(type.element as Type<unknown>, elements[key], rest, part)
    return elements
  }
  const fieldType = fieldsOf(type, value)?.[key] as Type<unknown>
  const field = withPart(fieldType, (value as FieldObject)[key], rest, part)
  const fields = { ...(value as FieldObject), [key]: field }
  // A shared type is also the constructor of its values.
  return typeof type === 'function' ? (type as (fields: object) => unknown)(fields) : fields
}

function fieldsOf(type: Type<unknown>, value: unknown): Type<unknown>['fields'] {
  return type.alternatives?.[(value as { readonly kind: string }).kind] ?? type.fields
}
