import type { Step } from '../world/step.ts'

/** The allowed types of a step's fields. */
type Shape = 'number' | 'text' | 'view' | Optional
type Optional = 'draws' | 'copy' | 'request' | 'mark'

const shapes: { readonly [K in Step['kind']]: { readonly [field: string]: Shape } } = {
  deliver: { from: 'number', to: 'number', message: 'view', copy: 'copy', drawn: 'draws' },
  lose: { from: 'number', to: 'number', message: 'view', copy: 'copy', withSender: 'mark' },
  duplicate: { from: 'number', to: 'number', message: 'view', copy: 'copy' },
  timeout: { node: 'number', timer: 'text', copy: 'copy', drawn: 'draws' },
  propose: {
    node: 'number',
    place: 'number',
    command: 'view',
    request: 'request',
    copy: 'copy',
    drawn: 'draws',
  },
  mine: { node: 'number', copy: 'copy', drawn: 'draws' },
  sync: { node: 'number', copy: 'copy', drawn: 'draws' },
  restart: { node: 'number', copy: 'copy', drawn: 'draws' },
  crash: { node: 'number', survivors: 'number' },
  lie: { node: 'number', to: 'number', message: 'view', encoded: 'text', change: 'text' },
}

const descriptions: { readonly [S in Shape]: string } = {
  number: 'a natural number',
  text: 'a text',
  view: 'the contents of the message or command',
  draws: 'a list of numbers',
  request: '{ client, sequence }, or left out',
  copy: "'second', or left out",
  mark: 'true, or left out',
}

/**
 * Validates a step from untrusted input.
 * @param location names the data in error messages
 * @throws RangeError with the location and what was expected
 */
export function stepFrom(data: { readonly [name: string]: unknown }, location: string): Step {
  const { kind } = data
  const kinds = Object.keys(shapes)
  if (typeof kind !== 'string' || !kinds.includes(kind)) {
    throw new RangeError(`${location}.kind must be one of ${kinds.join(', ')}`)
  }
  const shape = shapes[kind as Step['kind']]
  for (const [field, what] of Object.entries(shape)) {
    const absent = !Object.hasOwn(data, field)
    if (absent && isOptional(what)) continue
    if (absent || !isShaped(data[field], what)) {
      throw new RangeError(`${location}.${field} must be ${descriptions[what]}`)
    }
  }
  for (const field of Object.keys(data)) {
    if (field === 'kind' || Object.hasOwn(shape, field)) continue
    const known = ['kind', ...Object.keys(shape)].join(', ')
    throw new RangeError(`${location} has the unknown field '${field}': its fields are ${known}`)
  }
  return data as unknown as Step
}

function isOptional(shape: Shape): shape is Optional {
  return shape === 'draws' || shape === 'copy' || shape === 'request' || shape === 'mark'
}

function isShaped(value: unknown, shape: Shape): boolean {
  switch (shape) {
    case 'number':
      return Number.isSafeInteger(value) && (value as number) >= 0
    case 'text':
      return typeof value === 'string'
    case 'view':
      return value !== undefined
    case 'draws':
      return Array.isArray(value) && value.every((draw) => typeof draw === 'number')
    case 'request':
      return isShaped(Object(value).client, 'number') && isShaped(Object(value).sequence, 'number')
    case 'copy':
      return value === 'second'
    case 'mark':
      return value === true
  }
}
