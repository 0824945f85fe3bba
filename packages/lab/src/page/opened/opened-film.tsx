import type { Recording } from '@quorate/core/recording'
import { Run } from '../run.ts'
import { RunViews } from '../run-views.tsx'
import { Top } from '../top.tsx'
import { useOwned } from '../use-owned.ts'

/** A counterexample or a history, in the views of a run. */
export default function OpenedFilm({
  name,
  film,
}: {
  readonly name: string
  readonly film: Recording
}) {
  const run = useOwned(() => {
    const shown = new Run()
    shown.show(film)
    return shown
  })
  const { title, bug } = film.protocol
  return (
    <>
      <Top screen="Lab">
        <p class="sentence">
          <b>{name}</b>:{' '}
          {film.family.history
            ? 'a recorded history'
            : `a counterexample for ${title}${bug === undefined ? '' : ` with the planted bug ${bug}`}`}
        </p>
      </Top>
      <RunViews run={run} />
    </>
  )
}
