import type { ShortestViolation } from '@quorate/properties/linearizability'
import { datumText } from './datum.ts'
import type { RecordedOperation } from './recorded-history.ts'

/** Formats an operation: `read → 3`, `cas [1 2] failed`, `put "a" "x" ?`. */
export function operationText(operation: RecordedOperation): string {
  return `${callText(operation)}${answerText(operation)}`
}

/** Formats its invocation: `put "a" "x"`. */
function callText({ f, key, value, version }: RecordedOperation): string {
  const parts = [f]
  if (key !== undefined) parts.push(datumText(key))
  if (value !== null && !isRead(f)) parts.push(datumText(value))
  return parts.join(' ') + (isRead(f) ? '' : versionText(version))
}

function versionText(version: number | undefined): string {
  return version === undefined ? '' : ` at version ${version}`
}

function answerText({ f, outcome, value, result, version }: RecordedOperation): string {
  if (outcome === 'info') return ' ?'
  if (outcome === 'fail') return ' failed'
  if (isRead(f)) return ` → ${datumText(result)}${versionText(version)}`
  return result === null || datumText(result) === datumText(value) ? '' : ` → ${datumText(result)}`
}

/** Whether the function is a read. The value in its invocation is only a placeholder for the result. */
export function isRead(f: string): boolean {
  return /^(?:r|read|get)$/i.test(f)
}

/** Names a partition in a sentence: `the register`, `key "a"`. */
export function partName(part: string): string {
  return part === 'register' || part === 'history' ? `the ${part}` : part
}

/**
 * Explains in one sentence why an operation cannot be linearized.
 * @param held the words that introduce a state
 */
export function unplacedText(
  operation: RecordedOperation,
  violated: ShortestViolation<unknown, unknown> & { readonly part: string },
  held = `${partName(violated.part)} held`,
): string {
  const subject = `process ${operation.process}'s ${callText(operation)} ${outcomeText(operation)}`
  const { possible, statesInOrder } = violated
  if (!violated.isFirst) {
    return `${subject}, which the linearization found for the earlier responses does not allow: in it ${held} ${alternatives(statesInOrder)} while it was in progress`
  }
  if (possible === undefined) {
    return `${subject}, which fits no linearization of the earlier responses; in the one found, ${held} ${alternatives(statesInOrder)} while it was in progress`
  }
  if (possible.states.length === 0) {
    return `${subject}, and no linearization of the earlier operations has a point for it`
  }
  const deadEnds =
    possible.deadEnds.length === 0
      ? ''
      : `; where it was ${alternatives(possible.deadEnds)}, this result was legal, but then an earlier response was not`
  return `${subject}, but in every linearization of the earlier responses, ${held} ${alternatives(possible.states)} while it was in progress${deadEnds}`
}

function outcomeText({ f, outcome, value, result, version }: RecordedOperation): string {
  if (outcome === 'fail') return 'failed'
  const isDone = !isRead(f) && (result === null || datumText(result) === datumText(value))
  return isDone ? 'succeeded' : `returned ${datumText(result)}${versionText(version)}`
}

const maxAlternatives = 6

function alternatives(states: readonly string[]): string {
  const shown = states.slice(0, maxAlternatives)
  if (states.length > shown.length)
    return `${shown.join(', ')} or ${states.length - shown.length} others`
  const last = shown.at(-1) as string
  return shown.length === 1 ? last : `${shown.slice(0, -1).join(', ')} or ${last}`
}
