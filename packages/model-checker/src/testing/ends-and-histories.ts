import type { AnyNode } from '@quorate/protocol-api'
import type { Exploration } from '../search/exploration.ts'
import { stateTexts } from './state-text.ts'

export interface EndsAndHistories {
  /** The terminal states, as text. */
  readonly ends: readonly string[]
  readonly histories: readonly string[]
}

/** Returns the results that a reduction must preserve from a complete exploration, as sorted text. */
export function endsAndHistories<N extends AnyNode>(exploration: Exploration<N>): EndsAndHistories {
  const { uniqueStates } = exploration.result()
  const { setup, space } = exploration.graph()
  const textOf = stateTexts(setup, space)
  const ends: string[] = []
  const histories = new Set<string>()
  for (let state = 0; state < uniqueStates; state += 1) {
    let goesOn = false
    const note = () => {
      goesOn = true
    }
    space.expand(state, { reached: note, threw: note })
    if (!goesOn) ends.push(textOf(state))
    histories.add(JSON.stringify(setup.histories?.at(space.history(state)) ?? null))
  }
  return { ends: ends.sort(), histories: [...histories].sort() }
}
