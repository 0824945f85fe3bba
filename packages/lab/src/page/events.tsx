import { useComputed } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { placeAt } from './film-at.ts'
import type { Player } from './player.ts'
import { clockText } from './time-text.ts'
import { useRoving } from './use-roving.ts'

const before = 60
const after = 40

/** A table of the steps around the cursor: the text equivalent of the space-time diagram. */
export default function Events({ player }: { readonly player: Player }) {
  const { steps } = player.film.value
  const latest = useComputed(() => placeAt(player.film.value.steps, player.shownMicros.value))
  const first = Math.max(0, latest.value - before)
  const shown = steps.slice(first, latest.value + after)
  const isTimed = player.isTimed.value
  const table = useRef<HTMLDivElement>(null)
  useRoving(table, 'button')
  useLayoutEffect(() => {
    table.current?.querySelector('.now')?.scrollIntoView({ block: 'nearest' })
  }, [latest.value])
  return (
    <div class="events" ref={table}>
      <table>
        <thead>
          <tr>
            <th scope="col">{isTimed ? 'time' : 'step'}</th>
            <th scope="col">node</th>
            <th scope="col">what happened</th>
          </tr>
        </thead>
        <tbody>
          {shown.map(({ event, atMicros, node, title, changes }, at) => {
            const place = first + at
            return (
              <tr
                key={event}
                class={place > latest.value ? 'later' : place === latest.value ? 'now' : ''}
                aria-current={place === player.shownStep.value ? 'step' : undefined}
              >
                <td>{isTimed ? clockText(atMicros, 4) : event}</td>
                <td>{node}</td>
                <td>
                  <button type="button" onClick={() => player.choose(place)}>
                    {title}
                  </button>
                  {changes.length > 0 && (
                    <small>
                      {' '}
                      {changes.map(({ field, after: now }) => `${field} ${now}`).join(', ')}
                    </small>
                  )}
                </td>
              </tr>
            )
          })}
        </tbody>
      </table>
    </div>
  )
}
