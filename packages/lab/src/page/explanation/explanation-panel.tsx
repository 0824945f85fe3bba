import { useEffect } from 'preact/hooks'
import type { Run } from '../../state/run.ts'
import { ExplanationView } from './explanation-view.tsx'
import './explanation.css'

/** The explanation of a run's violation. A simulated run is explained when this panel first opens. */
export default function ExplanationPanel({ run }: { readonly run: Run }) {
  const outcome = run.outcome.value
  useEffect(() => void run.explain(), [run, outcome])
  const result = run.explained.value
  if (result?.explanation)
    return (
      <>
        <p class="explanation-summary">{result.explanation.summary}</p>
        <ExplanationView player={run.player} explanation={result.explanation} />
      </>
    )
  return (
    <p class="explanation-summary" role="status" aria-busy={!result}>
      {result ? `Cannot explain the violation: ${result.error}` : 'Explaining the violation…'}
    </p>
  )
}
