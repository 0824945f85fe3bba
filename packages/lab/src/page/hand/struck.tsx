import type { Edits } from '../edits.ts'
import { clockText } from '../time-text.ts'
import type { Hand } from './hand.ts'

/** The run's faults, in chronological order. */
export function Struck({ hand }: { readonly hand: Hand }) {
  const { player, settings } = hand.edits
  const { faults } = player.outline.value
  const latest = player.latestMicros.value
  const lies = settings.value.filter(([name]) => name === 'byzantine').map(([, spec]) => spec)
  return (
    <section class="struck-list" aria-labelledby="struck-title">
      <div class="heading">
        <h2 id="struck-title">Faults</h2>
        <UndoRedo edits={hand.edits} />
      </div>
      {faults.length + lies.length === 0 && <p class="key">None yet.</p>}
      <ul>
        {lies.map((spec) => {
          const text = spec.replace('=', ' is Byzantine: ').replace('@', ', from ')
          return (
            <li key={spec}>
              {text}
              <TakeBack hand={hand} spec={spec} text={text} />
            </li>
          )
        })}
        {faults.map(({ spec, text, atMicros }) => (
          <li key={`${spec} ${atMicros}`} class={atMicros > latest ? 'later' : ''}>
            <time>{clockText(atMicros, 3)}</time>
            <button type="button" class="what" onClick={() => player.goTo(atMicros)}>
              {text}
            </button>
            <TakeBack hand={hand} spec={spec} text={text} />
          </li>
        ))}
      </ul>
    </section>
  )
}

function TakeBack({
  hand,
  spec,
  text,
}: {
  readonly hand: Hand
  readonly spec: string
  readonly text: string
}) {
  if (!hand.settingOf(spec)) return null
  return (
    <button
      type="button"
      class="take-back"
      aria-label={`Remove: ${text}`}
      onClick={() => hand.takeBack(spec)}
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
