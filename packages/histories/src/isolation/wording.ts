import { shortened } from '@quorate/primitives/shortened-text'
import type { MicroOperation, Scalar } from './report.ts'

const maxShownElements = 16
const maxScalarLength = 60

/** A key or a value as explanations show it. Strings are quoted unless they are plain words. */
export function scalarText(value: Scalar | null): string {
  if (value === null) return 'nil'
  if (typeof value !== 'string') return String(value)
  const isWord = /^[a-z_][\w./-]*$/i.test(value) && !['nil', 'true', 'false'].includes(value)
  return shortened(isWord ? value : JSON.stringify(value), maxScalarLength)
}

/** A list without the beginning, if it is long: dependencies follow from the end of a list. */
export function listText(elements: readonly (Scalar | null)[]): string {
  const shown = elements.slice(-maxShownElements).map(scalarText).join(' ')
  return elements.length > maxShownElements ? `[… ${shown}]` : `[${shown}]`
}

/** A micro-operation as Jepsen prints it, without the punctuation: `r x [1 2]`. */
export function microOperationText([f, key, value]: MicroOperation): string {
  const isList = typeof value === 'object' && value !== null
  return `${f} ${scalarText(key)} ${isList ? listText(value) : scalarText(value)}`
}
