import type { ScriptFunctions } from '../../function-coverage/function-recorder.ts'
import type { StepOutput } from '../../index.ts'
import type { FileOperation, ReportedOperation } from '../../messages/files.ts'

/**
 * What an adapter sends to the harness. A step has any number of reports with only output, and then
 * one that ends it, so that the harness has the log of a step that never ends.
 */
export interface StepReport extends Partial<Omit<StepOutput, 'fileOperations'>> {
  /** With absolute paths, and data in base64. */
  readonly fileOperations?: readonly ReportedOperation<string>[] | undefined
  readonly endsStep?: boolean
  /** Which of the user's functions have run. A host sends this just before it ends. */
  readonly coverage?: readonly ScriptFunctions[] | undefined
}

/** What a node waits for at the end of a step. */
export type Wait = Pick<StepReport, 'wakeMicros' | 'wakesFor' | 'hasPendingWork' | 'waitingSyncs'>

export function isLastOfStep(report: StepReport): boolean {
  return report.endsStep === true || report.failure !== undefined || report.escape !== undefined
}

/** An adapter sends its output once it holds this much, so that the harness notices a flood. */
const maxHeldCharacters = 65_536
const minOperationCharacters = 64

/** Collects a node's output, and sends it in as few reports as it can. */
export class Reporter {
  readonly #send: (report: StepReport) => void
  #stdout = ''
  #operations: ReportedOperation<string>[] = []
  #fileCalls: string[] = []
  #heldCharacters = 0
  /** The lines of standard output in this step. */
  #lines = 0

  constructor(send: (report: StepReport) => void) {
    this.#send = send
  }

  writeStdout(text: string): void {
    this.#stdout += text
    this.#lines += countLines(text)
    this.#hold(text.length)
  }

  noteFileOperation(operation: FileOperation<string>, isAsync = false): void {
    this.#operations.push({ ...operation, linesBefore: this.#lines, ...(isAsync && { isAsync }) })
    this.#hold(operation.kind === 'write' ? operation.data.length : minOperationCharacters)
  }

  noteFileCall(words: string): void {
    this.#fileCalls.push(words)
  }

  /** The log is passed on at once, since the program may be about to spin. */
  writeStderr(stderr: string): void {
    this.#send({ stderr })
  }

  report(report: StepReport): void {
    this.#send({ ...report, fileOperations: this.#takeOperations(), stdout: this.#takeStdout() })
  }

  endStep(wait: Wait): void {
    const fileOperations = this.#takeOperations()
    const fileCalls = this.#fileCalls.length > 0 ? this.#fileCalls.splice(0) : undefined
    this.#send({ endsStep: true, ...wait, fileCalls, fileOperations, stdout: this.#takeStdout() })
    this.#lines = 0
  }

  #takeOperations(): ReportedOperation<string>[] | undefined {
    return this.#operations.length > 0 ? this.#operations.splice(0) : undefined
  }

  #takeStdout(): string {
    const stdout = this.#stdout
    this.#stdout = ''
    this.#heldCharacters = 0
    return stdout
  }

  #hold(characters: number): void {
    this.#heldCharacters += characters
    if (this.#heldCharacters > maxHeldCharacters) this.report({})
  }
}

export function countLines(text: string): number {
  let count = 0
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++
  return count
}
