import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { ActorStates } from '../world/actor-states.ts'
import { layoutOf } from '../world/state-layout.ts'
import type { InitialState } from './initial-state.ts'
import { Recipients } from './recipients.ts'

/** The vector of the initial state. */
export function vectorOf<N extends AnyNode>(
  setup: SearchSetup<N>,
  state: InitialState,
): Int32Array {
  const { actors, inboxes, commands, histories } = setup
  const { commandWord, historyWord, length } = layoutOf(setup)
  const recipients = new Recipients(setup)
  const vector = new Int32Array(length)
  for (const [slot, states] of actors.entries()) {
    const inbox = inboxes.intern(state.inFlight.filter((one) => recipients.of(one) === slot))
    vector[slot] = states.intern(state.locals[slot] as number, inbox)
  }
  if (commands.length > 0) vector[commandWord] = state.put
  if (histories) vector[historyWord] = state.history
  return vector
}

/** The ids of the envelopes in flight in the state with this vector, sorted by link. */
export function inFlightIn<N extends AnyNode>(
  { actors, world }: SearchSetup<N>,
  vector: Int32Array,
): number[] {
  const envelopes: number[] = []
  for (let slot = 0; slot < actors.length; slot += 1) {
    const inbox = (actors[slot] as ActorStates).envelopesOf(vector[slot] as number)
    for (let i = 0; i < inbox.length; i += 1) envelopes.push(inbox[i] as number)
  }
  return world.links.sort(envelopes)
}
