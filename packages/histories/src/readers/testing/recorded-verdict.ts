import { checkLinearizability } from '@quorate/properties/linearizability/linearizability'
import { type ObjectOptions, objectHistory } from '../modelled-history.ts'
import { guessedObject, type ObjectKind } from '../object-functions.ts'
import { guessedFormat, readHistory } from '../read-history.ts'

/** Parses and checks the text of a history, as the command does. */
export function verdict(text: string, kind?: ObjectKind, options?: ObjectOptions): string {
  const recorded = readHistory(text, guessedFormat(text))
  const { history, model } = objectHistory(kind ?? guessedObject(recorded), recorded, options)
  return checkLinearizability(history, model).verdict
}
