import { paceProperty } from '@quorate/user-chains/pace/pace-limit'

/** The ways in which an attack can break a chain, each with the property that `quorate run` then reports. */
export const propertyOfFailure = {
  split: 'convergence',
  stopped: 'chain growth',
  slow: paceProperty,
  fast: paceProperty,
  'failed rule': 'assertion',
} as const

export type Failure = keyof typeof propertyOfFailure

/** An attack has broken the chain, so there is no revenue to measure. */
export class BrokenChain extends Error {
  readonly failure: Failure
  /** The height of the chain by then. */
  readonly height: number

  constructor(failure: Failure, height: number, message: string, options?: ErrorOptions) {
    super(message, options)
    this.failure = failure
    this.height = height
  }
}
