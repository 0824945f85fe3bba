import { maxOf } from '@quorate/protocol-api'
import { deploymentOf, endsProcess } from '../harness/role-faults.ts'
import { numberOf } from '../harness/settings.ts'
import { faultNodes, isOutage, type TestFault } from '../harness/test-fault.ts'
import type { TestRun } from '../index.ts'

/** The kinds of fault that a report tells apart, with their words. Most have the same name in `--faults`. */
export const struckFaultWords = {
  kill: 'crashes',
  'power-loss': 'power losses',
  pause: 'pauses',
  partition: 'partitions',
  reset: 'resets',
  shutdown: 'shutdowns',
  clock: 'clock errors',
  'disk-slow': 'slow disks',
  'disk-loss': 'lost disks',
  snapshot: 'snapshots',
  transfer: 'leadership transfers',
  members: 'membership changes',
  messages: 'faults of messages',
} as const

export type StruckKind = keyof typeof struckFaultWords

/** The faults that have struck the hosts of one role. The nodes of a program that is not a system have the role `node`. */
export interface RoleFaults {
  readonly role: string
  /** By kind: how many faults have struck at least one host of the role. A partition counts for its smaller side. */
  readonly struck: { readonly [Kind in StruckKind]?: number }
  /** The longest crash, pause or partition of one of its hosts that had an end. */
  readonly longestOutageMs: number
  /** Whether one of its hosts stayed down after the faults. */
  readonly stayedDown: boolean
  /** The role's own limit on outages, if it has one. */
  readonly maxOutageMs?: number | undefined
}

/** @internal */
export function faultsOfRun({ injector, workload, plan: { settings } }: TestRun): RoleFaults[] {
  const roleOf = (host: string) => workload.system?.roles.get(host) ?? 'node'
  return [...new Set(settings.nodeIds.map(roleOf))].map((role) => {
    const hosts = settings.nodeIds.filter((host) => roleOf(host) === role)
    const faults = injector.struck.filter((fault) =>
      hosts.some((host) => hasReached(fault, numberOf(host), injector)),
    )
    const struck: { [Kind in StruckKind]?: number } = {}
    for (const kind of faults.flatMap((fault) => kindOf(fault) ?? []))
      struck[kind] = (struck[kind] ?? 0) + 1
    const outages = faults.filter(isOutage).map((fault) => injector.lastedMicrosOf(fault))
    const { maxOutageMicros } = deploymentOf(settings, hosts[0] as string)
    return {
      role,
      struck,
      longestOutageMs: maxOf(outages, 0) / 1_000,
      stayedDown: hosts.some((host) => injector.stayingDown.has(host)),
      maxOutageMs: maxOutageMicros && maxOutageMicros / 1_000,
    }
  })
}

/** A pause, a reset or a partition does nothing to a host that a crash keeps down for all of that time. */
function hasReached(fault: TestFault, node: number, injector: TestRun['injector']): boolean {
  const { action, atMicros } = fault
  const isVoid = 'probability' in action && action.probability === 0
  const isVictim = victimsOf(fault)?.includes(node) ?? !isVoid
  if (!isVictim) return false
  if (endsProcess(fault) || fault.isBeforeTest) return true
  const endMicros = atMicros + injector.lastedMicrosOf(fault)
  const outlasts = (crash: TestFault) => {
    const lasted = injector.lastedMicrosOf(crash)
    return (crash.forMicros === undefined && lasted === 0) || crash.atMicros + lasted > endMicros
  }
  return !injector.struck
    .slice(0, injector.struck.indexOf(fault))
    .some(
      (one) =>
        one.action.kind === 'crash' &&
        !one.isBeforeTest &&
        faultNodes(one).includes(node) &&
        outlasts(one),
    )
}

/** Undefined for a fault of the whole network. */
function victimsOf(fault: TestFault): readonly number[] | undefined {
  const { action } = fault
  if ('target' in action) return faultNodes(fault)
  const sides =
    action.kind === 'cut' ? [action.from, action.to] : 'groups' in action && action.groups
  if (!sides) return undefined
  const maxSize = maxOf(
    sides.map(({ length }) => length),
    0,
  )
  const smaller = sides.filter(({ length }) => length < maxSize)
  return (smaller.length > 0 ? smaller : sides).flat()
}

const kindsOfActions: { readonly [action: string]: StruckKind } = {
  crash: 'kill',
  cut: 'partition',
  isolate: 'partition',
  drift: 'clock',
  'disk-stall': 'disk-slow',
  remove: 'members',
}

/** Undefined for an action that only ends other faults. */
function kindOf({ action: { kind }, losesPower }: TestFault): StruckKind | undefined {
  if (kind === 'restart' || kind === 'heal') return undefined
  if (losesPower) return 'power-loss'
  return kindsOfActions[kind] ?? (kind in struckFaultWords ? (kind as StruckKind) : 'messages')
}

/** Adds up the entries of each role. */
export function totalFaults(entries: readonly RoleFaults[]): RoleFaults[] {
  const totals = new Map<string, RoleFaults>()
  for (const entry of entries) {
    const known = totals.get(entry.role)
    totals.set(entry.role, known ? sumOf(known, entry) : entry)
  }
  return [...totals.values()]
}

function sumOf(one: RoleFaults, other: RoleFaults): RoleFaults {
  const counts = kindsIn([one, other]).map((kind) => [
    kind,
    (one.struck[kind] ?? 0) + (other.struck[kind] ?? 0),
  ])
  return {
    ...one,
    struck: Object.fromEntries(counts),
    longestOutageMs: Math.max(one.longestOutageMs, other.longestOutageMs),
    stayedDown: one.stayedDown || other.stayedDown,
  }
}

/** The kinds that have struck any of these roles, in the order of `struckFaultWords`. */
export function kindsIn(roles: readonly RoleFaults[]): StruckKind[] {
  const kinds = Object.keys(struckFaultWords) as StruckKind[]
  return kinds.filter((kind) => roles.some(({ struck }) => struck[kind]))
}

/** The kinds that could strike this program, and that have struck no role. */
export function untriedKinds(roles: readonly RoleFaults[], isSystem: boolean): StruckKind[] {
  const ofSystem: StruckKind[] = isSystem ? ['reset', 'shutdown'] : []
  const possible: StruckKind[] = [
    'kill',
    'power-loss',
    'pause',
    'partition',
    ...ofSystem,
    'clock',
    'disk-slow',
    'disk-loss',
  ]
  const tried = kindsIn(roles)
  return possible.filter((kind) => !tried.includes(kind))
}
