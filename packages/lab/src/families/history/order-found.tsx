import type { FamilyProps } from '../playback.ts'
import './history.css'

const maxRows = 10

/** The last operations of the linearization, up to the cursor. */
export default function OrderFound({ playback }: FamilyProps) {
  const { processes = [], operations = [] } = playback.recording.value.family.history ?? {}
  const now = playback.cursorMicros.value
  const rows = operations
    .filter(({ number, isUnplaced, callMicros }) => (number || isUnplaced) && callMicros <= now)
    .sort((one, other) => (one.number ?? Infinity) - (other.number ?? Infinity))
  return (
    <section class="order-found" aria-labelledby="order-title">
      <h2 id="order-title">The linearization found</h2>
      <ul>
        {rows.slice(-maxRows).map(({ number, text, process, isUnplaced, callMicros }) => (
          <li key={callMicros} class={isUnplaced ? 'broken' : ''}>
            <b>{number ?? '×'}</b>
            <span>
              {text}
              {isUnplaced && ' cannot be linearized'}
            </span>
            <small>process {processes[process]}</small>
          </li>
        ))}
      </ul>
    </section>
  )
}
