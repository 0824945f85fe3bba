import type { JsonShape } from '@quorate/primitives/json-shape'
import { letters, normalizeNumber, normalizeParameters } from './normalize-settings.ts'

const regionCounts = {
  type: ['string', 'object'],
  additionalProperties: { type: 'integer', minimum: 0 },
} as const

const regionList = {
  type: ['string', 'array', 'object'],
  items: { type: 'string' },
  additionalProperties: { type: 'number' },
} as const

/** The settings that a scenario file may have for `quorate compare`, and that a single run lacks. */
export const comparisonOnlyShapes: { readonly [field: string]: JsonShape } = {
  place: {
    type: 'integer',
    minimum: 1,
    maximum: 100,
    description: 'for compare: choose the regions of this many nodes',
  },
  candidates: { ...regionList, description: 'for compare: the regions that place may choose' },
  clientsIn: {
    ...regionList,
    description: 'for compare: where the clients are, with optional weights',
  },
  leader: { type: 'string', description: 'for compare: the region of a stable leader' },
  cores: {
    type: 'integer',
    minimum: 1,
    maximum: 64,
    description: 'for compare: the cores of a node',
  },
  zones: {
    type: ['string', 'object'],
    additionalProperties: { type: 'array', items: { type: 'string' } },
    description: 'for compare: the zones of each region',
  },
  witnesses: {
    ...regionCounts,
    description: 'for compare: further nodes that vote, but do not keep the leadership',
  },
  nonVoters: {
    ...regionCounts,
    description: 'for compare: further nodes that get the log, but do not vote',
  },
  readFrom: {
    enum: ['quorum', 'lease', 'nearest'],
    description: 'for compare: how reads are served',
  },
}

/** The setting of `comparisonOnlyShapes` that a key stands for, such as `clientsIn` for `clients-in`. */
export function comparisonOnlyField(key: string): string | undefined {
  return Object.keys(comparisonOnlyShapes).find((field) => letters(field) === letters(key))
}

/**
 * Separates a hand-written file's settings for `compare` from its scenario, and normalizes them.
 * @throws RangeError for a setting that appears twice
 */
export function splitComparisonOnly(settings: object) {
  const ofComparison = new Map<string, unknown>()
  const ofScenario = new Map<string, unknown>()
  for (const [key, value] of Object.entries(settings)) {
    const field = comparisonOnlyField(key)
    if (field === undefined) ofScenario.set(key, value)
    else if (ofComparison.has(field))
      throw new RangeError(`'${key}' appears twice, also as '${field}': give it once`)
    else ofComparison.set(field, normalized(value, comparisonOnlyShapes[field] as JsonShape))
  }
  return {
    ofComparison: Object.fromEntries(ofComparison),
    ofScenario: Object.fromEntries(ofScenario),
  }
}

function normalized(value: unknown, shape: JsonShape): unknown {
  if (shape.type === 'integer') return normalizeNumber(value)
  return shape.enum && typeof value === 'string' ? letters(value) : normalizeParameters(value)
}
