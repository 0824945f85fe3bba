import { isMap, isSet } from '@quorate/primitives/realms'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api'
import type { FieldObject, Type, View } from '@quorate/protocol-api/contract/schema/type'
import { FieldHistory, maxElements } from './field-history.ts'
import type { RecordedField } from './field-recording.ts'
import type { RecordedChange } from './recording.ts'
import { sizeText } from './value-text.ts'

interface Field {
  readonly name: string
  readonly type: Type<unknown>
  readonly history: FieldHistory
  /** The latest view, with a copy of its value. Comparing with the copy is much faster than making a view. */
  latest?: { readonly value: unknown; readonly view: View }
}

/** Records the fields of one node. A crash leaves their values, so that a restart shows what was lost. */
export class NodeFields {
  #fields: readonly Field[] | undefined
  readonly #shown: (view: View) => View

  /** @param shown changes how a value is shown */
  constructor(shown = (view: View) => view) {
    this.#shown = shown
  }

  get recorded(): RecordedField[] {
    return this.#fields?.map(({ history }) => history.recorded) ?? []
  }

  /** Starts a new window. The node is undefined while it is down. */
  begin(node: AnyNode | undefined): void {
    if (node) this.#fields ??= fieldsOf(node)
    for (const field of this.#fields ?? []) field.history.begin(node && this.#viewOf(field, node))
  }

  /** Records the fields after a step, and returns what the step changed. */
  observe(node: AnyNode | undefined, step: number): RecordedChange[] {
    if (!node) return []
    this.#fields ??= fieldsOf(node)
    return this.#fields.flatMap((field) => field.history.observe(this.#viewOf(field, node), step))
  }

  #viewOf(field: Field, node: AnyNode): View {
    const { name, type, latest } = field
    const value = (node as unknown as FieldObject)[name]
    const isKeyed = isMap(value) || isSet(value)
    const size = isKeyed ? value.size : Array.isArray(value) ? value.length : 0
    if (size > maxElements) return sizeText(size)
    try {
      if (latest && type.equal(latest.value, value)) return latest.view
      field.latest = { value: type.copy(value), view: this.#shown(type.view(value)) }
      return field.latest.view
    } catch {
      // A step that threw may have left a value that its type does not allow.
      return 'invalid'
    }
  }
}

function fieldsOf(node: AnyNode): Field[] {
  const { fields } = (node.constructor as unknown as AnyNodeClass).state
  return Object.entries(fields).map(([name, type]) => ({
    name,
    type,
    history: new FieldHistory(name, type.view(type.initial()), Boolean(type.durable)),
  }))
}
