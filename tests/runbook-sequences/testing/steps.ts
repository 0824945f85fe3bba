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
export type Step =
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

export function describeSetup({ subject, protocol, size, ...options }: Setup): string {
  const enabled = Object.entries(options).flatMap(([name, isOn]) => (isOn ? [name] : []))
  return [subject, protocol, `size ${size}`, ...enabled].join(', ')
}

export function describeStep({ kind, ...choices }: Step): string {
  const texts = Object.entries(choices).map(([name, value]) => `${name}: ${value}`)
  return `${kind} (${texts.join(', ')})`
}
