import { checkLinearizability } from '../linearizability.ts'
import { type ObjectOptions, objectHistory } from '../recorded/modelled-history.ts'
import { guessedObject, type ObjectKind } from '../recorded/object-functions.ts'
import { guessedFormat, readHistory } from '../recorded/read-history.ts'

/** The verdict on the text of a history, read as the command reads it. */
export function verdict(text: string, kind?: ObjectKind, options?: ObjectOptions): string {
  const recorded = readHistory(text, guessedFormat(text))
  const { history, model } = objectHistory(kind ?? guessedObject(recorded), recorded, options)
  return checkLinearizability(history, model).verdict
}
