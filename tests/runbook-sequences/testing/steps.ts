/** How the cluster is run. */
export interface Setup {
  readonly subject: 'store' | 'replicas'
  readonly protocol: 'raft' | 'multi-paxos'
  /** The number of initial members. */
  readonly size: number
  readonly hasKeys?: boolean
  /** With frequent snapshots, members learn of changes from a snapshot rather than from the log. */
  readonly hasFrequentSnapshots?: boolean
}

/**
 * How a member's flags name the members. `list` is only `--id` and `--nodes`, as in `deploy/`. Replicas have no
 * `--listen`, so for them `listen and join` is `join: true` with their own address first.
 */
export type Style = 'list' | 'list and join' | 'listen and join'

/** The order of the addresses in the members' lists. */
export type Order = 'same' | 'shuffled' | 'shuffled for each'

export type Pace = 'in turn' | 'at once'

/** A `vacated` address is one that a member has left, if there is such an address. */
export type Place = 'new' | 'vacated'

/** A step of a runbook. A `member` is a position in the current list of members, to which new members are appended. */
export type RunbookStep =
  | { readonly kind: 'grow'; readonly at: Place; readonly style: Exclude<Style, 'list'> }
  | { readonly kind: 'shrink'; readonly member: number }
  | { readonly kind: 'replace'; readonly member: number; readonly at: Place | 'same' }
  | {
      readonly kind: 'move one'
      readonly member: number
      readonly at: Place
      /** Whether the others learn the address from a member update, from their flags, or from both. */
      readonly by: 'update' | 'flags' | 'both'
      readonly style: Style
    }
  | {
      readonly kind: 'move all'
      /** With `rotated`, each member gets the address of the next one, if the manual allows that. */
      readonly to: 'new' | 'rotated'
      readonly style: Style
      readonly order: Order
    }
  | { readonly kind: 'roll out'; readonly style: Style; readonly order: Order; readonly pace: Pace }
  | { readonly kind: 'restart with old flags'; readonly pace: Pace }
  | {
      readonly kind: 'restore'
      readonly member: number
      readonly style: Exclude<Style, 'listen and join'>
    }
  | {
      readonly kind: 'recover'
      /** The survivor on whose machine the new cluster starts. */
      readonly member: number
      readonly others: 'old flags and join' | 'listen and join'
      readonly pace: Pace
    }
  | { readonly kind: 'copy'; readonly member: number; readonly style: Style }

/** What the other members do during an accident. Those that neither list names keep running. */
interface Circumstances {
  /** These members miss the last writes before the accident, and run again while it lasts. */
  readonly lagging: readonly number[]
  /** These members have all writes, are down while the accident lasts, and return afterwards. */
  readonly down: readonly number[]
  /** Whether the members that start during the accident get their current flags, or the first ones on their hosts. */
  readonly flags: 'current' | 'oldest'
}

export interface EmptyStep extends Circumstances {
  readonly kind: 'empty'
  readonly members: readonly number[]
}

export interface OldCopyStep extends Circumstances {
  readonly kind: 'old copy'
  /** A copy that a move left behind starts on the old host. The member then keeps running, unless it is `down`. */
  readonly member: number
  /** One of the copies from the member's earlier stops. If there is none, the member stops for a new copy. */
  readonly copy: 'oldest' | 'latest' | 'new'
  /** The lagging members that have been down since before a `new` copy was taken, and so cannot date it. */
  readonly unaware: readonly number[]
  readonly remedy: 'put back' | 'replace' | 'recover'
}

export type AccidentStep = EmptyStep | OldCopyStep

export type Step = RunbookStep | AccidentStep

export interface Sequence {
  /** Also decides the details that the steps leave open, such as the signal that stops a member. */
  readonly seed: number
  readonly setup: Setup
  readonly steps: readonly Step[]
}

/** Only Raft without `--keys` can add, remove or update a member. */
export function canChangeMembers({ protocol, hasKeys }: Setup): boolean {
  return protocol === 'raft' && !hasKeys
}

export function majorityOf(size: number): number {
  return Math.floor(size / 2) + 1
}

export function describeSetup({ subject, protocol, size, ...options }: Setup): string {
  const enabled = Object.entries(options).flatMap(([name, isOn]) => (isOn ? [name] : []))
  return [subject, protocol, `size ${size}`, ...enabled].join(', ')
}

export function describeStep({ kind, ...choices }: Step): string {
  const texts = Object.entries(choices).map(
    ([name, value]) => `${name}: ${Array.isArray(value) ? `[${value.join(' ')}]` : value}`,
  )
  return `${kind} (${texts.join(', ')})`
}
