import { isEventTime } from '../../readers/field-names.ts'
import type { ScannedText } from './scanned-text.ts'

/** The fields of an event that the checker reads, before they are validated. */
export interface EventFields {
  type: unknown
  process: unknown
  value: unknown
  f: unknown
  index: unknown
  time: unknown
  isTimeAdvisory: boolean
}

/** All events get the same shape, which keeps the checker's property lookups fast. */
export function emptyEvent(isTimeAdvisory: boolean): EventFields {
  return {
    type: undefined,
    process: undefined,
    value: undefined,
    f: undefined,
    index: undefined,
    time: undefined,
    isTimeAdvisory,
  }
}

/** Stores a field if the checker reads it. Returns false if the event already has it. */
export function setField(event: EventFields, name: string, value: unknown): boolean {
  // Each field has its own assignment, since one with a computed name is several times slower.
  let old: unknown
  if (name === 'type') [old, event.type] = [event.type, value]
  else if (name === 'process') [old, event.process] = [event.process, value]
  else if (name === 'value') [old, event.value] = [event.value, value]
  else if (name === 'f') [old, event.f] = [event.f, value]
  else if (name === 'index') [old, event.index] = [event.index, value]
  else if (name === 'time') [old, event.time] = [event.time, value]
  else if (isEventTime(name)) Object.assign(event, { [name]: value })
  return old === undefined
}

const fieldNames = ['type', 'process', 'value', 'f', 'index', 'time']
const otherWords = ['invoke', 'ok', 'fail', 'info', 'txn', 'r', 'w', 'append']

/** A hash on which no two of the words collide. */
function slotOf(codes: Uint8Array, start: number, end: number): number {
  const middle = start + ((end - start) >> 1)
  return ((codes[start] as number) + (codes[middle] as number) * 5 + end - start) & 127
}

const codesOf = (word: string) => Uint8Array.from(word, (letter) => letter.charCodeAt(0))

const words = new Array<string>(128).fill('')
for (const word of [...fieldNames, ...otherWords])
  words[slotOf(codesOf(word), 0, word.length)] = word

const wordCodes = words.map(codesOf)

/** Like `slice`, but the words that nearly every event has are not allocated again. */
export function wordAt({ text, codes }: ScannedText, start: number, end: number): string {
  const slot = slotOf(codes, start, end)
  const word = wordCodes[slot] as Uint8Array
  if (word.length !== end - start) return text.slice(start, end)
  for (let i = 0; i < word.length; i++) {
    if (word[i] !== codes[start + i]) return text.slice(start, end)
  }
  return words[slot] as string
}
