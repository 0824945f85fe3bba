import type { Random } from '@quorate/primitives/random'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import type { Deliveries } from './deliveries.ts'
import type { LyingTwins } from './lying-twins.ts'
import type { Moves } from './moves.ts'
import type { RoundEvents } from './round-events.ts'
import type { Runner } from './runner.ts'

/** What every kind of round is played with. */
export interface RoundParts<N extends AnyNode> {
  readonly runner: Runner<N>
  readonly random: Random
  readonly moves: Moves<N>
  readonly events: RoundEvents<N>
  readonly deliveries: Deliveries<N>
  readonly lying: LyingTwins<N>
  readonly protocol: Protocol<N> | undefined
  readonly maxFaulty: number
  /** The most phases of deliveries after an event, since some protocols never go quiet. */
  readonly maxPhases: number
}
