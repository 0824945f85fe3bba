import type { FamilyProps } from '../playback.ts'
import './history.css'

const maxRows = 10

/** The last operations of the order that the check found, up to the cursor. An inconclusive check has no order. */
export default function OrderFound({ playback }: FamilyProps) {
  const { processes = [], operations = [] } = playback.recording.value.family.history ?? {}
  const now = playback.cursorMicros.value
  const rows = operations
    .filter(({ number, isUnplaced, callMicros }) => (number || isUnplaced) && callMicros <= now)
    .sort((one, other) => (one.number ?? Infinity) - (other.number ?? Infinity))
  if (rows.length === 0) return null
  const isViolated = operations.some(({ isUnplaced }) => isUnplaced)
  return (
    <section class="order-found" aria-labelledby="order-title">
      <h2 id="order-title">
        {isViolated ? 'The longest valid order found' : 'The linearization found'}
      </h2>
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
