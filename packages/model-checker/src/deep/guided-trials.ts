import { Random } from '@quorate/primitives/random'
import type { CheckWorld } from '@quorate/protocol-api'
import { ClusterSizes, maxSearchedNodes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { refusesSize, withWorldDefaults } from '@quorate/protocol-api/worlds/world-parameters'
import { deepWorld, hasDerivedWorlds, type WorldKind } from './deep-worlds.ts'
import {
  completion,
  type Trial,
  type TrialInputs,
  withClockErrors,
  withRandomStart,
} from './trials.ts'

/** What a known failing run needs. */
export interface FailureOutline {
  /** The violated property, under the model checker's name. Undefined for an exception, which no world can select. */
  readonly property: string | undefined
  readonly isLiveness: boolean
  readonly kind: WorldKind
  readonly parameters: NonNullable<CheckWorld['parameters']>
  readonly clockError: 'jump' | 'drift' | undefined
}

/** The strategies that the trials take in turn. The first keeps the states within a round, and so finds short runs. */
const strategies = [3, 1, 0, 2]

/**
 * Trials in worlds that resemble a known failing run, without end. There are none if the deep search cannot derive
 * such a world.
 * @throws RangeError if the protocol refuses one of the worlds
 */
export function* guidedTrials(
  inputs: TrialInputs,
  outline: FailureOutline,
  steps: number,
): Generator<Trial> {
  const random = new Random(inputs.seed).split('guided')
  const { isLiveness: liveness } = outline
  for (let round = 0; ; round += 1) {
    const worlds = worldsLike(inputs, outline, random)
    if (worlds.length === 0) return
    const strategy = strategies[round % strategies.length] as number
    for (const world of worlds)
      yield withRandomStart(inputs, { world, strategy, steps, seed: random.nextUint32(), liveness })
  }
}

/** The smallest cluster comes first, since its runs are the shortest. */
function worldsLike(inputs: TrialInputs, outline: FailureOutline, random: Random): CheckWorld[] {
  const { protocol, change } = inputs
  const { kind, property, parameters, clockError } = outline
  if (!hasDerivedWorlds(protocol)) return []
  const smallest = new ClusterSizes(protocol, inputs.nodes).searched(0) ?? kind.nodes
  const sizes = [...new Set([Math.min(smallest, kind.nodes), kind.nodes])].filter(
    (nodes) => nodes <= maxSearchedNodes,
  )
  const completed = sizes.length > 0 ? completion(inputs) : undefined
  return sizes.flatMap((nodes) => {
    const derived = completed?.(deepWorld(protocol, { ...kind, nodes }, 1, random, parameters))
    if (!derived) return []
    const changed = change({
      ...derived,
      ...(Object.keys(parameters).length > 0 && { parameters }),
    })
    if (refusesSize(protocol, changed)) return []
    const world = {
      ...withWorldDefaults(protocol, changed),
      ...(property !== undefined && { properties: [property] }),
    }
    const share = {
      world,
      strategy: 0,
      share: 1,
      heals: outline.isLiveness,
      isDerived: true,
    } as const
    const withError = (clockError ? withClockErrors(inputs, share) : [])
      .filter((one) => (clockError === 'jump' ? one.world.jumpMicros : one.world.driftPpm))
      .filter(({ heals }) => heals === outline.isLiveness)
    return withError.length > 0 ? withError.map((one) => one.world) : [world]
  })
}
