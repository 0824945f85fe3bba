import { settingsIn } from '../../scenario-settings.ts'
import type { Edits } from '../../state/edits.ts'
import { isNarrow } from '../../ui/viewport.ts'

/** Lists the settings that chaos drew. */
export default function DrawnNote({ edits }: { readonly edits: Edits }) {
  const { scenario } = edits.player.recording.value
  const given = edits.settings.value
  const has = (name: string) => given.some(([other]) => other === name)
  const drawn = settingsIn(scenario ?? {}).filter(([name, text]) =>
    name === 'param' ? !given.some(([, other]) => other === text) : !has(name),
  )
  if (drawn.length === 0 || has('exact') || !has('chaos')) return null
  const texts = drawn
    .filter(([name]) => name !== 'param')
    .map((setting) => setting.join(' ').trim())
  if (texts.length < drawn.length) texts.push('parameters')
  return (
    <section class="note-row" aria-label="What chaos drew">
      <p>
        Chaos drew{' '}
        {isNarrow.value ? 'settings too' : `more than faults from the seed: ${texts.join(', ')}`}.
      </p>
      <button type="button" class="link" onClick={() => edits.change([...given, ['exact', '']])}>
        Draw only faults
      </button>
    </section>
  )
}
