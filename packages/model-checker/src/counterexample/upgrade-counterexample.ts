import type { AnyNodeClass, CheckWorld, Protocol } from '@quorate/protocol-api'
import { endsLikeNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { variantNamed } from '@quorate/protocols/catalogue'
import { displayName, worldWithCurrentNames } from '@quorate/protocols/define-protocol/display-name'
import { bothEnds, startChoiceLimit } from '../node/draws.ts'
import { searchSetupOf } from '../setup/search-setup.ts'
import { worldOptions } from '../setup/world-options.ts'

interface Stored {
  readonly protocol: string
  readonly world: object
  readonly property: string
}

/** Turns a counterexample of version 1 into one of version 2. It stays as it is until its protocol is loaded. */
export function upgradeCounterexample<T extends Stored>(stored: T): T {
  // Only a protocol's world has a name. The names of the reference models have not changed.
  if (!('name' in stored.world)) return stored
  try {
    const { name, protocol, node } = variantNamed(stored.protocol)
    const named = worldWithCurrentNames(protocol, withNonceInText(worldFrom(stored.world)))
    const chosen = withCurrentChoices(named, protocol, node)
    const world = { ...chosen, name: displayName(protocol, named.name) }
    return { ...stored, protocol: name, world, property: displayName(protocol, stored.property) }
  } catch (error) {
    // The replay reports an unknown protocol, or a world that does not fit it.
    if (error instanceof RangeError) return stored
    throw error
  }
}

/** Up to 0.8, a final ` #N` of a command's `submit` was its nonce. */
function withNonceInText(world: CheckWorld): CheckWorld {
  const isNeeded = world.commands?.some(
    ({ submit, nonce }) => submit !== undefined && nonce === undefined && endsLikeNonce(submit),
  )
  return isNeeded ? { nonceInText: true, ...world } : world
}

/**
 * The first releases stored any 32-bit number as the choice of a start. Unless the world gave its draws, they had only
 * the outcomes of the two ends of the range, which still come first.
 */
function withCurrentChoices(world: CheckWorld, protocol: Protocol, node: AnyNodeClass): CheckWorld {
  if (!world.startChoices || world.draws) return world
  const { nodes } = searchSetupOf(worldOptions(protocol, world, node), true)
  const startChoices = world.startChoices.map((choice, slot) => {
    const starts = choice < startChoiceLimit ? [] : (nodes[slot]?.starts() ?? [])
    const atEnds = starts.filter(({ drawn }) => drawn.every((value) => bothEnds.includes(value)))
    return atEnds.length === 0 ? choice : choice % atEnds.length
  })
  return { ...world, startChoices }
}
