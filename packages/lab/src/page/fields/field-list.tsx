import type { RecordedField } from '@quorate/lab-recorder/field-recording'
import { valueAt } from './fields-at.ts'

/** The reader could not find the difference between two longer values. The step's panel shows that difference. */
const maxComparedLength = 40

/** Some fields after a step. A field that the step changed is marked, and shows its old value too. */
export function FieldList({
  fields,
  step,
}: {
  readonly fields: readonly RecordedField[]
  readonly step: number
}) {
  return (
    <ul class="field-list">
      {fields.map((field) => {
        const { text, before } = valueAt(field, step)
        return (
          <li
            key={field.name}
            class={`named-value${field.isDurable ? ' durable' : ''}${before === undefined ? '' : ' changed'}`}
          >
            <span class="name">{field.name}</span>{' '}
            {before !== undefined && (
              <>
                {before.length <= maxComparedLength ? before : '…'}{' '}
                <span aria-hidden="true">→</span>
                <span class="unseen">changes to</span>{' '}
              </>
            )}
            <b>{text}</b>
          </li>
        )
      })}
    </ul>
  )
}
