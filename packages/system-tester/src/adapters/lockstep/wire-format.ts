// What the harness and an adapter send each other, one item per line. Most steps carry one short message each way,
// and wrapping it in JSON would cost more than the program's own work.

import type { StepInput } from '../../index.ts'
import type { StepReport } from './step-report.ts'

/** Stands for a line break in a report. */
const recordSeparator = '\x1e'

/** Sent in place of a step to a host that is about to be killed. */
export const coverageRequest = 'coverage'

/** The two clocks, and the line of input if there is one, separated by spaces. */
export function encodeStep({ monotonicMicros, wallMicros, line }: StepInput): string {
  return `${monotonicMicros} ${wallMicros}${line === undefined ? '' : ` ${line}`}\n`
}

/** Only the JavaScript adapter reads the other members of a step. Few steps have them, and those are JSON. */
export function encodeWholeStep(input: StepInput): string {
  const { turnContinues, syncMicros } = input
  if (!turnContinues && !syncMicros) return encodeStep(input)
  // JSON has no infinity.
  return `${JSON.stringify({ ...input, syncMicros: String(syncMicros ?? 0) })}\n`
}

export function decodeStep(text: string): StepInput {
  if (text[0] === '{') {
    const input = JSON.parse(text) as StepInput
    return { ...input, syncMicros: Number(input.syncMicros) }
  }
  const first = text.indexOf(' ')
  const second = text.indexOf(' ', first + 1)
  return {
    monotonicMicros: Number(text.slice(0, first)),
    wallMicros: Number(text.slice(first + 1, second < 0 ? undefined : second)),
    line: second < 0 ? undefined : text.slice(second + 1),
  }
}

/** Any report may be JSON. One that ends a step with only output may be its wake time, if any, a space and the output. */
export function encodeReport(report: StepReport): string {
  const { endsStep, wakeMicros, stdout = '', fileOperations, hasPendingWork, fileCalls } = report
  return endsStep &&
    !fileOperations &&
    !hasPendingWork &&
    !fileCalls &&
    !stdout.includes(recordSeparator)
    ? `${wakeMicros ?? ''} ${stdout.replaceAll('\n', recordSeparator)}\n`
    : `${JSON.stringify(report)}\n`
}

export function decodeReport(text: string): StepReport {
  if (text[0] === '{') return JSON.parse(text) as StepReport
  const space = text.indexOf(' ')
  return {
    endsStep: true,
    wakeMicros: space === 0 ? undefined : Number(text.slice(0, space)),
    stdout: text.slice(space + 1).replaceAll(recordSeparator, '\n'),
  }
}

/** Returns a function that takes a stream's text in pieces, and passes on each line. */
export function lineReader(receive: (line: string) => void): (text: string) => void {
  let unfinished = ''
  return (text) => {
    let start = 0
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
      const line = unfinished + text.slice(start, end)
      unfinished = ''
      start = end + 1
      receive(line)
    }
    unfinished += text.slice(start)
  }
}
