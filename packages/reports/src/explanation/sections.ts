import { pluralize, timeText } from '@quorate/primitives/quantity'
import type { ExplainedEvent, ExplainedOperation, Explanation } from './explanation.ts'

/** The headings of an explanation's parts, which every drawing of it shares. */
export const headings = {
  operations: 'Operations that contradict it',
  events: 'Events that contradict it',
  states: 'States that contradict it',
  faults: 'Faults',
  drawnStates: 'Drawn at the start',
  steps: 'Causes',
  waits: 'Who waits for what',
  finalStates: 'At the end',
  remarks: 'Remarks',
  command: 'Repeat it',
} as const satisfies Partial<Record<keyof Explanation, string>>

export function noFaultsText({ hasLateMessages, hasUndeliveredMessages }: Explanation): string {
  if (!hasLateMessages) return 'none'
  return `none, but some messages arrive late${hasUndeliveredMessages ? ', or not before the run ends' : ''}`
}

/** `get(key: 'a') → 14`. */
export function operationText({ request, outcome, result }: ExplainedOperation): string {
  if (outcome === 'ok') return `${request} → ${result}`
  const why = result === undefined ? '' : ` (${result})`
  return `${request} → ${outcome === 'failed' ? 'failed' : 'unknown outcome'}${why}`
}

/** `2.982 s to 3.507 s`; empty without times. */
export function intervalText({ callMicros, returnMicros }: ExplainedOperation): string {
  if (callMicros === undefined) return ''
  const from = timeText(callMicros)
  return returnMicros === undefined ? `from ${from}` : `${from} to ${timeText(returnMicros)}`
}

/** When an event happens: its step and its time, as far as it has them. */
export function whenText({ step, timeMicros }: ExplainedEvent): [step: string, time: string] {
  return [step === undefined ? '' : String(step), timeText(timeMicros)]
}

/** Says how many steps are not shown; empty if all are. */
export function foldedText({ steps, omittedSteps }: Explanation): string {
  const count = steps.filter(({ isFolded }) => isFolded).length + omittedSteps
  if (count === 0) return ''
  return `${pluralize(count, 'other step')} ${count === 1 ? 'is' : 'are'} folded`
}
