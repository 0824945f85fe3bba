import type { FileOperation } from '../messages/files.ts'
import type { SystemHosts } from '../messages/workload.ts'
import { servicesOf } from '../messages/workload.ts'
import { type HostOutput, withoutIds } from './connections/sent-words.ts'
import type { TestFault } from './test-fault.ts'

/** One distinct thing that a role sends or writes. A fault can strike just before it, or just after it. */
export interface CrashPoint extends HostOutput {
  readonly role: string
  /** The role and the words, as they appear in a trigger: `worker-sends-hset-payments`. */
  readonly name: string
  readonly isFile: boolean
  readonly isSync: boolean
  /** How often the role has passed it while the test had begun and no fault had struck. */
  countInCalm: number
  count: number
  crashes: number
  pauses: number
}

/** A change that a host has made, or was about to make, during its first start. */
export interface StartStep {
  readonly host: string
  readonly point: CrashPoint
  /** Whether the host's `start` had returned, or its script was listening. */
  readonly isReady: boolean
}

export type PointSide = 'before' | 'after'

/** The name in a trigger that stands for any point that the run reaches for the first time. */
export const newPoint = 'new'

/** When a fault has struck: on which side of the step that these words name. */
export interface PointMoment {
  readonly side: PointSide
  readonly words: string
}

interface PointsContext {
  readonly system: SystemHosts
  isCalm(): boolean
  isRunning(host: string): boolean
  isReady(host: string): boolean
  /** Whether the run is watching the host's first start. */
  isStarting(host: string): boolean
  /** @returns the faults that have struck */
  fire(trigger: string, host: string, moment: PointMoment): readonly TestFault[]
}

/** Keys whose ids we cannot recognize would make a point for each request. */
const maxPoints = 200
const maxStartSteps = 2_000

/** Notes the crash points that the hosts pass, and fires their triggers. A ready role has none, except for a database's commits. */
export class CrashPoints {
  readonly startSteps: StartStep[] = []
  readonly #context: PointsContext
  /** By role and words. */
  readonly #points = new Map<string, CrashPoint>()
  /** By host: the point whose `after` has not fired yet. A request may take several writes. */
  readonly #passing = new Map<string, { readonly point: CrashPoint; readonly isNew: boolean }>()

  constructor(context: PointsContext) {
    this.#context = context
  }

  get all(): CrashPoint[] {
    return [...this.#points.values()]
  }

  /** Whether a host runs the user's code. */
  follows(host: string): boolean {
    return !servicesOf(this.#context).includes(host)
  }

  /**
   * A host is about to send something.
   * @returns false if a crash has struck first
   */
  reach(host: string, output: HostOutput, fileKind?: FileOperation['kind']): boolean {
    const { isRunning, isReady, isStarting, isCalm, system } = this.#context
    this.endStep(host)
    if (!isRunning(host)) return false
    const point = this.#pointOf(system.roles.get(host) ?? '', output, fileKind)
    if (!point) return true
    if (!point.isRead && isStarting(host) && this.startSteps.length < maxStartSteps)
      this.startSteps.push({ host, point, isReady: isReady(host) })
    const isNew = point.count === 0 && !point.isRead && !point.confirmsCommit
    point.count += 1
    if (isCalm()) point.countInCalm += 1
    this.#fire('before', host, point, isNew)
    if (isRunning(host)) this.#passing.set(host, { point, isNew })
    return isRunning(host)
  }

  /** The same for an operation on a file. An absolute path is outside the host's directory, and differs from run to run. */
  reachFile(host: string, { kind }: FileOperation, path: string): void {
    if (kind === 'open' || /^(\/|[A-Z]:)/i.test(path) || !this.follows(host)) return
    this.reach(host, { words: `${fileVerbs[kind]} ${withoutIds(path) || 'its directory'}` }, kind)
  }

  /** All that the host has sent so far has left. */
  endStep(host: string): void {
    const passing = this.#passing.get(host)
    if (!passing) return
    this.#passing.delete(host)
    this.#fire('after', host, passing.point, passing.isNew)
  }

  crashed(host: string): void {
    this.#passing.delete(host)
  }

  #fire(side: PointSide, host: string, point: CrashPoint, isNew: boolean): void {
    const { fire, isRunning } = this.#context
    for (const name of isNew ? [point.name, newPoint] : [point.name]) {
      if (!isRunning(host)) return
      for (const { action } of fire(`${side}-${name}`, host, { side, words: point.words }))
        if (action.kind === 'crash' || (action.kind === 'reset' && point.confirmsCommit))
          point.crashes += 1
        else if (action.kind === 'pause') point.pauses += 1
    }
  }

  #pointOf(
    role: string,
    output: HostOutput,
    fileKind?: FileOperation['kind'],
  ): CrashPoint | undefined {
    const key = `${role} ${output.words}`
    const known = this.#points.get(key)
    if (known || this.#points.size >= maxPoints) return known
    const name = (key.toLowerCase().match(/[a-z0-9]+|\*/g) ?? []).join('-').replaceAll('*', 'x')
    const counts = { countInCalm: 0, count: 0, crashes: 0, pauses: 0 }
    const kind = { isFile: fileKind !== undefined, isSync: fileKind === 'sync' }
    const point = { ...output, role, name, ...kind, ...counts }
    this.#points.set(key, point)
    return point
  }
}

const fileVerbs: { readonly [kind in Exclude<FileOperation['kind'], 'open'>]: string } = {
  write: 'writes',
  truncate: 'truncates',
  sync: 'syncs',
  mkdir: 'creates',
  remove: 'removes',
  rename: 'renames a file to',
  link: 'links a file to',
}
