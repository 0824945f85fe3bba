import type { Random } from '@quorate/primitives/random'
import { type Micros, maxOf } from '@quorate/protocol-api'
import type { FaultAction } from '@quorate/simulator/simulation/faults/fault'
import type { Connections } from './connections/connections.ts'
import type { PointMoment } from './crash-points.ts'
import type { Facts } from './facts.ts'
import type { Holders } from './holders/holders.ts'
import type { NodeUnderTest } from './node-under-test.ts'
import type { Operator } from './operator.ts'
import {
  allowedNodes,
  deploymentOf,
  isLastingCrash,
  mayRestart,
  mayStayDown,
  roleAllows,
} from './role-faults.ts'
import { hostsOf, numberOf, type TestSettings, workloadNamed } from './settings.ts'
import type { Shutdowns } from './shutdowns.ts'
import type { SystemSupervisor } from './system-supervisor.ts'
import {
  aimsAtHolder,
  candidatesFor,
  faultNodes,
  firstStart,
  formatTestFault,
  hasNoDuration,
  isOnNetwork,
  isOperatorKind,
  isOutage,
  type TestAction,
  type TestFault,
  waitsForPoint,
  withNodes,
  withTargets,
} from './test-fault.ts'
import type { TestNetwork } from './test-network.ts'
import type { TestTrace } from './test-trace.ts'
import type { Timeline } from './timeline.ts'
import { TriggerWaits } from './trigger-waits.ts'

interface Victims {
  readonly settings: TestSettings
  readonly connections: Connections | undefined
  readonly timeline: Timeline
  readonly trace: TestTrace
  readonly network: TestNetwork
  readonly nodes: ReadonlyMap<string, NodeUnderTest>
  readonly facts: Facts
  /** @internal */
  readonly holders?: Holders | undefined
  readonly operator: Operator
  /** @internal */
  readonly supervisor: SystemSupervisor
  /** @internal */
  readonly shutdowns: Shutdowns
  readonly random: Random
  emptyDirectory(node: string): void
  /** Returns a phrase for each write that the node has lost. */
  readonly losePower?: ((node: string, random: Random) => readonly string[]) | undefined
}

/** Something that a power loss has lost or torn. */
export interface LostWrite {
  readonly node: string
  readonly atMicros: Micros
  /** Such as `wal: lost the write of 80 bytes at offset 512`. */
  readonly what: string
}

/** A stretch in which the same faults were in effect. */
export interface FaultSpan {
  readonly fromMicros: Micros
  /** Infinity for the current one. */
  toMicros: Micros
  /** Each with the nodes that it holds. */
  readonly faults: readonly { readonly action: TestAction; readonly nodes: readonly string[] }[]
}

/** What a fault that is aimed at the holder waits for, while there has been none. */
const firstHolder = { waits: [{ trigger: 'acquired', isSameNode: false }], repeats: false }

/** Starts and ends the faults of a test. A node stays down or paused until every fault that keeps it so has ended. */
export class FaultInjector {
  /** The faults that have struck, each with its time and its nodes. */
  readonly struck: TestFault[] = []
  readonly lostWrites: LostWrite[] = []
  /** The stretches in which no fault struck or was in effect. The first begins with the test. */
  readonly calmSpans = [{ fromMicros: 0, toMicros: Number.POSITIVE_INFINITY }]
  readonly spans: FaultSpan[] = []
  /** Whether a fault was aimed at the leader before any node had reported that it leads. */
  hasGuessedLeader = false
  /** Of the outages that have ended. */
  longestOutageMicros: Micros = 0
  /** The hosts that a crash keeps down even after the faults, since their roles allow it. */
  readonly stayingDown = new Set<string>()
  /** By fault of the plan: how long it has lasted, if the end of the faults has cut it short. */
  readonly cutShort = new Map<string, Micros>()
  readonly #victims: Victims
  readonly #waits: TriggerWaits
  /** The nodes whose turn to start has come. */
  readonly #launched = new Set<string>()
  readonly #missed = new Set<TestFault>()
  /** The faults that are in effect, and the nodes that each still holds. */
  readonly #active = new Map<TestFault, readonly string[]>()
  /** The crash point whose trigger is firing. */
  #point: (PointMoment & { readonly node: string }) | undefined
  /** For each fault that has struck: the fault of the plan, and when it struck and ended on the timeline's own clock. */
  readonly #origins = new Map<
    TestFault,
    { planned: TestFault; micros: Micros; endMicros?: Micros }
  >()

  constructor(victims: Victims) {
    this.#victims = victims
    this.#waits = new TriggerWaits(victims.timeline)
  }

  /** The faults whose triggers have not fired, or whose message was not in flight. */
  get missed(): string[] {
    return [...this.#missed].map(formatTestFault)
  }

  /** Whether a node has crashed, and no fault's end restarts it. */
  get hasLastingCrash(): boolean {
    return [...this.#active].some(([fault, held]) => isLastingCrash(fault) && held.length > 0)
  }

  schedule(fault: TestFault): void {
    const { timeline, facts, holders, random, settings } = this.#victims
    const servers = serversFor(fault, settings)
    const { action, chain } = fault
    // Each fault has its own random numbers, so that a shrunk run keeps them.
    const own = random.split(formatTestFault(fault))
    const strike = (it?: string) => this.#strike(fault, own, it)
    if (!chain) return void this.#waits.after(fault.atMicros - timeline.testMicros, strike)
    const target = 'target' in action ? action.target : undefined
    const mayFire = (node: string) => {
      const { hasProcess, starts } = this.#victims.nodes.get(node) as NodeUnderTest
      if (waitsForPoint(fault) && starts > 0 && !hasProcess) return false
      if (aimsAtHolder(action)) return node === holders?.latest
      if (target?.kind === 'nodes') return target.nodes.includes(numberOf(node))
      return servers.includes(node) && (target?.kind !== 'role' || node === (facts.leader ?? node))
    }
    this.#missed.add(fault)
    this.#waits.follow(chain, mayFire, strike)
  }

  /** A fault that waits for this trigger strikes before this returns. */
  fire(trigger: string, node: string): void {
    this.#waits.fire(trigger, node)
  }

  /**
   * @internal The same for the trigger of a crash point.
   * @returns the faults that have struck
   */
  fireAtPoint(trigger: string, node: string, moment: PointMoment): TestFault[] {
    const { length } = this.struck
    this.#point = { node, ...moment }
    this.fire(trigger, node)
    this.#point = undefined
    return this.struck.slice(length).filter((fault) => fault.moment !== undefined)
  }

  /** Calls back once the faults that are only waiting for a delay have struck, and all faults with a duration have ended. */
  awaitEnd(done: () => void): void {
    const durations = [...this.#active.keys()].map((fault) => this.#leftMicrosOf(fault))
    const leftMicros = maxOf(durations, this.#waits.endRepeats())
    if (leftMicros > 0) this.#victims.timeline.after(leftMicros, () => this.awaitEnd(done))
    else done()
  }

  /** The duration of a shutdown is only the time from its exit to its restart. */
  #leftMicrosOf(fault: TestFault): Micros {
    const { action, forMicros = 0 } = fault
    const { micros = 0 } = this.#origins.get(fault) ?? {}
    return action.kind === 'shutdown' ? 0 : micros + forMicros - this.#victims.timeline.nowMicros
  }

  /** Starts no more faults, and ends all but the shutdowns that are under way and the crashes that the roles let last. */
  stop(): void {
    this.#waits.stop()
    for (const [fault, held] of this.#active) {
      this.#noteIfCutShort(fault)
      const staying = isLastingCrash(fault) ? held.filter((one) => this.stayingDown.has(one)) : []
      if (staying.length > 0) {
        this.#active.set(fault, staying)
        this.#apply()
      } else if (fault.action.kind !== 'shutdown') this.#end(fault)
    }
  }

  /** How long a fault that has struck has lasted, or would have if the run had gone on. */
  lastedMicrosOf(fault: TestFault): Micros {
    const { micros = 0, endMicros } = this.#origins.get(fault) ?? {}
    return endMicros === undefined ? (fault.forMicros ?? 0) : endMicros - micros
  }

  /** Notes the faults that the end of the run cuts short. */
  abandon(): void {
    for (const fault of this.#active.keys()) this.#noteIfCutShort(fault)
  }

  #noteIfCutShort(fault: TestFault): void {
    const leftMicros = this.#leftMicrosOf(fault)
    const { planned = fault } = this.#origins.get(fault) ?? {}
    if (leftMicros > 0)
      this.cutShort.set(formatTestFault(planned), (fault.forMicros ?? 0) - leftMicros)
  }

  /** Starts a node for the first time. */
  launch(name: string): void {
    this.#launched.add(name)
    this.fire(firstStart, name)
    this.refresh(name)
  }

  /** Stops, pauses or starts a node's process, as the faults and the supervisor demand. */
  refresh(name: string): void {
    const { nodes, supervisor } = this.#victims
    const node = nodes.get(name) as NodeUnderTest
    const actions = [...this.#active]
      .filter(([, names]) => names.includes(name))
      .map(([{ action }]) => action)
    node.setCondition(supervisor.isDown(name) ? 'down' : conditionUnder(actions))
    node.setSyncMicros(actions.reduce((max, action) => Math.max(max, syncMicrosUnder(action)), 0))
    node.setClock(
      actions.reduce((sum, action) => sum + (action.kind === 'clock' ? action.jumpMicros : 0), 0),
      actions.findLast((action) => action.kind === 'drift')?.ppm ?? 0,
    )
  }

  #strike(planned: TestFault, random: Random, firedBy: string | undefined): void {
    const { timeline, settings, facts, holders } = this.#victims
    const holder = holders?.latest === undefined ? undefined : numberOf(holders.latest)
    if (aimsAtHolder(planned.action) && holder === undefined) {
      this.#missed.add(planned)
      return this.#waits.follow(
        firstHolder,
        () => true,
        (it) => this.#strike(planned, random, it),
      )
    }
    const candidates = waitsForPoint(planned)
      ? settings.nodeIds.map(numberOf)
      : candidatesFor(planned.action, settings)
    const all = allowedNodes(settings, planned, candidates)
    const it = numberOf(firedBy ?? random.pick(serversFor(planned, settings)))
    const leader = () => {
      this.hasGuessedLeader ||= facts.leader === undefined
      return facts.leader === undefined ? it : numberOf(facts.leader)
    }
    const aimed = withNodes(planned.action, all, random, { it, leader, holder })
    const action = aimed && isLastingCrash(planned) ? this.#withinMaxFaulty(aimed) : aimed
    const isRestricted = all.length < candidates.length || (aimed && namesIn(aimed).length > 0)
    const isSpared = action && isRestricted && namesIn(action).length === 0
    const { chain: _, ...rest } = planned
    const moment = action && this.#momentOf(namesIn(action))
    const fault = action && { ...rest, action, atMicros: timeline.testMicros, ...moment }
    if (fault) this.#origins.set(fault, { planned, micros: timeline.nowMicros })
    if (fault && !isSpared && this.#begin(fault, random)) this.#missed.delete(planned)
    else this.#missed.add(planned)
  }

  #momentOf(victims: readonly string[]): Pick<TestFault, 'moment' | 'isBeforeTest'> {
    const isBeforeTest = !this.#victims.timeline.hasBegun
    const point = this.#point
    const who = victims.length > 1 ? 'one of them' : 'it'
    const moments = [
      isBeforeTest && `during ${victims.length > 1 ? 'their' : 'its'} first start`,
      point && victims.includes(point.node) && `just ${point.side} ${who} ${point.words}`,
    ].filter(Boolean)
    return moments.length > 0
      ? { moment: moments.join(', '), ...(isBeforeTest && { isBeforeTest }) }
      : {}
  }

  /** A lasting crash without the hosts that would be too many for a role whose hosts never restart. */
  #withinMaxFaulty(action: TestAction): TestAction {
    const down = new Set(this.stayingDown)
    const nodes = namesIn(action).filter((host) => {
      if (mayStayDown(this.#victims.settings, host, down)) down.add(host)
      return down.has(host) || mayRestart(this.#victims.settings, host)
    })
    return withTargets(action, () => ({ kind: 'nodes', nodes: nodes.map(numberOf) }))
  }

  /** @returns the nodes that take the request, or undefined if the fault is no request */
  #request({ kind }: TestAction, names: readonly string[]): readonly string[] | undefined {
    const { settings, operator, connections, nodes, shutdowns } = this.#victims
    if (kind === 'shutdown') return shutdowns.mayBegin(names) ? names : []
    if (!isOperatorKind(kind)) return undefined
    if (!connections) return names.filter((name) => operator.request(kind, name))
    // The only request that a system has is the one for a snapshot of Redis.
    const running = names.filter(
      (name) => deploymentOf(settings, name).takesSnapshots && nodes.get(name)?.hasProcess,
    )
    for (const name of running) nodes.get(name)?.tell('save')
    return running
  }

  /** @returns false if the fault's message is not in flight, or its request cannot be made */
  #begin(fault: TestFault, random: Random): boolean {
    const { settings, timeline, trace, network, shutdowns } = this.#victims
    const { action, forMicros } = fault
    const { kind } = action
    const names = namesIn(action)
    const asked = this.#request(action, names)
    if (asked?.length === 0) return false
    const hit = asked ?? names
    const calm = this.calmSpans.at(-1) as { toMicros: Micros }
    calm.toMicros = Math.min(calm.toMicros, timeline.testMicros)
    this.struck.push(fault)
    trace.add({ kind: 'fault', who: '', fault }, formatTestFault(fault))
    if ('message' in action) return network.change(action, forMicros ?? 0)
    if (action.kind === 'reset' || action.kind === 'redeliver') network[action.kind](names)
    for (const [other, held] of this.#active) {
      if (action.kind === 'heal' && isOnNetwork(other)) this.#end(other)
      if (action.kind === 'restart' && isCrash(other.action))
        this.#active.set(
          other,
          held.filter((name) => !names.includes(name)),
        )
    }
    for (const name of names) {
      if (kind === 'restart') this.stayingDown.delete(name)
      if (isLastingCrash(fault) && mayStayDown(settings, name, this.stayingDown))
        this.stayingDown.add(name)
    }
    if (!hasNoDuration(fault)) this.#active.set(fault, hit)
    if (kind === 'shutdown') shutdowns.begin(hit, forMicros ?? 0, () => this.#end(fault))
    else if (forMicros !== undefined) timeline.after(forMicros, () => this.#end(fault))
    this.#apply()
    for (const node of hit) {
      if (fault.losesPower) this.#losePower(node, random)
      if (kind === 'reset') this.#victims.connections?.resetAll(node)
      if (kind === 'disk-loss') this.#victims.emptyDirectory(node)
      if (isOperatorKind(kind)) this.fire(kind, node)
    }
    return true
  }

  #losePower(node: string, random: Random): void {
    const { timeline, trace, losePower, connections } = this.#victims
    connections?.lostPower(node)
    for (const what of losePower?.(node, random) ?? []) {
      this.lostWrites.push({ node, atMicros: timeline.testMicros, what })
      trace.add({ kind: 'fault', who: '', note: `${node}’s disk: ${what}` }, what)
    }
  }

  #end(fault: TestFault): void {
    const held = this.#active.get(fault)
    if (held === undefined) return
    this.#active.delete(fault)
    const origin = this.#origins.get(fault)
    if (origin) origin.endMicros = this.#victims.timeline.nowMicros
    const micros = this.lastedMicrosOf(fault)
    if (isOutage(fault)) this.longestOutageMicros = Math.max(this.longestOutageMicros, micros)
    if (fault.action.kind === 'remove') for (const node of held) this.#victims.operator.add(node)
    this.#victims.trace.add({ kind: 'fault', who: '', fault, isEnd: true }, 'end')
    this.#apply()
  }

  #apply(): void {
    const { network, nodes, timeline } = this.#victims
    const active = [...this.#active]
    if (active.length === 0 && Number.isFinite(this.calmSpans.at(-1)?.toMicros))
      this.calmSpans.push({ fromMicros: timeline.testMicros, toMicros: Number.POSITIVE_INFINITY })
    const previous = this.spans.at(-1)
    if (previous) previous.toMicros = timeline.testMicros
    this.spans.push({
      fromMicros: timeline.testMicros,
      toMicros: Number.POSITIVE_INFINITY,
      faults: active.map(([{ action }, held]) => ({ action, nodes: held })),
    })
    network.faults = active.flatMap(([fault]) =>
      isOnNetwork(fault) ? (fault.action as FaultAction) : [],
    )
    for (const name of nodes.keys()) if (this.#launched.has(name)) this.refresh(name)
  }
}

/** The servers among which a fault finds its victim, unless it names one. */
function serversFor(fault: TestFault, settings: TestSettings): readonly string[] {
  const { servers } = hostsOf(settings)
  // The holders of a lock may be clients.
  const hasHolders = workloadNamed(settings.workload).system?.leases !== undefined
  const hosts = hasHolders && waitsForPoint(fault) ? settings.nodeIds : servers
  const allowed = hosts.filter((host) => roleAllows(settings, fault, host))
  return allowed.length > 0 ? allowed : servers
}

function namesIn(action: TestAction): string[] {
  return faultNodes({ action }).map((node) => `n${node}`)
}

const isCrash = ({ kind }: TestAction) => kind === 'crash' || kind === 'disk-loss'

/** A sync otherwise takes no time, so a factor counts from a millisecond. */
function syncMicrosUnder(action: TestAction): Micros {
  if (action.kind === 'disk-stall') return Number.POSITIVE_INFINITY
  return action.kind === 'disk-slow' ? Math.round(1_000 * action.factor) : 0
}

function conditionUnder(actions: readonly TestAction[]): 'up' | 'down' | 'paused' {
  if (actions.some(isCrash)) return 'down'
  return actions.some(({ kind }) => kind === 'pause') ? 'paused' : 'up'
}
