import type { Random } from '@quorate/primitives/random'
import type { Micros, NodeId, Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import type { Fault, FaultAction, Target } from './fault.ts'

/** The limits of a chaos run, derived from the protocol's declaration. */
export interface ChaosLimits {
  readonly nodes: number
  /** Faults are injected from the start until this time. */
  readonly untilMicros: Micros
  /** The typical time between two faults. Each run draws its own pace around it. */
  readonly paceMicros: Micros
  /** The coordinating role, which is worth targeting; undefined if the protocol has none. */
  readonly leader: string | undefined
  /**
   * The longest duration of a fault, and the recovery time after each. If undefined, faults may overlap and
   * last any time.
   */
  readonly longestOutageMicros: Micros | undefined
  /** The protocol's assumptions about its network and its nodes. */
  readonly assumes: Pick<Protocol, 'channels' | 'synchrony' | 'shape'>
  /** The nodes that may crash and restart. */
  readonly restarting: readonly NodeId[]
  /** Takes those of these nodes that may crash for good together. Undefined if the protocol has no crash-stop nodes. */
  readonly stoppingAmong: ((nodes: readonly NodeId[]) => readonly NodeId[]) | undefined
  /** The largest jump of a clock that the protocol assumes; 0: clocks do not jump. */
  readonly maxClockJumpMicros: Micros
  /** The only kinds of fault to draw (default: all that the other limits allow). */
  readonly kinds?: readonly string[] | undefined
}

/** The limits of a run, with the share of its faults that target the leader. */
interface ChaosContext extends ChaosLimits {
  readonly leaderShare: number
}

type FaultGenerator = (random: Random, limits: ChaosContext) => FaultAction

/** The generator for each kind of fault that chaos injects. */
const generators: { readonly [kind: string]: FaultGenerator } = {
  crash: (random, limits) => crashOf(drawTarget(random, limits), random, limits),
  'crash-all': (random, limits) => crashOf({ kind: 'all' }, random, limits),
  'crash-majority': (random, limits) => crashOf({ kind: 'majority' }, random, limits),
  pause: (random, limits) => ({ kind: 'pause', target: drawTarget(random, limits) }),
  partition: (random, limits) => ({ kind: 'partition', groups: drawGroups(random, limits.nodes) }),
  cut: (random, limits) => {
    const [from, to] = drawGroups(random, limits.nodes) as [NodeId[], NodeId[]]
    return { kind: 'cut', from, to }
  },
  isolate: (random, limits) => ({ kind: 'isolate', target: drawTarget(random, limits) }),
  loss: (random) => ({ kind: 'loss', probability: random.pick([0.01, 0.05, 0.2, 0.5]) }),
  duplicate: (random) => ({ kind: 'duplicate', probability: random.pick([0.01, 0.1, 0.5]) }),
  reorder: (random) => ({ kind: 'reorder', probability: random.pick([0.05, 0.3, 0.8]) }),
  delay: (random) => ({ kind: 'delay', extraMicros: random.pick([20_000, 200_000, 1_000_000]) }),
  slow: (random, limits) => ({
    kind: 'slow',
    target: drawTarget(random, limits),
    factor: random.pick([10, 100, 1000]),
  }),
  'disk-slow': (random, limits) => ({
    kind: 'disk-slow',
    target: drawTarget(random, limits),
    factor: random.pick([10, 100]),
  }),
  clock: (random, limits) => ({
    kind: 'clock',
    target: { kind: 'random' },
    jumpMicros: random.below(limits.maxClockJumpMicros + 1),
  }),
}

/**
 * Generates the random faults of one chaos run, by swarm testing (Groce et al., "Swarm testing", 2012). Each
 * run uses a random subset of the fault kinds, with random weights and a random pace. A fixed mix would make
 * all runs alike, while a random one reaches the corner cases in which one kind dominates.
 */
export function drawChaos(random: Random, limits: ChaosLimits): Fault[] {
  // A crash of all nodes, or of a majority, is of the kind `crash`.
  const isWanted = (kind: string) =>
    limits.kinds?.includes(kind.replace(/^crash-.*/, 'crash')) ?? true
  const last = isWanted('crash') ? permanentCrashes(random, limits) : []
  const kinds = kindsWithin(limits).filter(isWanted)
  if (kinds.length === 0) return last
  const mayChurn =
    limits.leader !== undefined && kinds.includes('crash') && kinds.includes('isolate')
  const style =
    mayChurn && random.bernoulli(0.25) ? leaderChurn(random, isWanted) : swarm(random, kinds)
  const paceMicros = limits.paceMicros * style.pace
  const aim = { ...limits, leaderShare: style.leaderShare }
  const faults: Fault[] = []
  let atMicros = Math.round(random.exponential(paceMicros))
  while (atMicros < limits.untilMicros) {
    const kind = style.kinds[random.weighted(style.weights)] as string
    const make = generators[kind] as FaultGenerator
    const lasting = random.exponential(paceMicros * random.pick(style.lasting))
    const maxMicros = limits.longestOutageMicros ?? Number.POSITIVE_INFINITY
    const forMicros = Math.max(1_000, Math.round(Math.min(lasting, maxMicros)))
    faults.push({ action: make(random, aim), atMicros, forMicros })
    const recovery = limits.longestOutageMicros === undefined ? 0 : 2 * forMicros
    atMicros += Math.max(1_000, recovery + Math.round(random.exponential(paceMicros)))
  }
  return [...last, ...faults]
}

/** The fault kinds that keep a run within the protocol's assumptions. */
export function kindsWithin({
  assumes,
  restarting,
  maxClockJumpMicros,
}: Pick<ChaosLimits, 'assumes' | 'restarting' | 'maxClockJumpMicros'>): string[] {
  const { lose, duplicate, reorder } = channelFaultsOf(assumes)
  // In a synchronous protocol, a late node counts as failed.
  const mayBeLate = !hasDelayBound(assumes)
  return Object.keys(generators).filter((kind) => {
    switch (kind) {
      case 'crash':
      case 'crash-all':
      case 'crash-majority':
        return restarting.length > 0
      case 'partition':
      case 'cut':
      case 'isolate':
      case 'loss':
        return lose
      case 'duplicate':
        return duplicate
      case 'reorder':
        return reorder && mayBeLate
      case 'delay':
      case 'pause':
      case 'slow':
      case 'disk-slow':
        return mayBeLate
      case 'clock':
        return maxClockJumpMicros > 0
      default:
        throw new Error(`no rule says when chaos may inject ${kind}`)
    }
  })
}

/** If only the nodes of some roles restart, the crash hits one of those, or some, or all. */
function crashOf(target: Target, random: Random, { nodes, restarting }: ChaosLimits): FaultAction {
  if (restarting.length === nodes) return { kind: 'crash', target }
  const { length } = restarting
  const count = { all: length, majority: 1 + random.below(length) }[target.kind as string] ?? 1
  const hit = random.shuffle([...restarting]).slice(0, count)
  return { kind: 'crash', target: { kind: 'nodes', nodes: hit.sort((a, b) => a - b) } }
}

/** Crash-stop failures: some nodes crash at random times, and never restart. */
function permanentCrashes(random: Random, limits: ChaosLimits): Fault[] {
  if (!limits.stoppingAmong) return []
  const order = random.shuffle(Array.from({ length: limits.nodes }, (_, node) => node))
  const nodes = limits.stoppingAmong(order)
  return nodes.slice(0, random.below(nodes.length + 1)).map((node) => {
    // Most of them crash early, while there is still something to decide.
    const early = random.next() * random.next()
    return {
      action: { kind: 'crash', target: { kind: 'nodes', nodes: [node] } },
      atMicros: Math.round(limits.untilMicros * early * early),
      forMicros: undefined,
    }
  })
}

/** The fault mix of one run. */
interface Style {
  readonly kinds: readonly string[]
  readonly weights: readonly number[]
  readonly leaderShare: number
  /** The time between two faults, as a multiple of `paceMicros`. */
  readonly pace: number
  /** The possible durations of a fault, as multiples of the time between two faults. */
  readonly lasting: readonly number[]
}

/** Some runs mix many fault kinds, and others only one or two. */
function swarm(random: Random, kinds: readonly string[]): Style {
  const share = random.pick([0.1, 0.4, 0.4])
  const chosen = kinds.filter(() => random.bernoulli(share))
  if (chosen.length === 0) chosen.push(random.pick(kinds))
  return {
    kinds: chosen,
    weights: chosen.map(() => random.pick([1, 1, 3, 10])),
    leaderShare: random.pick([0, 0.5, 0.5, 1]),
    pace: random.pick([0.3, 1, 1, 2]),
    lasting: [0.3, 1, 2],
  }
}

/**
 * Every leader fails right after its election, so that one term's unfinished work meets the next (Raft's
 * figure 8).
 */
function leaderChurn(random: Random, isWanted: (kind: string) => boolean): Style {
  const kinds = random
    .pick([['crash'], ['isolate'], ['crash', 'isolate', 'pause']])
    .filter(isWanted)
  return {
    kinds,
    weights: kinds.map(() => 1),
    leaderShare: 1,
    pace: random.pick([0.15, 0.3, 0.6]),
    lasting: random.pick([[1], [3], [6], [1, 3, 6]]),
  }
}

function drawTarget(random: Random, limits: ChaosContext): Target {
  if (limits.leader !== undefined && random.bernoulli(limits.leaderShare)) {
    return { kind: 'role', role: limits.leader }
  }
  return { kind: random.bernoulli(0.8) ? 'random' : 'minority' }
}

/** Two groups, both non-empty if there are two nodes or more. Sometimes three, or a node that is in none. */
function drawGroups(random: Random, nodes: number): NodeId[][] {
  const order = Array.from({ length: nodes }, (_, node) => node)
  random.shuffle(order)
  const first = 1 + random.below(Math.max(1, nodes - 1))
  const groups = [order.slice(0, first), order.slice(first)]
  const second = groups[1] as NodeId[]
  if (second.length > 1 && random.bernoulli(0.2)) {
    const cut = 1 + random.below(second.length - 1)
    groups.splice(1, 1, second.slice(0, cut), second.slice(cut))
  }
  return groups.map((group) => group.sort((left, right) => left - right))
}
