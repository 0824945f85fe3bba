import { capitalize } from '@quorate/core/captions/caption-text'
import { nodeName } from '@quorate/core/model/roles'
import type { Edits } from '../state/edits.ts'
import type { FaultInjector } from '../state/fault-injector.ts'
import { clockText } from '../ui/time-text.ts'

/** The run's faults, in chronological order. */
export function FaultList({ injector }: { readonly injector: FaultInjector }) {
  const { player, settings } = injector.edits
  const { faults } = player.outline.value
  const { roles } = player.recording.value.protocol
  const latest = player.latestMicros.value
  const strategies = settings.value.filter(([name]) => name === 'byzantine').map(([, spec]) => spec)
  return (
    <section class="fault-list" aria-labelledby="faults-title">
      <div class="heading">
        <h2 id="faults-title">Faults</h2>
        <UndoRedo edits={injector.edits} />
      </div>
      {faults.length + strategies.length === 0 && <p class="key">None yet.</p>}
      <ul>
        {strategies.map((spec) => {
          const named = spec.replace(/^\d+/, (node) => nodeName(roles, Number(node)))
          const text = capitalize(named.replace('=', ' is Byzantine: ').replace('@', ', from '))
          return (
            <li key={spec}>
              {text}
              <RemoveButton injector={injector} spec={spec} text={text} />
            </li>
          )
        })}
        {faults.map(({ spec, text, atMicros }) => (
          <li key={`${spec} ${atMicros}`} class={atMicros > latest ? 'later' : ''}>
            <time>{clockText(atMicros, 3)}</time>
            <button type="button" class="what" onClick={() => player.goTo(atMicros)}>
              {text}
            </button>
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
