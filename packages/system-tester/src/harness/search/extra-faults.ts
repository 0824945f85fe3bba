import type { Random } from '@quorate/primitives/random'
import { addAll, type Micros, type NodeId } from '@quorate/protocol-api'
import type { Target } from '@quorate/simulator/simulation/faults/fault'
import {
  between,
  extraFault,
  instantMicros,
  leader,
  nodeFault,
  timingOf,
} from '../planned-faults.ts'
import type { ExtraFaultKind, FaultKind } from '../settings.ts'
import { earliestMicros, isOperatorKind, type TestFault } from '../test-fault.ts'

// The operator's requests, the resets, and the faults of disks and clocks, which come on top of a run's mixed faults.

/** A fault that lasts this long outlasts a typical election timeout. */
const minOutageMicros = 2_000_000
const microsPerReset = 4_000_000

/** Shutdowns have a schedule of their own. */
type Extra = Exclude<ExtraFaultKind, 'shutdown'>

interface Swarm {
  readonly nodes: readonly NodeId[]
  readonly randomFaults: readonly FaultKind[]
  /** The plan's other faults. */
  readonly others: readonly TestFault[]
  readonly endMicros: Micros
}

/** In half of the seeds, the operator reacts to the other faults. Otherwise the two only overlap by chance. */
export function extraFaults(kind: Extra, swarm: Swarm, random: Random): TestFault[] {
  if (kind === 'reset') return resets(swarm, random)
  const reacts = random.split('reacts').bernoulli(0.5)
  const outages = swarm.others.filter(({ forMicros = 0 }) => forMicros >= minOutageMicros)
  if (reacts && outages.length > 0) {
    if (kind === 'snapshot' || kind === 'members')
      return outages.map((outage) => requestAfterElection(kind, outage, swarm, random))
    if (kind === 'transfer')
      return outages.flatMap((outage) => repeatedTransfer(outage, swarm, random))
  }
  return independentFaults(kind, swarm, random)
}

/** A connection may exist only during a request, so half of the resets come just after the host has sent something. */
function resets({ nodes, endMicros }: Swarm, random: Random): TestFault[] {
  return Array.from({ length: Math.ceil(endMicros / microsPerReset) }, () => ({
    action: { kind: 'reset', target: { kind: 'nodes', nodes: [random.pick(nodes)] } },
    ...timingOf(
      between(random, endMicros / 10_000, endMicros / 1_000),
      random.bernoulli(0.5) ? 'send' : undefined,
    ),
    forMicros: undefined,
  }))
}

/** A new leader has committed little of its own yet, and the old one may still have entries that conflict. */
function requestAfterElection(
  kind: 'snapshot' | 'members',
  outage: TestFault,
  { nodes }: Swarm,
  random: Random,
): TestFault {
  const target: Target =
    kind === 'snapshot' ? leader : { kind: 'nodes', nodes: [random.pick(nodes)] }
  const delayMicros = between(random, 0, random.pick([100, 300, 600]))
  const waits = [earliestMicros(outage), { trigger: 'elected', isSameNode: false }, delayMicros]
  return {
    ...extraFault(kind, target, 0, between(random, 10, 4_000), random),
    chain: { waits, repeats: false },
  }
}

/** A transfer to a node that cannot be reached fails, and an operator then asks again. */
function repeatedTransfer(outage: TestFault, swarm: Swarm, random: Random): TestFault[] {
  const target: Target = { kind: 'nodes', nodes: [random.pick(swarm.nodes)] }
  const faults: TestFault[] = []
  let atMicros = earliestMicros(outage) + between(random, 1, 500)
  for (let left = 1 + random.below(3); ; left -= 1) {
    faults.push({ action: { kind: 'transfer', target }, atMicros, forMicros: undefined })
    if (left === 0) return [...faults, ...interruption('transfer', atMicros, swarm, random)]
    atMicros += between(random, 300, 1_500)
  }
}

function independentFaults(kind: Extra, swarm: Swarm, random: Random): TestFault[] {
  const { nodes, others, endMicros } = swarm
  const faults: TestFault[] = []
  // A second emptied node could take the last copy of a write with it.
  const maxCount = kind === 'disk-loss' ? 1 : Number.POSITIVE_INFINITY
  for (let due = between(random, 2_500, 5_000); due < endMicros && faults.length < maxCount; ) {
    // Half of them come just before another fault, which then interrupts them.
    const near = others.map(earliestMicros).find((micros) => micros > due && micros < due + 3e6)
    const atMicros =
      near !== undefined && random.bernoulli(0.5) ? near - between(random, 1, 100) : due
    const forMicros = random.bernoulli(0.4)
      ? between(random, 10, 500)
      : between(random, 1_500, 4_000)
    const node: Target = { kind: 'nodes', nodes: [random.pick(nodes)] }
    const target =
      kind === 'transfer' ? ({ kind: 'non-leader' } as const) : random.pick([node, node, leader])
    const fault = extraFault(
      kind,
      kind === 'snapshot' && random.bernoulli(0.3) ? { kind: 'all' } : target,
      atMicros,
      forMicros,
      random,
    )
    faults.push(fault)
    const { action } = fault
    if (isOperatorKind(action.kind) && random.bernoulli(0.5))
      addAll(faults, interruption(action.kind, atMicros, swarm, random))
    due = atMicros + (fault.forMicros ?? 0) + between(random, 1_000, 4_000)
  }
  return faults
}

/** A fault that strikes while a request is being carried out. */
function interruption(
  trigger: string,
  atMicros: Micros,
  { randomFaults }: Swarm,
  random: Random,
): TestFault[] {
  const kinds = randomFaults.filter(
    (name) => name === 'kill' || name === 'power-loss' || name === 'pause' || name === 'partition',
  )
  if (kinds.length === 0) return []
  const kind = random.pick(kinds)
  const isCrash = kind === 'kill' || kind === 'power-loss'
  const target =
    trigger !== 'snapshot' && random.bernoulli(0.5) ? leader : ({ kind: 'it' } as const)
  const write = { trigger: 'write', isSameNode: true }
  const delay =
    isCrash && random.bernoulli(0.7)
      ? new Array<typeof write>(1 + random.below(6)).fill(write)
      : [between(random, 0, random.pick([5, 50, 200]))]
  return [
    {
      ...(kind === 'partition' ? { action: { kind: 'isolate', target } } : nodeFault(kind, target)),
      atMicros: 0,
      chain: {
        waits: [atMicros - 1_000, { trigger, isSameNode: false }, ...delay],
        repeats: false,
      },
      forMicros: isCrash && random.bernoulli(0.7) ? instantMicros : between(random, 100, 3_000),
    },
  ]
}
