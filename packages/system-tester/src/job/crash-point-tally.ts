import { pluralize } from '@quorate/primitives/quantity'
import { hostsToCrash } from '../harness/role-faults.ts'
import type { TestRun } from '../index.ts'

/** One distinct thing that a role sends or writes, and how often a fault struck just before or just after it. */
export interface StruckPoint {
  readonly role: string
  /** Such as `sends HSET payments`. */
  readonly what: string
  /** What follows `before-` or `after-` in a fault that waits for it. */
  readonly name: string
  readonly crashes: number
  readonly pauses: number
}

const maxListed = 3

/**
 * Unless a fault has struck them, it leaves out the points of roles that may not crash, and reads. A crash at a read has
 * the same effect as one at the next change.
 * @internal
 */
export function crashPointsOfRun({ crashPoints, workload, plan }: TestRun): StruckPoint[] {
  if (!crashPoints) return []
  const roles = hostsToCrash(plan.settings).map((host) => workload.system?.roles.get(host))
  return crashPoints.all
    .filter(
      ({ role, isRead, crashes, pauses }) =>
        (roles.includes(role) && !isRead) || crashes + pauses > 0,
    )
    .map(({ role, words: what, name, crashes, pauses }) => ({ role, what, name, crashes, pauses }))
}

/** Adds up the points of several runs. */
export function totalCrashPoints(points: readonly StruckPoint[]): StruckPoint[] {
  const totals = new Map<string, StruckPoint>()
  for (const point of points) {
    const key = `${point.role} ${point.what}`
    const { crashes = 0, pauses = 0 } = totals.get(key) ?? {}
    totals.set(key, { ...point, crashes: crashes + point.crashes, pauses: pauses + point.pauses })
  }
  return [...totals.keys()].sort().map((key) => totals.get(key) as StruckPoint)
}

/** `a crash struck 5 of 7, and only a pause 1. Not struck: worker sends DEL lock`. */
export function crashPointsText(points: readonly StruckPoint[]): string {
  const { length: crashed } = points.filter(({ crashes }) => crashes > 0)
  const missed = points.filter(({ crashes, pauses }) => crashes + pauses === 0)
  const paused = points.length - crashed - missed.length
  const listed = missed.slice(0, maxListed).map(({ role, what }) => `${role} ${what}`)
  if (missed.length > maxListed) listed.push(`${missed.length - maxListed} more`)
  return [
    `crashes struck ${crashed} of the ${pluralize(points.length, 'point')} at which your roles send or write`,
    paused > 0 ? `, and pauses ${paused} more` : '',
    missed.length > 0 ? `. Not struck: ${listed.join('; ')}` : '',
  ].join('')
}
