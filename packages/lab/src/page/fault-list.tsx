import type { Edits } from '../state/edits.ts'
import type { FaultInjector } from '../state/fault-injector.ts'
import { ignoreSecondClick } from '../ui/single-click.ts'
import { clockText } from '../ui/time-text.ts'
import { listedFaults } from './listed-faults.ts'

/** The run's faults and requests, in chronological order. */
export function FaultList({ injector }: { readonly injector: FaultInjector }) {
  const { player, settings } = injector.edits
  const { roles } = player.recording.value.protocol
  const faults = listedFaults(
    settings.value,
    player.outline.value.faults,
    player.whole.value,
    roles,
  )
  const latest = player.latestMicros.value
  const endMicros = player.endMicros.value
  const digits = endMicros < 100e6 ? 3 : 1
  const hasRequests = settings.value.some(([name]) => name === 'request')
  return (
    <section class="fault-list" aria-labelledby="faults-title">
      <div class="heading">
        <h2 id="faults-title">{hasRequests ? 'Faults and requests' : 'Faults'}</h2>
        <UndoRedo edits={injector.edits} />
      </div>
      {faults.length === 0 && <p class="key">None yet.</p>}
      <ul onClickCapture={ignoreSecondClick}>
        {faults.map(({ spec, text, atMicros, reason }) => (
          <li key={`${spec} ${atMicros}`} class={(atMicros ?? 0) > latest ? 'later' : ''}>
            {atMicros !== undefined && <time>{clockText(atMicros, digits, endMicros)}</time>}
            <span>
              {atMicros === undefined ? (
                text
              ) : (
                <button type="button" class="what" onClick={() => player.goTo(atMicros)}>
                  {text}
                </button>
              )}
              {reason && <small>missed: {reason}</small>}
            </span>
            <RemoveButton injector={injector} spec={spec} text={text} />
          </li>
        ))}
      </ul>
    </section>
  )
}

function RemoveButton({
  injector,
  spec,
  text,
}: {
  readonly injector: FaultInjector
  readonly spec: string
  readonly text: string
}) {
  if (!injector.settingOf(spec)) return null
  return (
    <button
      type="button"
      class="take-back"
      aria-label={`Remove: ${text}`}
      onClick={() => injector.remove(spec)}
    >
      ×
    </button>
  )
}

export function UndoRedo({ edits }: { readonly edits: Edits }) {
  return (
    <>
      <button
        type="button"
        class="link"
        disabled={edits.earlier.value.length === 0}
        onClick={() => edits.undo()}
      >
        Undo
      </button>
      <button
        type="button"
        class="link"
        disabled={edits.later.value.length === 0}
        onClick={() => edits.redo()}
      >
        Redo
      </button>
    </>
  )
}
