import { type InspectOptions, inspect } from 'node:util'

// Listing the keys of an array makes a string of each index. `inspect` is the only public way to find the other keys
// without a pass over the elements.

const withoutElements: InspectOptions = {
  maxArrayLength: 0,
  depth: 0,
  customInspect: false,
  colors: false,
  // A program may have changed the defaults.
  breakLength: Number.POSITIVE_INFINITY,
  compact: 3,
  getters: false,
  numericSeparator: false,
  sorted: false,
}
const withHidden = { ...withoutElements, showHidden: true }

/** Up to these lengths, listing the keys is faster than `inspect`. */
const maxListedElements = 32
const maxListedTypedElements = 256

/** True if an array has no enumerable named property. False proves nothing, since it depends on `inspect`'s format. */
export function showsOnlyElements(array: readonly unknown[]): boolean {
  return (
    inspect(array, { ...withoutElements, showHidden: false }) ===
    `[ ... ${array.length} more items ]`
  )
}

/** Whether an array without holes has a property besides its elements and its length, enumerable or not. */
export function arrayHasProperties(array: readonly unknown[]): boolean {
  const { length } = array
  const isBare =
    length > maxListedElements &&
    inspect(array, withHidden) === `[ ... ${length} more items, [length]: ${length} ]`
  return !isBare && Reflect.ownKeys(array).length > length + 1
}

/** Without the lengths and the offset, all bare typed arrays of a kind look the same. */
const outlineOf = (array: Uint8Array) => inspect(array, withHidden).replace(/\d+/g, '')
const bareOutlines = new Set<string>()

/** Whether a typed array has a property besides its elements, enumerable or not. */
export function typedArrayHasProperties(array: Uint8Array): boolean {
  if (array.length <= maxListedTypedElements) return Reflect.ownKeys(array).length > array.length
  const outline = outlineOf(array)
  if (!bareOutlines.has(outline)) bareOutlines.add(outlineOf(array.subarray()))
  return !bareOutlines.has(outline)
}
