import { useComputed } from '@preact/signals'
import { captionOf } from './caption.ts'
import { placeAt } from './film-at.ts'
import type { Player } from './player.ts'
import { violationsOf } from './violations.ts'

/** The caption at the cursor. */
export function Moment({ player }: { readonly player: Player }) {
  const place = useComputed(() => placeAt(player.film.value.told, player.shownMicros.value))
  const violations = violationsOf(player.verdicts.value)
  const past = useComputed(
    () =>
      violationsOf(player.verdicts.value).filter(
        ({ atMicros }) => atMicros <= player.cursorMicros.value,
      ).length,
  )
  const { told, protocol } = player.film.value
  const { title, reason } = captionOf(told[place.value], protocol, violations, past.value)
  return (
    <p class="moment">
      <b>{title}</b> {reason}
    </p>
  )
}
