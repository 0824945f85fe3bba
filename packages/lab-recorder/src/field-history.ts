import type { View } from '@quorate/protocol-api/contract/schema/type'
import { valueWords } from '@quorate/reports/diagram/value-words'
import { isSameView, viewChanges } from '@quorate/reports/diagram/view-changes'
import type { RecordedField } from './field-recording.ts'
import type { RecordedChange } from './recording.ts'

const maxValueLength = 120

/** Of a larger collection only the size is shown, because comparing it at every step would be too slow. */
export const maxElements = 100

/** The values that one field takes in a window. */
export class FieldHistory {
  readonly #field: Omit<RecordedField, 'values'>
  #view: View
  #values: RecordedField['values'][number][] = []

  constructor(name: string, initial: View, isDurable = false) {
    const text = valueWords(initial, maxValueLength)
    this.#field = { name, ...(isDurable && { isDurable }), initial: text }
    this.#view = initial
    this.begin(initial)
  }

  get recorded(): RecordedField {
    return { ...this.#field, values: this.#values }
  }

  /** Starts a new window. */
  begin(view = this.#view): void {
    this.#view = view
    this.#values = [{ step: -1, text: valueWords(view, maxValueLength) }]
  }

  /** Records the value after a step, and returns the parts of it that have changed. */
  observe(view: View, step: number): RecordedChange[] {
    if (isSameView(this.#view, view)) return []
    const changes = viewChanges(this.#field.name, this.#view, view)
    this.#view = view
    if (changes.length > 0) this.#values.push({ step, text: valueWords(view, maxValueLength) })
    return changes.map(({ field, before = '', after = '' }) => ({ field, before, after }))
  }
}
