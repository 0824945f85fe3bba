// Writes docs/scenario.schema.json, the JSON Schema of a scenario file, from its source.

import { writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { scenarioFileSchema } from '@quorate/simulator/experiments/scenario/scenario-file-schema'

const path = fileURLToPath(new URL('../docs/scenario.schema.json', import.meta.url))
// Puts short lists on one line, as the formatter does.
const json = JSON.stringify(scenarioFileSchema, null, 2).replace(
  /\[\s+("[^"]*"(?:,\s+"[^"]*")*)\s+\]/g,
  (_, items: string) => `[${items.replace(/,\s+/g, ', ')}]`,
)
writeFileSync(path, `${json}\n`)
