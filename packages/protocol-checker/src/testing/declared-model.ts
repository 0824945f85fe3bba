// What a declaration means, written from the manual. It must not import the code from which the engines derive their
// runs, or a mistake in that code would go unnoticed.
import type { ChannelFaults, Protocol } from '@quorate/protocol-api'
import type { Declaration, DeclaredRole, FaultLimit } from './random-declaration.ts'

/** The nodes of one role, in a run of a given size. A protocol without roles has a single group. */
export interface Group extends Pick<DeclaredRole, 'name' | 'crashes' | 'commands'> {
  readonly members: readonly number[]
  readonly maxFaulty: number
  /** How many of the nodes may be faulty while the protocol keeps its promises. `brokenByFaulty` can lower it. */
  readonly tolerated: number
}

export function limitFor(limit: FaultLimit, count: number): number {
  return limit === 'minority' ? Math.floor((count - 1) / 2) : limit
}

/** The sizes that a check must try. */
export function requiredSizes({ nodes, userNodes }: Declaration): readonly number[] {
  if (userNodes !== undefined) return [userNodes]
  if (!('roles' in nodes)) return nodes.defaultNodes === undefined ? [] : [nodes.defaultNodes]
  return [...countsBySize(nodes.roles).keys()]
}

/** The sizes that a check may try. Without roles, a few sizes stand for all the larger ones. */
export function possibleSizes(declaration: Declaration): readonly number[] {
  const { nodes, userNodes } = declaration
  if (userNodes !== undefined || 'roles' in nodes) return requiredSizes(declaration)
  return [2, 3, 4, 5, 6].filter((size) => groupsOf(declaration, size))
}

/** Returns undefined if the declaration does not allow this size. */
export function groupsOf(
  { nodes, loweredMaxFaulty }: Declaration,
  size: number,
): readonly Group[] | undefined {
  const range = (first: number, length: number) => Array.from({ length }, (_, i) => first + i)
  if (!('roles' in nodes)) {
    if (size < (nodes.minNodes ?? nodes.defaultNodes ?? 3)) return undefined
    const { crashes } = nodes
    const maxFaulty = limitFor(nodes.maxFaulty, size)
    const tolerated = Math.min(maxFaulty, loweredMaxFaulty ?? maxFaulty)
    return [{ name: 'node', crashes, commands: [], members: range(0, size), maxFaulty, tolerated }]
  }
  const counts = countsBySize(nodes.roles).get(size)
  return counts?.map((count, i) => {
    const role = nodes.roles[i] as DeclaredRole
    const members = range(sum(counts.slice(0, i)), count)
    const maxFaulty = limitFor(role.maxFaulty, count)
    return { ...role, members, maxFaulty, tolerated: maxFaulty }
  })
}

export function allowedChannelFaults({ channels }: Declaration): ChannelFaults {
  if (typeof channels !== 'string') return channels
  const isLossy = channels === 'lossy'
  return { lose: isLossy, duplicate: isLossy, reorder: channels !== 'fifo' }
}

export function allowedClockErrors({ clocks, synchrony }: Declaration): Protocol['clocks'] {
  if (clocks) return clocks
  return synchrony === 'synchronous'
    ? { largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: 0 }
    : { largestJumpMicros: 60_000_000, largestDriftPpm: 100_000 }
}

/** The time for which a simulation must wait before it reports that a goal was missed. */
export function livenessBoundMicros({ recoveryMicros = 0 }: Declaration): number {
  return Math.max(60_000_000, recoveryMicros)
}

export function mayStayDown({ crashes, tolerated }: Group): boolean {
  return crashes !== 'never' && tolerated > 0
}

/** The kinds of crash that an engine must try, as far as the declaration allows them. */
export interface CrashKinds {
  readonly withRestart: boolean
  readonly forGood: boolean
}

export const everyCrash: CrashKinds = { withRestart: true, forGood: true }

/** In lockstep, a node that has crashed has missed rounds, so it stays down unless a role says that it recovers. */
export function crashesOfModelChecker({ synchrony, nodes }: Declaration): CrashKinds {
  return { withRestart: synchrony !== 'synchronous' || 'roles' in nodes, forGood: true }
}

/** The deep search spends the whole tolerance on Byzantine nodes, which may also fall silent for good. */
export function crashesOfDeepSearch(declaration: Declaration): CrashKinds {
  return { ...crashesOfModelChecker(declaration), forGood: declaration.family !== 'byzantine' }
}

export function mayRestart({ crashes }: Group, kinds: CrashKinds): boolean {
  return crashes === 'recover' && kinds.withRestart
}

export function mayCrash(group: Group, kinds: CrashKinds): boolean {
  return (mayStayDown(group) && kinds.forGood) || mayRestart(group, kinds)
}

function countsBySize(roles: readonly DeclaredRole[]): Map<number, number[]> {
  const combinations = roles.reduce<number[][]>(
    (heads, { counts }) => heads.flatMap((head) => counts.map((count) => [...head, count])),
    [[]],
  )
  return new Map(combinations.map((counts) => [sum(counts), counts]))
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0)
}
