import type { Recording } from '@quorate/lab-recorder'
import { Run } from '../state/run.ts'
import { useOwned } from '../ui/use-owned.ts'
import { RunViews } from './run-views.tsx'
import { Top } from './top.tsx'

/** A counterexample, a history or a test of a program, in the views of a run. */
export default function OpenedRecording({
  name,
  recording,
}: {
  readonly name: string
  readonly recording: Recording
}) {
  const run = useOwned(() => {
    const shown = new Run()
    shown.show(recording)
    return shown
  })
  return (
    <>
      <Top screen="Lab" run={run}>
        <p class="sentence">
          <b>{name}</b>: {subjectOf(recording)}
        </p>
      </Top>
      <RunViews run={run} />
    </>
  )
}

function subjectOf({ protocol: { title, bug }, family, isOfProgram }: Recording): string {
  if (isOfProgram) return title
  if (family.history) return 'a recorded history'
  return `a counterexample for ${title}${bug === undefined ? '' : ` with the planted bug ${bug}`}`
}
