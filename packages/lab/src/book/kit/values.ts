import { decode, encode, text } from '@quorate/protocol-api'

/** The two values that the book's nodes disagree about. Each is also a `Tone`. */
export type Value = 'A' | 'B'

export const values: readonly Value[] = ['A', 'B']

/** What a picture calls the values. The landing page calls them Ann and Ben. */
export type ValueNames = { readonly [value in Value]: string }

export const letters: ValueNames = { A: 'A', B: 'B' }

export function bytesOf(value: Value): Uint8Array {
  return encode(text, value)
}

export function valueIn(bytes: Uint8Array): Value {
  return decode(text, bytes) as Value
}
