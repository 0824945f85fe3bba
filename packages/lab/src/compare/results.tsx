import { titleOf } from '../page/scenario/sentence.tsx'
import { VerdictMark } from '../ui/verdict-mark.tsx'
import type { Column } from './comparison.ts'
import { advisedSeconds, resultNotes, verdictNotes } from './result-notes.ts'
import { type FinishedRun, resultRows } from './result-rows.ts'

/** The final results of each run. */
export function Results({ columns }: { readonly columns: readonly Column[] }) {
  const runs = columns.map(finishedRunOf)
  const reports = runs.map((run) => run?.outcome.report)
  return (
    <table class="results">
      <thead>
        <tr>
          <th scope="col">At the end</th>
          {columns.map(({ protocol, run }) => (
            <th key={run} scope="col">
              {titleOf(protocol)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        <tr>
          <th scope="row">verdict</th>
          {reports.map((report, index) => (
            <td key={index}>
              {report && <VerdictMark status={report.verdict} />} {report?.verdict}
              {!report && !columns[index]?.run.refusal.value && <small>simulating…</small>}
            </td>
          ))}
        </tr>
        {resultRows(runs).map(({ title, cells }) => (
          <tr key={title}>
            <th scope="row">{title}</th>
            {cells.map((cell, index) => (
              <td key={index}>{cell}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

/**
 * Notes on the results. They appear only when a run has ended, so they are placed below the table and the plot, where
 * they move nothing.
 * @param onRunFor called when the user asks for runs of this duration
 */
export function ResultNotes({
  columns,
  onRunFor,
}: {
  readonly columns: readonly Column[]
  readonly onRunFor: (seconds: number) => void
}) {
  const finished = columns.map(finishedRunOf).filter((run) => run !== undefined)
  const seconds = advisedSeconds(finished)
  return (
    <div class="result-notes">
      {[...new Set(verdictNotes(finished))].map((note) => (
        <p key={note}>{note}</p>
      ))}
      {seconds !== undefined && (
        <p>
          <button type="button" class="link" onClick={() => onRunFor(seconds)}>
            Run for {seconds} s to get a verdict
          </button>
        </p>
      )}
      {resultNotes(finished).map((note) => (
        <p key={note}>{note}</p>
      ))}
    </div>
  )
}

function finishedRunOf({ protocol, run }: Column): FinishedRun | undefined {
  const outcome = run.outcome.value
  return (
    outcome && { title: titleOf(protocol), protocol: run.player.recording.value.protocol, outcome }
  )
}
