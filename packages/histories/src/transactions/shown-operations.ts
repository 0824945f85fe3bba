import type { ReportedTransaction } from '../isolation/index.ts'
import { microOperationText } from '../isolation/wording.ts'

export interface ShownOperation {
  /** The index of the micro-operation, or -1 for an ellipsis. */
  readonly index: number
  readonly text: string
  readonly isInvolved: boolean
}

/** The characters that separate two micro-operations, or that pad one in a picture. */
const spacing = 2

/**
 * The micro-operations of a transaction that show an anomaly, and as many others as fit into a width. An
 * ellipsis stands for each run of the rest.
 */
export function shownOperations(
  { operations, involved }: ReportedTransaction,
  maxCharacters: number,
): ShownOperation[] {
  const texts = operations.map(microOperationText)
  const isInvolved = new Set(involved)
  let free = maxCharacters
  for (const index of involved) free -= (texts[index] as string).length + spacing
  const shown: ShownOperation[] = []
  for (const [index, text] of texts.entries()) {
    if (isInvolved.has(index)) shown.push({ index, text, isInvolved: true })
    else if (text.length + spacing <= free) {
      free -= text.length + spacing
      shown.push({ index, text, isInvolved: false })
    } else if (shown.at(-1)?.index !== -1) shown.push({ index: -1, text: '…', isInvolved: false })
  }
  return shown
}
