import { checkShape, type JsonShape } from '@quorate/primitives/json-shape'
import type { Step } from '../world/step.ts'

type Fields = NonNullable<JsonShape['properties']>

const natural = { type: 'integer', minimum: 0 }
const text = { type: 'string' }
const anyView = {}
const copy = { enum: ['second'] }
const drawn = { type: 'array', items: { type: 'number' } }
const request = {
  type: 'object',
  required: ['client', 'sequence'],
  properties: { client: natural, sequence: natural },
}
const envelope = { from: natural, to: natural, message: anyView }

// biome-ignore format: one row for each kind
const fields: { readonly [Kind in Step['kind']]: readonly [required: Fields, optional?: Fields] } = {
  deliver: [envelope, { copy, drawn }],
  lose: [envelope, { copy, withSender: { type: 'boolean' } }],
  duplicate: [envelope, { copy }],
  timeout: [{ node: natural, timer: text }, { copy, drawn }],
  propose: [{ node: natural, place: natural, command: anyView }, { request, encoded: text, copy, drawn }],
  mine: [{ node: natural }, { copy, drawn }],
  sync: [{ node: natural }, { copy, drawn }],
  restart: [{ node: natural }, { copy, drawn }],
  crash: [{ node: natural, survivors: natural }],
  lie: [{ node: natural, to: natural, message: anyView, encoded: text, change: text }],
}

/** Any step. `checkStep` then checks the fields of its kind. */
export const stepShape: JsonShape = {
  type: 'object',
  required: ['kind'],
  properties: { kind: { enum: Object.keys(fields) } },
}

/**
 * Validates a step from untrusted input.
 * @param location names the data in error messages
 * @throws RangeError with the location and what was expected
 */
export function checkStep(step: Step, location: string): void {
  const [required, optional] = fields[step.kind]
  const properties = { kind: text, ...required, ...optional }
  const shape = {
    required: Object.keys(required),
    properties,
    additionalProperties: false,
  } as const
  checkShape({ [location]: step }, { additionalProperties: shape }, 'the counterexample')
}
