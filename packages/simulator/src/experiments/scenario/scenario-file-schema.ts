import { comparisonOnlyShapes } from '@quorate/jobs/settings/comparison-only'
import { scenarioSchema } from './scenario.ts'

const { required: _, properties, ...rest } = scenarioSchema

const randomFaults = {
  ...properties.randomFaults,
  type: ['string', 'array'],
  items: { type: 'string' },
}

/** Each setting by its key, and by the spelling with hyphens that the documents use: `clientsIn`, `clients-in`. */
const spellings = Object.entries({ ...properties, randomFaults, ...comparisonOnlyShapes }).flatMap(
  ([field, shape]) => [
    [field, shape],
    [field.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`), shape],
  ],
)

/**
 * The JSON Schema of a scenario file, for editors and validators. `docs/scenario.schema.json` is a copy. A file
 * for `quorate compare` has further settings, and needs no protocol.
 */
export const scenarioFileSchema = { ...rest, properties: Object.fromEntries(spellings) }
