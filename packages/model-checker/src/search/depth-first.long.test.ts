import { catalogue } from '@quorate/protocols/catalogue'
import { expect, test } from 'vitest'
import { explore, worldOptions } from '../index.ts'
import { DepthFirst } from './depth-first.ts'

test('a depth-first search visits all states of every small world in the catalogue', () => {
  for (const protocol of catalogue) {
    for (const world of protocol.worlds ?? []) {
      const options = worldOptions(protocol, world)
      const { complete, uniqueStates } = explore({
        ...options,
        bounds: { ...options.bounds, states: 3_000 },
      })
      if (!complete) continue
      const search = new DepthFirst(options)
      while (search.advance(1_000));
      expect([world.name, search.result().uniqueStates]).toEqual([world.name, uniqueStates])
    }
  }
})
