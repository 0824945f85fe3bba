import { Random } from '@quorate/primitives/random'
import { type Micros, membersOf, microsPerSecond, type NodeId } from '@quorate/protocol-api'
import type { FaultAction, Target } from '@quorate/simulator/simulation/faults/fault'
import type { Timing } from '@quorate/simulator/simulation/triggers/timing'
import { drawSnapshots } from './planned-snapshots.ts'
import { allowedNodes, mayRestart, withinRoles } from './role-faults.ts'
import {
  type ExtraFaultKind,
  hostsOf,
  isExtraFaultKind,
  nodeRolesOf,
  numberOf,
  type TestSettings,
} from './settings.ts'
import {
  candidatesFor,
  earliestMicros,
  formatTestFault,
  isAimed,
  parseTestFault,
  stepTriggers,
  type TestAction,
  type TestFault,
  withNodes,
  withTargets,
} from './test-fault.ts'

/** A node is back before the messages in flight arrive. */
export const instantMicros = 1
export const holder = { kind: 'role', role: 'holder' } as const
export const leader = { kind: 'role', role: 'leader' } as const

export function between(random: Random, lowMs: number, highMs: number): Micros {
  return 1_000 * Math.ceil(random.uniform(lowMs, highMs))
}

export function targetOf(hosts: readonly string[]): Target {
  return { kind: 'nodes', nodes: hosts.map(numberOf) }
}

/** The user's faults and the drawn ones, in order. Unless a fault is aimed, node numbers are its only targets. */
export function plannedFaults(
  settings: TestSettings,
  drawn: readonly TestFault[],
  seed: number,
): string[] {
  const given = givenFaults(settings, seed)
  const inOrder = (some: TestFault[]) =>
    some.sort((one, other) => earliestMicros(one) - earliestMicros(other))
  const faults = inOrder([...given, ...drawn.flatMap((fault) => withinRoles(settings, fault))])
  return inOrder([...faults, ...drawSnapshots(settings, faults, seed)]).map(formatTestFault)
}

/** The user's faults, with the nodes that this seed draws for them. */
export function givenFaults(settings: TestSettings, seed: number): TestFault[] {
  const random = new Random(seed).split('faults')
  return settings.faults.map((spec, index) => givenFault(spec, settings, random.split(index)))
}

function givenFault(spec: string, settings: TestSettings, random: Random): TestFault {
  const roles = nodeRolesOf(settings)
  const parsed = parseTestFault(spec, settings.nodeIds, roles)
  const drawFromRole = (target: Target): Target =>
    target.kind === 'random' && target.role
      ? { kind: 'nodes', nodes: [random.pick(membersOf({ roles }, target.role))] }
      : target
  const fault = { ...parsed, action: withTargets(parsed.action, drawFromRole) }
  const candidates = allowedNodes(settings, fault, candidatesFor(fault.action, settings))
  if (candidates.length === 0) throw new RangeError(`fault '${spec}': no role allows it`)
  const action = isAimed(fault) ? fault.action : withNodes(fault.action, candidates, random)
  if (!action) throw new RangeError(`fault '${spec}': one of its sides has no node`)
  return { ...fault, action }
}

/**
 * As in Jepsen, the first fault begins at once, and faults and calm alternate after up to twice the interval. Several
 * kinds of fault share that schedule, so that half of the time stays calm.
 */
export function drawRandomFaults(settings: TestSettings, faultRandom: Random): TestFault[] {
  // Shutdowns have a schedule of their own.
  const kinds = settings.randomFaults.filter((name) => name !== 'shutdown')
  // Time would never advance in the loop below.
  if (settings.faultIntervalSeconds === 0 && settings.timeLimitSeconds > 0)
    throw new RangeError('the fault interval is 0: it must be more than 0 seconds')
  const random = faultRandom.split(kinds.join())
  const gapMicros = () =>
    1_000 * Math.ceil(random.uniform(0, 2_000 * settings.faultIntervalSeconds))
  const faults: TestFault[] = []
  for (
    let atMicros = 0, turn = 0;
    atMicros < settings.timeLimitSeconds * microsPerSecond;
    turn += 1
  ) {
    const forMicros = gapMicros()
    const isDue = (_: unknown, i: number) => i === turn % kinds.length || random.bernoulli(0.3)
    for (const kind of kinds.filter(isDue)) {
      const shuffled = shuffledVictims(kind, settings, random)
      if (kind === 'partition') {
        for (const action of partitionOf(shuffled, atMicros === 0, random))
          faults.push({ action, atMicros, forMicros })
        continue
      }
      if (isExtraFaultKind(kind)) {
        // A second emptied node could take the last copy of a write with it.
        if (kind === 'disk-loss' && faults.some(({ action }) => action.kind === kind)) continue
        const target: Target =
          kind === 'transfer'
            ? { kind: 'non-leader' }
            : { kind: 'nodes', nodes: shuffled.slice(0, 1) }
        // At the start there is nothing to save or lose, and nobody leads.
        const halfMicros = 1_000 * Math.floor(forMicros / 2_000)
        faults.push(extraFault(kind, target, atMicros + halfMicros, forMicros - halfMicros, random))
        continue
      }
      const target = { kind: 'nodes', nodes: victimsOf(shuffled, atMicros === 0, random) } as const
      const isInStep = kind !== 'pause' && random.bernoulli(0.5)
      const timing = timingOf(atMicros, isInStep ? random.pick(stepTriggers) : undefined)
      faults.push({ ...nodeFault(kind, target), ...timing, forMicros })
    }
    atMicros += forMicros + gapMicros()
  }
  return faults
}

/** The nodes that a fault of this kind may strike, in a random order. In a system, some faults also concern the clients' hosts. */
export function shuffledVictims(kind: string, settings: TestSettings, random: Random): NodeId[] {
  return random.shuffle(eligibleHosts(kind, settings, random).map(numberOf))
}

function eligibleHosts(kind: string, settings: TestSettings, random: Random): readonly string[] {
  const { nodeIds, availability } = settings
  const { servers, clients } = hostsOf(settings)
  if (kind === 'kill' || kind === 'power-loss' || kind === 'disk-loss')
    return servers.filter((host) => mayRestart(settings, host))
  if (servers.length === nodeIds.length) return servers
  if (kind === 'reset') return nodeIds
  if (kind === 'partition')
    return servers.length === 1 || random.bernoulli(1 / 3) ? nodeIds : servers
  // The requests of a paused client time out, which says nothing about the availability of the servers.
  const mayPauseClients = kind === 'pause' && availability === undefined
  return mayPauseClients && random.bernoulli(1 / 3) ? clients : servers
}

export function nodeFault(
  kind: 'kill' | 'power-loss' | 'pause',
  target: Target,
): Pick<TestFault, 'action' | 'losesPower'> {
  const action = { kind: kind === 'pause' ? 'pause' : 'crash', target } as const
  return kind === 'power-loss' ? { action, losesPower: true } : { action }
}

export function extraFault(
  kind: Exclude<ExtraFaultKind, 'shutdown'>,
  target: Target,
  atMicros: Micros,
  forMicros: Micros,
  random: Random,
): TestFault {
  if (kind === 'snapshot' || kind === 'transfer' || kind === 'reset')
    return { action: { kind, target }, atMicros, forMicros: undefined }
  const sign = random.pick([-1, 1])
  const choices: { readonly [name in typeof kind]: readonly TestAction[] } = {
    members: [{ kind: 'remove', target }],
    'disk-loss': [{ kind: 'disk-loss', target }],
    'disk-slow': [
      { kind: 'disk-slow', target, factor: random.pick([5, 20, 100]) },
      { kind: 'disk-stall', target },
    ],
    clock: [
      { kind: 'clock', target, jumpMicros: sign * random.pick([200_000, 2_000_000, 60_000_000]) },
      { kind: 'drift', target, ppm: sign * random.pick([10_000, 300_000]) },
    ],
  }
  return { action: random.pick(choices[kind]), atMicros, forMicros }
}

/** At a time, or at the first trigger after it. */
export function timingOf(atMicros: Micros, trigger: string | undefined): Timing {
  if (trigger === undefined) return { atMicros }
  return {
    atMicros: 0,
    chain: { waits: [atMicros, { trigger, isSameNode: false }], repeats: false },
  }
}

const sorted = (nodes: readonly NodeId[]) => nodes.toSorted((one, other) => one - other)

/** Cuts off one node, a third or half of them, or lets each node hear only its neighbours in a ring. */
export function partitionOf(
  shuffled: readonly NodeId[],
  isFirst: boolean,
  random: Random,
): FaultAction[] {
  const { length } = shuffled
  if (length < 2) return []
  const sizes = [1, Math.floor((length - 1) / 3), Math.floor(length / 2)]
  // A short test may have only one partition, and in a ring messages still find a way around.
  const size = random.pick(isFirst ? sizes : [...sizes, undefined])
  // With fewer than four nodes, a node's neighbours are all the others.
  if (size !== undefined || length < 4) {
    const cutOff = size || 1
    return [
      {
        kind: 'partition',
        groups: [sorted(shuffled.slice(0, cutOff)), sorted(shuffled.slice(cutOff))],
      },
    ]
  }
  const reach = Math.ceil(Math.floor(length / 2) / 2)
  return shuffled.map((node, index) => {
    const isFar = (_: NodeId, other: number) =>
      Math.min(Math.abs(index - other), length - Math.abs(index - other)) > reach
    return { kind: 'cut', from: [node], to: sorted(shuffled.filter(isFar)) }
  })
}

/** One node, a minority, a majority or all. A cluster that is down from the start would have nothing to lose. */
export function victimsOf(shuffled: readonly NodeId[], isFirst: boolean, random: Random): NodeId[] {
  const { length } = shuffled
  const few = [1, Math.max(1, Math.floor((length - 1) / 2))]
  const count = random.pick(isFirst ? few : [...few, Math.floor(length / 2) + 1, length])
  return sorted(shuffled.slice(0, count))
}
