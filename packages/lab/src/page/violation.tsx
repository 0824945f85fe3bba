import type { RecordedVerdict } from '@quorate/lab-recorder'
import type { Player } from '../state/player.ts'
import { VerdictMark } from '../ui/verdict-mark.tsx'

/**
 * A violated property, with links to the steps that show it.
 * @param isExplained whether an explanation lists those steps instead
 */
export default function Violation({
  player,
  verdict,
  isExplained,
}: {
  readonly player: Player
  readonly verdict: RecordedVerdict
  readonly isExplained: boolean
}) {
  const { property, detail, events, moments } = verdict
  const named = isExplained ? [] : [...new Set([...events.slice(0, 1), ...events.slice(-1)])]
  return (
    <>
      <p class={isExplained ? 'what explained' : 'what'}>
        <VerdictMark status="violated" />
        <span title={detail}>
          <b>Property “{property}”:</b> {detail}
        </span>
      </p>
      {named.map((event) => (
        <button
          key={event}
          type="button"
          class="link"
          onClick={() => player.goTo(moments[events.indexOf(event)] ?? 0, event)}
        >
          Step {event}
        </button>
      ))}
      <button type="button" class="link" onClick={() => player.goToViolation(verdict)}>
        Go there
      </button>
    </>
  )
}
