import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'

/** The client that received a response, the node that sent it, and the time. */
export interface Hearing extends Moment {
  readonly client: number
  readonly node: NodeId
}

/** A safety property of the store. */
export abstract class StoreChecker implements Checker {
  abstract readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined
  /** The number of responses or replicas that it has checked. */
  protected checks = 0

  get examined(): Examined {
    return examined(this.checks, 'check')
  }

  protected fail(message: string, sources: readonly Pick<Hearing, 'node' | 'event'>[]): void {
    const nodes = [...new Set(sources.map(({ node }) => node))]
    this.violation ??= {
      property: this.property,
      message,
      nodes,
      events: sources.map(({ event }) => event),
    }
  }
}
