import { titleOf } from '../page/scenario/sentence.tsx'
import { VerdictMark } from '../ui/verdict-mark.tsx'
import type { Column } from './comparison.ts'
import { resultNotes } from './result-notes.ts'
import { type FinishedRun, resultRows } from './result-rows.ts'

/** The final results of each run. */
export function Results({ columns }: { readonly columns: readonly Column[] }) {
  const runs = columns.map(finishedRunOf)
  const reports = runs.map((run) => run?.outcome.report)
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
              <td key={index} title={report?.because}>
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
      {resultNotes(runs.filter((run) => run !== undefined)).map((note) => (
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
