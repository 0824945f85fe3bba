import { useState } from 'preact/hooks'
import { useTask } from '../page/use-task.ts'
import { VerdictMark } from '../ui/verdict-mark.tsx'
import type { Check } from '../worker/check-claim.ts'
import type { Claim } from './lesson.ts'

/** A lesson's claim. The reader can have the checkers confirm it, in the browser. */
export function ClaimCheck({ claim }: { readonly claim: Claim }) {
  const [attempt, setAttempt] = useState(0)
  return (
    <section class="claim" aria-label="Claim">
      <p>
        <b>Claim.</b> {claim.text}{' '}
        <button type="button" class="link" onClick={() => setAttempt(attempt + 1)}>
          Run the check
        </button>
      </p>
      <ul aria-live="polite">
        {attempt > 0 &&
          claim.checks.map((check) => <Result key={`${attempt} ${check.text}`} check={check} />)}
      </ul>
    </section>
  )
}

function Result({ check }: { readonly check: Check }) {
  const { result, error } = useTask('check', check)
  if (!result)
    return (
      <li aria-busy={!error}>
        <VerdictMark status="pending" /> {error ?? 'Checking…'}
      </li>
    )
  const { isConfirmed, states, events } = result
  return (
    <li>
      <VerdictMark status={isConfirmed ? 'held' : 'violated'} />
      <span>
        <b>{isConfirmed ? 'Confirmed' : 'Not confirmed'}</b> in{' '}
        {(states ?? events)?.toLocaleString('en')} {states ? 'states' : 'events'}. {check.text}
      </span>
    </li>
  )
}
