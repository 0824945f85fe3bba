import type { View } from '@quorate/protocol-api/contract/schema/type'
import type { FieldChange } from './message-diagram.ts'
import {
  elementsWords,
  isFields,
  isSignature,
  keyWords,
  type ViewFields,
  valueWords,
} from './value-words.ts'

type Change = Omit<FieldChange, 'durable'>

const maxValueLength = 110

/** The smallest parts of a value that differ, each named by its path from `field`. */
export function viewChanges(field: string, before: View, after: View): Change[] {
  if (isSameView(before, after)) return []
  if (Array.isArray(before) && Array.isArray(after)) return listChanges(field, before, after)
  if (isFields(before) && isFields(after) && before.kind === after.kind)
    return fieldChanges(field, before, after)
  return replacement(field, before, after)
}

/** Nothing, if the values differ only in what their words omit, such as signatures. */
function replacement(field: string, before: View, after: View): Change[] {
  const change = { field, before: words(before), after: words(after) }
  const isAbridged = change.after.includes('…')
  return change.before === change.after && !isAbridged ? [] : [change]
}

export function isSameView(left: View | undefined, right: View | undefined): boolean {
  if (left === right) return true
  if (Array.isArray(left) && Array.isArray(right))
    return left.length === right.length && left.every((one, i) => isSameView(one, right[i]))
  if (!isFields(left) || !isFields(right)) return false
  const names = Object.keys(left)
  const isSameField = (name: string) => isSameView(left[name], right[name])
  return names.length === Object.keys(right).length && names.every(isSameField)
}

function words(view: View): string {
  return valueWords(view, maxValueLength)
}

function fieldChanges(field: string, before: ViewFields, after: ViewFields): Change[] {
  const lost = Object.entries(before).filter(([name]) => !Object.hasOwn(after, name))
  const gained = Object.entries(after).filter(([name]) => !Object.hasOwn(before, name))
  const changed = Object.entries(after).flatMap(([name, value]) => {
    if (!Object.hasOwn(before, name) || isSignature(name, value)) return []
    const path = /^\d/.test(name) ? `${field}[${keyWords(name)}]` : `${field}.${keyWords(name)}`
    return viewChanges(path, before[name] as View, value)
  })
  const entriesText = (entries: [string, View][]) => words(Object.fromEntries(entries))
  return [
    ...(lost.length > 0 ? [{ field, before: entriesText(lost) }] : []),
    ...(gained.length > 0 ? [{ field, after: entriesText(gained) }] : []),
    ...changed,
  ]
}

function listChanges(field: string, before: readonly View[], after: readonly View[]): Change[] {
  const shorter = Math.min(before.length, after.length)
  let start = 0
  while (start < shorter && isSameView(before[start], after[start])) start += 1
  let end = 0
  while (start + end < shorter && isSameView(before.at(-1 - end), after.at(-1 - end))) end += 1
  const lost = before.slice(start, before.length - end)
  const gained = after.slice(start, after.length - end)
  const isOnlyNumber = before.length === 1 && typeof before[0] === 'number'
  if (lost.length === 1 && gained.length === 1 && !isOnlyNumber)
    return viewChanges(`${field}[${start}]`, lost[0] as View, gained[0] as View)
  // An entry that is inserted before others moves them, which `gains` would hide. Sets of numbers have no order.
  const isInserted = end > 0 && gained.some((one) => typeof one === 'object')
  if ((lost.length > 0 && gained.length > 0) || isInserted)
    return replacement(field, [...before], [...after])
  if (lost.length > 0) return [{ field, before: elementsWords(lost, maxValueLength) }]
  return [{ field, after: elementsWords(gained, maxValueLength) }]
}
