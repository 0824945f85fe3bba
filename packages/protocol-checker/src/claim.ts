import type { CheckWorld, NodeId } from '@quorate/protocol-api'
import type { WorldBound, WorldCommand } from '@quorate/protocol-api/contract/check-world'

/**
 * What the model checker has proved in one world that it explored in full. Of the runs that the protocol's system model
 * allows, the claim covers those with these nodes and requests that stay within the `bounds` and meet the `conditions`.
 * It says nothing about any other run, not even about a run that combines what two claims allow.
 */
export interface Claim {
  /** The name of the world. */
  readonly world: string
  /** The safety properties that the world exercised. No run violates them. */
  readonly safety: readonly string[]
  /** The liveness properties that stay reachable from every state. That does not exclude livelock or starvation. */
  readonly liveness: readonly string[]
  readonly nodes: number
  /** The value of each of the protocol's parameters. */
  readonly parameters: { readonly [name: string]: number }
  /** Each is sent at most once, at any moment. */
  readonly requests: readonly ClaimedRequest[]
  /** Clients that choose among the protocol's own commands. */
  readonly clients: readonly ClaimedClient[]
  readonly bounds: ClaimedBounds
  readonly conditions: ClaimConditions
  /**
   * For a decision: the number of different values that the world's runs decide. For a log: the number of different
   * requests that they commit. If it is less than 2, the requests never compete, so no run could have disagreed.
   */
  readonly decidedValues?: number
  /** The number of distinct states in the world. */
  readonly states: number
}

export interface ClaimedRequest extends Omit<WorldCommand, 'node'> {
  /** The nodes that may receive the request. One of them does, unless `toAll` is set. */
  readonly nodes: readonly NodeId[]
  /** Set if every one of `nodes` receives the request. */
  readonly toAll?: true
}

interface ClaimedClient {
  /** The maximum number of its requests, including retries. */
  readonly requests: number
  /** The nodes that may receive each request. */
  readonly nodes: readonly NodeId[]
}

/** The maximum number of events of each kind in a run. `any` means that there is no limit. */
export interface ClaimedBounds {
  /** In total, or for each of the protocol's timers. */
  readonly timeouts: WorldBound | { readonly [timer: string]: WorldBound }
  readonly crashes: WorldBound
  readonly restarts: WorldBound
  readonly losses: WorldBound
  readonly duplications: WorldBound
  readonly blocks: number
}

/**
 * What else narrows a claim. A member of `CheckWorld` has the same meaning here, and is absent if it has its default.
 */
export interface ClaimConditions
  extends Pick<
    CheckWorld,
    | 'opening'
    | 'atMost'
    | 'only'
    | 'twins'
    | 'attackers'
    | 'timing'
    | 'clock'
    | 'driftPpm'
    | 'jumpMicros'
    | 'jumpAfterMicros'
    | 'finality'
    | 'mining'
    | 'messagesSurviveSender'
    | 'stakes'
    | 'winners'
    | 'startChoices'
  > {
  /** The protocol's timers that never fire. */
  readonly idleTimers?: readonly string[]
  /**
   * The values that `host.random()` returned. Absent if no node called it. A call during the first start or the opening
   * gets only one value, and so do the calls of a step after the third, unless the world lists its `draws`.
   */
  readonly draws?: readonly number[]
  /** Set if the clients try only this many of the commands of each kind that the protocol can draw. */
  readonly commandsPerKind?: number
  /** Set if the protocol writes records, and each is durable at once, so no crash comes between a write and its sync. */
  readonly instantDisk?: true
  /** Set if the protocol's roles or `brokenByFaulty` rule out some crashes within the bounds. */
  readonly onlyToleratedCrashes?: true
  /** `progress` was not demanded while all nodes of one of these sets were down or Byzantine, as with a fixed leader. */
  readonly neededNodes?: readonly (readonly NodeId[])[]
}
