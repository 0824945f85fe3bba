import { DeltaDebugger } from '@quorate/primitives/delta-debugging'
import { unlessModelThrows } from '@quorate/properties/linearizability/fewest-operations'
import { type Micros, maxOf, microsPerSecond } from '@quorate/protocol-api'
import { fingerprint } from '@quorate/simulator/experiments/scenario/fingerprint'
import { type Delays, delayKinds, parseDelayName } from '../harness/delays.ts'
import { minLongOutageMicros } from '../harness/minority-outages.ts'
import { mayReorder, type TestSettings } from '../harness/settings.ts'
import { faultsOf, type PlannedRequest, type SystemTestPlan } from '../harness/system-test-plan.ts'
import {
  earliestMicros,
  faultNodes,
  formatTestFault,
  parseTestFault,
  type TestFault,
} from '../harness/test-fault.ts'
import type { TestRun } from '../harness/test-run.ts'
import { type Operation, operationsOf } from '../history/operations.ts'
import { canonicalText, type Json } from '../messages/json.ts'
import type { HistoryEvent, Invocation } from '../messages/workload.ts'
import { firstViolation, type TestReport, testReportOf } from './report.ts'
import { mainOutageOf, withShorterOutage } from './shorter-outage.ts'

export interface CheckedRun {
  readonly run: TestRun
  readonly report: TestReport
}

export interface Shrunk extends CheckedRun {
  readonly runs: number
  /** Whether every request and fault that is left is known to be needed. */
  readonly isMinimal: boolean
  /** For each harsh model that the run had: whether the failure went away without it. Absent if time ran out. */
  readonly needs: NeededModels
  /** If the failure came with a long outage: the shortest with which it has recurred. */
  readonly shortestOutageMicros?: Micros | undefined
}

export type NeededModels = { readonly [model in HarshModel]?: boolean }

export type HarshModel = 'reordering' | 'posixFileSystem'

/** How many schedules must hold before a failure is put down to a harsh model, and not to its timing. */
export const schedulesPerModel = 4

/** File operations take this long on a busy disk. */
const longWorkMicros = 10_000

const gentlerModels: {
  readonly [model in HarshModel]: {
    readonly isIn: (run: TestRun) => boolean
    readonly without: Partial<TestSettings>
  }
} = {
  reordering: {
    isIn: ({ plan, connections }) => !connections && mayReorder(plan.settings),
    without: { orderedLinks: true },
  },
  posixFileSystem: {
    isIn: ({ plan, injector }) =>
      plan.settings.fileSystem !== 'ext4' && injector.lostWrites.length > 0,
    without: { fileSystem: 'ext4' },
  },
}

/** Runs a plan. It gives `abandoned` for a run that takes far too long, and undefined once there is no time for more. */
type Attempt = (plan: SystemTestPlan) => Promise<TestRun | 'abandoned' | undefined>

/** The end of a shrunk run is moved to this long after its last request or fault, if it still fails then. */
const tailMicros = microsPerSecond

/**
 * Removes requests and faults for as long as the same property is violated. It first tries the large cuts that the
 * violation suggests, since a run of a real consensus library is slow, and then uses delta debugging.
 */
export async function shrinkTest(failing: CheckedRun, attempt: Attempt): Promise<Shrunk> {
  const shrinker = new Shrinker(failing, attempt)
  await shrinker.shrink()
  return {
    ...shrinker.best,
    runs: shrinker.runs,
    isMinimal: !shrinker.isOutOfTime,
    needs: shrinker.needs,
    shortestOutageMicros: shrinker.shortestOutageMicros,
  }
}

class Shrinker {
  best: CheckedRun
  runs = 0
  isOutOfTime = false
  readonly needs: { [model in HarshModel]?: boolean } = {}
  readonly #signature: string
  readonly #attempt: Attempt
  /** The fingerprints of the plans that have run. Later passes arrive at many of them again. */
  readonly #tried = new Set<string>()
  #hadLongOutage = false

  constructor(failing: CheckedRun, attempt: Attempt) {
    this.best = failing
    this.#signature = signatureOf(failing)
    this.#attempt = attempt
    this.#tried.add(keyOf(this.#plan))
  }

  /** A failure that has come before the second look needs none, and each attempt that holds would wait for it. */
  get #plan(): SystemTestPlan {
    const { plan, finalRounds } = this.best.run
    const { looksAgain: _, ...shorter } = plan
    return finalRounds.heldMicros === undefined ? shorter : plan
  }

  async shrink(): Promise<void> {
    const size = () => this.#plan.requests.length + this.#plan.faults.length
    const { looksAgain: _look, ...withoutSecondLook } = this.#plan
    // The fresh requests come after the second look, and seldom need it.
    if (this.best.run.fresh.isBlamed) await this.#fails(withoutSecondLook)
    await this.#keepOneKindOfDelay()
    await this.#try(cutAtViolation(this.best))
    // This comes early, because it makes every later attempt cheaper.
    await this.#shortenOutage(0.6)
    await this.#tryGentlerModels(1)
    for (let before = Number.POSITIVE_INFINITY; size() < before && !this.isOutOfTime; ) {
      before = size()
      await this.#try(cutAtViolation(this.best))
      await this.#try({ requests: requestsInEvidence(this.best) })
      await this.#try({ requests: requestsOnSameKeys(this.best) })
      await this.#dropEarlyRequests()
      await this.#minimize(this.#plan.faults, (faults) => ({ faults }))
      await this.#dropEarlyRequests()
      await this.#minimize(this.#plan.requests, (requests) => ({ requests }))
    }
    for (const index of this.#plan.faults.keys()) await this.#spareNodes(index)
    await this.#shortenOutage(0.1, true)
    const { wallStartMicros: _, ...atDefaultTime } = this.#plan
    await this.#fails(atDefaultTime)
    await this.#minimizeDelays()
    await this.#try({ endMicros: earlyEndOf(this.#plan) })
    await this.#tryGentlerModels(schedulesPerModel)
  }

  async #tryGentlerModels(schedules: number): Promise<void> {
    for (const model of ['reordering', 'posixFileSystem'] as const) {
      const { isIn, without } = gentlerModels[model]
      if (!isIn(this.best.run)) continue
      const { seed, settings } = this.#plan
      let stillFails = false
      for (let i = 0; i < schedules && !stillFails; i += 1)
        stillFails = await this.#fails({
          ...this.#plan,
          seed: seed + i,
          settings: { ...settings, ...without },
        })
      if (stillFails || (schedules === schedulesPerModel && !this.isOutOfTime))
        this.needs[model] = !stillFails
    }
  }

  /** A crash of three servers suggests another bug than a crash of one. */
  async #spareNodes(index: number): Promise<void> {
    const fault = parseTestFault(this.#plan.faults[index] as string, this.#plan.settings.nodeIds)
    const { action } = fault
    const nodes = faultNodes(fault)
    if (!('target' in action) || nodes.length < 2) return
    const failsWith = (timed: TestFault, some: readonly number[]) => {
      const target = { kind: 'nodes', nodes: some } as const
      const smaller = formatTestFault({ ...timed, action: { ...action, target } })
      return this.#fails({ ...this.#plan, faults: this.#plan.faults.with(index, smaller) })
    }
    // With other targets, a trigger may fire at another time.
    const struck = this.best.run.injector.struck.find(
      (one) => one.action.kind === action.kind && faultNodes(one).join() === nodes.join(),
    )
    for (const timed of fault.chain && struck ? [fault, struck] : [fault])
      for (const node of nodes) if (await failsWith(timed, [node])) return
    const search = new DeltaDebugger(nodes)
    while (!search.over && !this.isOutOfTime)
      search.answer(search.candidate.length > 1 && (await failsWith(fault, search.candidate)))
  }

  /**
   * Halves the longest outage until the run holds, and then bisects.
   * @param precision how far apart the failing and the holding length may remain, as a share of the failing length
   * @param keepsRequests whether to try each length also with the requests at their old times
   */
  async #shortenOutage(precision: number, keepsRequests = false): Promise<void> {
    const lengthOf = (plan: SystemTestPlan) => mainOutageOf(plan)?.micros ?? 0
    this.#hadLongOutage ||= lengthOf(this.#plan) >= minLongOutageMicros
    for (let holds = 0; this.#hadLongOutage && !this.isOutOfTime; ) {
      const fails = lengthOf(this.#plan)
      if (fails - holds < Math.max(precision * fails, microsPerSecond)) return
      const middle = 100_000 * Math.round((holds + fails) / 200_000)
      const faster = withShorterOutage(this.#plan, middle)
      // A request may have to keep its time, as when it waits for a lease to end.
      const { requests, endMicros } = this.#plan
      const mayKeepTimes = keepsRequests && requests.length > 0
      const stillFails =
        (await this.#fails(faster)) ||
        (mayKeepTimes && (await this.#fails({ ...faster, requests, endMicros })))
      if (!stillFails) holds = middle
    }
  }

  /** Undefined unless the failure came with a long outage, and still has an outage. */
  get shortestOutageMicros(): Micros | undefined {
    const { run, report } = this.best
    const asItWas = { ...run.plan, faults: report.faults, awaitsFaults: true } as const
    return (this.#hadLongOutage && mainOutageOf(asItWas)?.micros) || undefined
  }

  /**
   * Most failures need no delay, or one kind. This comes first, since the whole run has many chances to fail again, and
   * fewer delays make the later attempts more alike.
   */
  async #keepOneKindOfDelay(): Promise<void> {
    const plan = this.#plan
    const used = [...this.best.run.delays.used].sort()
    if (!plan.delays || used.length === 0) return
    const ofKinds = delayKinds.map((kind) =>
      used.filter((name) => parseDelayName(name)?.kind === kind),
    )
    for (const only of [[], ...ofKinds.filter(({ length }) => length > 0)])
      if (await this.#fails({ ...plan, delays: { ...plan.delays, only } })) return
  }

  async #minimizeDelays(): Promise<void> {
    const search = new DeltaDebugger([...this.best.run.delays.used].sort())
    while (!search.over && !this.isOutOfTime)
      search.answer(await this.#failsWithOnly(search.candidate))
    const { kept } = search.result
    if (kept.length > 0 && kept.length !== this.#plan.delays?.only?.length)
      await this.#failsWithOnly(kept)
  }

  /** Removing one delay moves the others, so a race may go away by chance. Longer delays make up for that. */
  async #failsWithOnly(only: readonly string[]): Promise<boolean> {
    const plan = this.#plan
    const delays = { ...(plan.delays as Delays), only }
    const longer = { ...delays, workMicros: Math.max(delays.workMicros, longWorkMicros) }
    if (await this.#fails({ ...plan, delays })) return true
    if (only.length === 0) return false
    return (
      (await this.#fails({ ...plan, delays: longer })) ||
      (await this.#fails({ ...plan, delays: longer, seed: plan.seed + 1 }))
    )
  }

  /** After the cut, the requests that matter are mostly the last ones. */
  async #dropEarlyRequests(): Promise<void> {
    const { requests } = this.#plan
    for (let count = 4; count < requests.length; count *= 3)
      if (await this.#try({ requests: requests.slice(-count) })) return
  }

  async #minimize<T>(
    items: readonly T[],
    changeOf: (kept: readonly T[]) => Partial<SystemTestPlan>,
  ): Promise<void> {
    const search = new DeltaDebugger(items)
    while (!search.over && !this.isOutOfTime)
      search.answer(await this.#try(changeOf(search.candidate)))
  }

  /** @returns whether the plan is smaller with this change, and still fails */
  async #try(change: Partial<SystemTestPlan>): Promise<boolean> {
    const plan = { ...this.#plan, ...change }
    const { requests, faults, endMicros } = this.#plan
    const isSmaller =
      plan.requests.length < requests.length ||
      plan.faults.length < faults.length ||
      plan.endMicros < endMicros
    return isSmaller && (await this.#fails(plan))
  }

  async #fails(plan: SystemTestPlan): Promise<boolean> {
    if (this.isOutOfTime) return false
    const key = keyOf(plan)
    // Any other plan that has run either holds, or has been improved on.
    if (this.#tried.has(key)) return key === keyOf(this.#plan)
    this.#tried.add(key)
    return await this.#failsInRun(plan)
  }

  /** A plan that fails in the same way becomes the best one. */
  async #failsInRun(plan: SystemTestPlan): Promise<boolean> {
    const run = await this.#attempt(plan)
    this.isOutOfTime = !run
    if (!run) return false
    this.runs += 1
    if (run === 'abandoned') return false
    const report = unlessModelThrows(() => testReportOf(run))
    if (!report || signatureOf({ run, report }) !== this.#signature) return false
    this.best = { run, report }
    this.#tried.add(keyOf(this.#plan))
    return true
  }
}

/** A request may contain a bigint, which `fingerprint` cannot serialize. */
function keyOf(plan: SystemTestPlan): string {
  return fingerprint(canonicalText(plan as unknown as Json))
}

/** Failures of nodes are all one property, so their kinds tell them apart. */
function signatureOf({ run, report }: CheckedRun): string {
  const { failure } = run
  return `${failure && !failure.property ? failure.kind : firstViolation(report)?.name}`
}

/** The events of the history that show the violation. */
function evidenceOf({ run, report }: CheckedRun): HistoryEvent[] {
  return (firstViolation(report)?.events ?? []).flatMap((index) => run.clients.history[index] ?? [])
}

/** The operations that these events belong to. */
export function operationsInEvidence(checked: CheckedRun): Operation[] {
  const indexes = new Set(evidenceOf(checked).map(({ index }) => index))
  return operationsOf(checked.run.clients.history).filter(
    ({ invocation, completion }) => indexes.has(invocation.index) || indexes.has(completion.index),
  )
}

/** Drops what comes after the violation. Requests get their actual start times, so that removing one does not move the next. */
function cutAtViolation(failing: CheckedRun): Partial<SystemTestPlan> {
  const { plan, timeline, clients } = failing.run
  const times = evidenceOf(failing).map(({ timeMicros }) => timeMicros)
  const atMicros = times.length > 0 ? maxOf(times, 0) : timeline.testMicros
  const requests = plan.requests
    .map((request) => ({
      ...request,
      atMicros: clients.invokedMicros.get(request) ?? Number.POSITIVE_INFINITY,
    }))
    .filter((request) => request.atMicros <= atMicros)
    .sort((one, other) => one.atMicros - other.atMicros)
  return {
    requests,
    faults: plan.faults.filter((spec) => startOf(spec, plan) <= atMicros),
    endMicros: Math.min(plan.endMicros, atMicros + tailMicros),
  }
}

function requestsInEvidence(failing: CheckedRun): PlannedRequest[] {
  const { plan, clients } = failing.run
  const evidence = [...evidenceOf(failing), ...requestsOfHolders(failing.run)]
  return plan.requests.filter((request) =>
    evidence.some(
      ({ type, f, timeMicros }) =>
        type === 'invoke' && f === request.f && timeMicros === clients.invokedMicros.get(request),
    ),
  )
}

/** The request in which each holder of a violation has probably acquired its lock. */
function requestsOfHolders({ holders, clients }: TestRun): HistoryEvent[] {
  return (holders?.violation?.holders ?? []).flatMap(
    ({ host, acquired }) =>
      clients.history.findLast(
        ({ type, node, timeMicros }) =>
          type === 'invoke' && node === host && timeMicros <= acquired.micros,
      ) ?? [],
  )
}

function requestsOnSameKeys(failing: CheckedRun): readonly PlannedRequest[] {
  const { plan, workload } = failing.run
  const keysOf = (invocation: Invocation) =>
    (workload.keysOf?.(invocation) ?? []).map(canonicalText)
  const keys = new Set(
    evidenceOf(failing).flatMap((event) => (event.type === 'invoke' ? keysOf(event) : [])),
  )
  if (keys.size === 0) return plan.requests
  // A request without keys, such as a poll, may concern any of them.
  return plan.requests.filter(
    (request) => keysOf(request).length === 0 || keysOf(request).some((key) => keys.has(key)),
  )
}

function earlyEndOf(plan: SystemTestPlan): Micros {
  // An earlier end must not cut a fault short, or the plan would say more than happens.
  const ends = faultsOf(plan).map((fault) => earliestMicros(fault) + (fault.forMicros ?? 0))
  return Math.min(plan.endMicros, maxOf(ends, plan.requests.at(-1)?.atMicros ?? 0) + tailMicros)
}

function startOf(spec: string, { settings }: SystemTestPlan): Micros {
  return earliestMicros(parseTestFault(spec, settings.nodeIds))
}
