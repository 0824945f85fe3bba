// What each engine must try for a declaration, in the words of the observer.
import {
  allowedChannelFaults,
  allowedClockErrors,
  type CrashKinds,
  crashesOfDeepSearch,
  everyCrash,
  type Group,
  groupsOf,
  mayCrash,
  mayRestart,
  mayStayDown,
  requiredSizes,
} from './declared-model.ts'
import type { Declaration } from './random-declaration.ts'

// To a monitor in a search, a lost message looks like a late one. So claims.ts tests the losses of the searches.

export function requiredOfModelChecker(declaration: Declaration): string[] {
  const { lose, duplicate } = allowedChannelFaults(declaration)
  // Outside lockstep, a derived world has either a loss or a duplication.
  const duplicates = duplicate && (!lose || declaration.synchrony === 'synchronous')
  return distinct([...sizes(declaration), duplicates && 'a duplicated message'])
}

export function requiredOfDeepSearch(declaration: Declaration): string[] {
  const inLockstep = declaration.synchrony === 'synchronous'
  // Every world of a Byzantine protocol has as many twins as it tolerates, and monitors do not see what twins do.
  const correctGroups = requiredGroups(declaration).filter(
    ({ members, tolerated }) => declaration.family !== 'byzantine' || tolerated < members.length,
  )
  return distinct([
    ...sizesAndFaults(declaration),
    ...crashesAndCommands(correctGroups, crashesOfDeepSearch(declaration)),
    ...(inLockstep ? [] : clockErrors(declaration)),
  ])
}

export function requiredOfSimulations(declaration: Declaration): string[] {
  const { synchrony, takesDelayBound, messagesSurviveSender, readsClock } = declaration
  const { lose } = allowedChannelFaults(declaration)
  const groups = requiredGroups(declaration)
  const crashes = groups.some((group) => mayCrash(group, everyCrash))
  const isSynchronous = synchrony === 'synchronous'
  const delays = isSynchronous ? ['a delay of 0', 'a delay of Δ'] : ['a delay of more than Δ']
  const hasOutages = lose || !isSynchronous
  return distinct([
    ...sizesAndFaults(declaration),
    ...crashesAndCommands(groups, everyCrash),
    ...clockErrors(declaration),
    readsClock && Boolean(declaration.clocks?.maxOffsetMicros) && 'a large clock offset',
    lose && 'a lost message',
    crashes && !lose && !messagesSurviveSender && 'a message lost with its sender',
    ...(takesDelayBound ? delays : []),
    hasOutages && declaration.longestOutageMicros !== undefined && 'the longest outage',
    ...groups
      .filter(mayStayDown)
      .map(({ name, tolerated }) => `${tolerated} down for good: ${name}`),
  ])
}

function sizes(declaration: Declaration): string[] {
  return requiredSizes(declaration).map((size) => `${size} nodes`)
}

function sizesAndFaults(declaration: Declaration): (string | false)[] {
  const { duplicate, reorder } = allowedChannelFaults(declaration)
  return [
    ...sizes(declaration),
    duplicate && 'a duplicated message',
    reorder && 'a reordered message',
    ...requiredGroups(declaration).map(
      ({ name, tolerated }) =>
        declaration.family === 'byzantine' && tolerated > 0 && `a Byzantine node: ${name}`,
    ),
  ]
}

function crashesAndCommands(groups: readonly Group[], crashes: CrashKinds): (string | false)[] {
  return groups.flatMap((group) => [
    mayCrash(group, crashes) && `a crash: ${group.name}`,
    mayRestart(group, crashes) && `a restart: ${group.name}`,
    ...group.commands.map((kind) => `the command ${kind}: ${group.name}`),
  ])
}

function clockErrors(declaration: Declaration): (string | false)[] {
  if (!declaration.readsClock) return []
  const { largestDriftPpm, largestJumpMicros } = allowedClockErrors(declaration)
  return [
    largestDriftPpm > 0 && 'the fastest clock',
    largestDriftPpm > 0 && 'the slowest clock',
    largestJumpMicros > 0 && 'a clock jump',
  ]
}

function requiredGroups(declaration: Declaration): Group[] {
  const sizes = requiredSizes(declaration)
  // A protocol that declares no size is checked with at least three nodes.
  return (sizes.length > 0 ? sizes : [3]).flatMap((size) => groupsOf(declaration, size) ?? [])
}

function distinct(items: readonly (string | false)[]): string[] {
  return [...new Set(items)].filter((item) => item !== false)
}
