import { titleOf } from '../page/scenario/sentence.tsx'
import { VerdictMark } from '../ui/verdict-mark.tsx'
import type { Column } from './comparison.ts'
import { advisedSeconds, resultNotes, verdictNotes } from './result-notes.ts'
import { type FinishedRun, resultRows } from './result-rows.ts'

/**
 * The final results of each run.
 * @param onRunFor called when the user asks for runs of this duration
 */
export function Results({
  columns,
  onRunFor,
}: {
  readonly columns: readonly Column[]
  readonly onRunFor: (seconds: number) => void
}) {
  const runs = columns.map(finishedRunOf)
  const reports = runs.map((run) => run?.outcome.report)
  const finished = runs.filter((run) => run !== undefined)
  const seconds = advisedSeconds(finished)
  return (
    <div class="results">
      <table>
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
