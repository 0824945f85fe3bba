import type { Micros } from '@quorate/protocol-api'
import { nonceLabel } from '@quorate/protocol-api/contract/transaction-nonce'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import {
  elsewhereText,
  ownEventsOf,
  repeatText,
  type Submission,
  type SubmissionEvent,
  statusText,
} from '@quorate/simulator/experiments/clients/submission'
import { seconds } from '../ui/time-text.ts'
import type { FamilyProps } from './playback.ts'
import './submissions.css'

/** A scenario may repeat a request hundreds of times. */
const maxShown = 12

/** The transactions that the reader has submitted, and what has become of each at the node that got it. */
export default function Submissions({ playback }: FamilyProps) {
  const micros = playback.cursorMicros.value
  const all = playback.recording.value.submissions ?? []
  const shown = all.filter(({ atMicros }) => atMicros <= micros).slice(-maxShown)
  if (shown.length === 0) return null
  return (
    <section class="submissions" aria-label="Your transactions">
      <h2>Your transactions</h2>
      <ul>
        {shown.map((submission) => (
          <History key={all.indexOf(submission)} submission={submission} micros={micros} />
        ))}
      </ul>
    </section>
  )
}

function History({
  submission,
  micros,
}: {
  readonly submission: Submission
  readonly micros: Micros
}) {
  const { text, nonce, node, atMicros, isRepeat } = submission
  const events = ownEventsOf(submission, micros)
  const elsewhere = elsewhereText(submission, micros)
  return (
    <li>
      <b>{text}</b>
      {nonceLabel(nonce)}{' '}
      <small>
        to node {node} at {seconds(atMicros, 1)}
      </small>
      {isRepeat && <p class="repeat">This transaction was {repeatText}.</p>}
      <ol>
        {events.map((event, index) =>
          event.kind === 'pending' && index < events.length - 1 ? null : (
            <li key={`${event.atMicros} ${event.kind}`} class={`is-${event.kind}`}>
              <time>{seconds(event.atMicros, 1)}</time> <span>{eventText(event)}</span>
            </li>
          ),
        )}
      </ol>
      {events.length === 0 && <p class="key">No answer yet.</p>}
      {elsewhere && <p class="key">It is {elsewhere}.</p>}
      {isRepeat && (
        <p class="key">To make it count again, enter the same text and press “send again”.</p>
      )}
    </li>
  )
}

function eventText(event: SubmissionEvent): string {
  const changes = event.kind === 'undone' ? event.changes : ''
  return capitalize(statusText(event)) + (changes && `, which changed ${changes}`)
}
