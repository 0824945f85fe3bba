import { wordsOf } from './column-names.ts'
import type { Note } from './table.ts'

const oneWay = /(?<!\bnot )\bone[ -]?way\b|one_way/i
/** A unit other than milliseconds. "Every 10 seconds" and "region(s)" name none. */
const otherUnit =
  /(?<!(?:\d|\bevery|\bper|\bfew)[ -]?)(?:\b(?:(?:micro|nano)(?:second|sec)s?|seconds|secs?)\b|[µμ]s\b)|(?:(?<![a-z])|(?<=rtt|latency|time|ping|delay))[([] ?[uµμn]?s ?[)\]]/i
const abbreviatedUnit = /(?:\b(?:[Ii]n|[Uu]nits?:?) |(?:rtt|latency)_)[un]?s(?:ecs?)?(?:$|[.,;)])/
const otherUnitWord = /\b(?:[un]?s|[un]?secs?|seconds?|micro\w*|nano\w*|minutes?)\b|μs/

/**
 * Rejects the text around a table if it says that the numbers are not round trips in milliseconds.
 * @param needsUnit whether some number has no unit, in its cell or in the name of its column
 */
export function checkNotes(notes: readonly Note[], needsUnit: boolean): void {
  for (const note of notes) {
    if (oneWay.test(note.text)) throw oneWayError(note)
    // In a title, (US) is a country.
    const hasOtherUnit =
      otherUnit.test(note.text.replaceAll('US', '')) || abbreviatedUnit.test(note.text)
    if (needsUnit && hasOtherUnit) throw unitError(note)
  }
}

/** Like `checkNotes`, for the name of a column, such as `rtt_us`. */
export function checkColumnName(name: Note, needsUnit: boolean): void {
  const words = wordsOf(name.text)
  if (/\b(?:one ?way|1 ?way|owd|half)\b/.test(words) || /\/ ?2/.test(name.text))
    throw oneWayError(name)
  if (needsUnit && !saysMilliseconds(name.text) && otherUnitWord.test(words)) throw unitError(name)
}

/** Whether the name of a column gives its unit as milliseconds. */
export function saysMilliseconds(name: string): boolean {
  return /\b(?:ms|msecs?|milli\w*)\b/.test(wordsOf(name))
}

function oneWayError({ line, text }: Note): RangeError {
  return new RangeError(
    `line ${line} says '${text}', but a table holds round trips: double the numbers, or write a network file with oneWayLatencyMs`,
  )
}

function unitError({ line, text }: Note): RangeError {
  return new RangeError(
    `line ${line} says '${text}', but a number without a unit is read as milliseconds: convert the numbers, or write the unit in each cell`,
  )
}
