// `#simulator-parts` under the `quorate-lab` condition (see package.json). They throw until the parts are loaded.

import { optionalParts } from './optional-parts.lab.ts'

type Parts = ReturnType<typeof optionalParts>

export const lyingNodesOf: Parts['lyingNodesOf'] = (...parts) =>
  optionalParts().lyingNodesOf(...parts)

export const fastPathDriverOf: Parts['fastPathDriverOf'] = (world) =>
  world.options.protocol.fastPath && optionalParts().fastPathDriverOf(world)
