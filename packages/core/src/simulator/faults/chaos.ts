import type { Micros, NodeId, Protocol } from '../../model/index.ts'
import type { Random } from '../../model/random.ts'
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
  /** What the protocol assumes of its network and its nodes. */
  readonly assumes: Pick<Protocol, 'channels' | 'crashes' | 'synchrony' | 'shape'>
  /** The number of nodes that may crash, if the protocol assumes crash-stop. */
  readonly maxCrashes: number
  /** The largest jump of a clock that the protocol assumes; 0: clocks do not jump. */
  readonly maxClockJumpMicros: Micros
}

/** The limits of a run, with the share of its faults that target the leader. */
interface ChaosContext extends ChaosLimits {
  readonly leaderShare: number
}

type FaultGenerator = (draw: Random, limits: ChaosContext) => FaultAction

/** The generator for each kind of fault that chaos injects. */
const generators: { readonly [kind: string]: FaultGenerator } = {
  crash: (draw, limits) => ({ kind: 'crash', target: drawTarget(draw, limits) }),
  'crash-all': () => ({ kind: 'crash', target: { kind: 'all' } }),
  'crash-majority': () => ({ kind: 'crash', target: { kind: 'majority' } }),
  pause: (draw, limits) => ({ kind: 'pause', target: drawTarget(draw, limits) }),
  partition: (draw, limits) => ({ kind: 'partition', groups: drawGroups(draw, limits.nodes) }),
  cut: (draw, limits) => {
    const [from, to] = drawGroups(draw, limits.nodes) as [NodeId[], NodeId[]]
    return { kind: 'cut', from, to }
  },
  isolate: (draw, limits) => ({ kind: 'isolate', target: drawTarget(draw, limits) }),
  loss: (draw) => ({ kind: 'loss', probability: draw.pick([0.01, 0.05, 0.2, 0.5]) }),
  duplicate: (draw) => ({ kind: 'duplicate', probability: draw.pick([0.01, 0.1, 0.5]) }),
  reorder: (draw) => ({ kind: 'reorder', probability: draw.pick([0.05, 0.3, 0.8]) }),
  delay: (draw) => ({ kind: 'delay', extraMicros: draw.pick([20_000, 200_000, 1_000_000]) }),
  slow: (draw, limits) => ({
    kind: 'slow',
    target: drawTarget(draw, limits),
    factor: draw.pick([10, 100, 1000]),
  }),
  'disk-slow': (draw, limits) => ({
    kind: 'disk-slow',
    target: drawTarget(draw, limits),
    factor: draw.pick([10, 100]),
  }),
  clock: (draw, limits) => ({
    kind: 'clock',
    target: { kind: 'random' },
    jumpMicros: draw.below(limits.maxClockJumpMicros + 1),
  }),
}

/**
 * Generates the random faults of one chaos run, by swarm testing (Groce et al., "Swarm testing", 2012). Each
 * run uses a random subset of the fault kinds, with random weights and a random pace. A fixed mix would make
 * all runs alike, while a random one reaches the corner cases in which one kind dominates.
 */
export function drawChaos(draw: Random, limits: ChaosLimits): Fault[] {
  const last = limits.assumes.crashes === 'stop' ? permanentCrashes(draw, limits) : []
  const kinds = kindsWithin(limits)
  if (kinds.length === 0) return last
  const mayChurn =
    limits.leader !== undefined && kinds.includes('crash') && kinds.includes('isolate')
  const style = mayChurn && draw.bernoulli(0.25) ? leaderChurn(draw) : swarm(draw, kinds)
  const paceMicros = limits.paceMicros * style.pace
  const aim = { ...limits, leaderShare: style.leaderShare }
  const faults: Fault[] = []
  let atMicros = Math.round(draw.exponential(paceMicros))
  while (atMicros < limits.untilMicros) {
    const kind = style.kinds[draw.weighted(style.weights)] as string
    const make = generators[kind] as FaultGenerator
    const lasting = draw.exponential(paceMicros * draw.pick(style.lasting))
    const maxMicros = limits.longestOutageMicros ?? Number.POSITIVE_INFINITY
    const forMicros = Math.max(1_000, Math.round(Math.min(lasting, maxMicros)))
    faults.push({ action: make(draw, aim), atMicros, forMicros })
    const recovery = limits.longestOutageMicros === undefined ? 0 : 2 * forMicros
    atMicros += Math.max(1_000, recovery + Math.round(draw.exponential(paceMicros)))
  }
  return [...last, ...faults]
}

/** The fault kinds that keep a run within the protocol's assumptions. */
function kindsWithin({ assumes, maxClockJumpMicros }: ChaosLimits): string[] {
  return Object.keys(generators).filter((kind) => {
    switch (kind) {
      case 'crash':
      case 'crash-all':
      case 'crash-majority':
        return assumes.crashes === 'recover'
      case 'partition':
      case 'cut':
      case 'isolate':
      case 'loss':
        return assumes.channels === 'lossy'
      case 'reorder':
      case 'delay':
      case 'pause':
      case 'slow':
      case 'disk-slow':
        // In a synchronous protocol, a late node counts as failed. (A chain makes a different timing
        // assumption.)
        return assumes.synchrony !== 'synchronous' || assumes.shape === 'chain'
      case 'clock':
        return maxClockJumpMicros > 0
      default:
        return true
    }
  })
}

/** Crash-stop failures: some nodes crash at random times, and never restart. */
function permanentCrashes(draw: Random, limits: ChaosLimits): Fault[] {
  const nodes = Array.from({ length: limits.nodes }, (_, node) => node)
  draw.shuffle(nodes)
  return nodes.slice(0, draw.below(limits.maxCrashes + 1)).map((node) => {
    // Most of them crash early, while there is still something to decide.
    const early = draw.next() * draw.next()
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
function swarm(draw: Random, kinds: readonly string[]): Style {
  const share = draw.pick([0.1, 0.4, 0.4])
  const chosen = kinds.filter(() => draw.bernoulli(share))
  if (chosen.length === 0) chosen.push(draw.pick(kinds))
  return {
    kinds: chosen,
    weights: chosen.map(() => draw.pick([1, 1, 3, 10])),
    leaderShare: draw.pick([0, 0.5, 0.5, 1]),
    pace: draw.pick([0.3, 1, 1, 2]),
    lasting: [0.3, 1, 2],
  }
}

/**
 * Every leader fails right after its election, so that one term's unfinished work meets the next (Raft's
 * figure 8).
 */
function leaderChurn(draw: Random): Style {
  const kinds = draw.pick([['crash'], ['isolate'], ['crash', 'isolate', 'pause']])
  return {
    kinds,
    weights: kinds.map(() => 1),
    leaderShare: 1,
    pace: draw.pick([0.15, 0.3, 0.6]),
    lasting: draw.pick([[1], [3], [6], [1, 3, 6]]),
  }
}

function drawTarget(draw: Random, limits: ChaosContext): Target {
  if (limits.leader !== undefined && draw.bernoulli(limits.leaderShare)) {
    return { kind: 'role', role: limits.leader }
  }
  return { kind: draw.bernoulli(0.8) ? 'random' : 'minority' }
}

/** Two groups, both non-empty if there are two nodes or more. Sometimes three, or a node that is in none. */
function drawGroups(draw: Random, nodes: number): NodeId[][] {
  const order = Array.from({ length: nodes }, (_, node) => node)
  draw.shuffle(order)
  const first = 1 + draw.below(Math.max(1, nodes - 1))
  const groups = [order.slice(0, first), order.slice(first)]
  const second = groups[1] as NodeId[]
  if (second.length > 1 && draw.bernoulli(0.2)) {
    const cut = 1 + draw.below(second.length - 1)
    groups.splice(1, 1, second.slice(0, cut), second.slice(cut))
  }
  return groups.map((group) => group.sort((left, right) => left - right))
}
