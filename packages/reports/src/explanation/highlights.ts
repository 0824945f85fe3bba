import type { DescribedStep } from '../diagram/described-steps.ts'
import type { MessageDiagram } from '../diagram/message-diagram.ts'

/** What is known about the steps that show a violation. */
interface Known {
  /** Whether the property is violated in the diagram's last step, and not by the run as a whole. */
  readonly isLastStepWrong: boolean
  /** Whether the explanation lists operations, events or states, whose steps are the diagram's witnesses. */
  readonly hasEvidence: boolean
}

/** Highlights the step that violates the property, and the steps that the evidence comes from. */
export function withHighlights(
  steps: readonly DescribedStep[],
  { moments }: MessageDiagram,
  { isLastStepWrong, hasEvidence }: Known,
): DescribedStep[] {
  const witnesses = new Set(moments.filter(({ witness }) => witness).map(({ number }) => number))
  return steps.map((step) => {
    const numbers = [step.number, ...(step.merged ?? [])]
    if (isLastStepWrong && numbers.includes(moments.at(-1)?.number ?? -1))
      return { ...step, highlight: 'violatingStep' }
    const isEvidence = hasEvidence && numbers.some((number) => witnesses.has(number))
    return isEvidence ? { ...step, highlight: 'evidenceStep' } : step
  })
}
