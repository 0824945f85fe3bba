import type { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import { type Leases, maxLeaseMicros } from '../../messages/workload.ts'
import { between, holder } from '../planned-faults.ts'
import { type TestSettings, workloadNamed } from '../settings.ts'
import type { TestFault } from '../test-fault.ts'
import { type Draft, type Draw, fixedLimitMicros } from './draft.ts'
import {
  type OutageKind,
  outagesBeforeActions,
  outagesBeforeRelease,
  outagesOfHolder,
  outagesOfOthers,
  withSessionResets,
} from './lease-outage-kinds.ts'

// A lock or an election shows its bugs only when a lease ends at a bad moment, and the other faults of a search are
// shorter than most leases.

/** Most seeds have two outages. A seed that stalls actions has more, since a system may have several locks. */
const outagesPerSeedForActions = 4
/** The lengths of an outage. The longer one outlasts the point at which a library gives its lease up, and a long job. */
const [shortLeases, longLeases] = [1.2, 3.5]
/** The next holder needs some time to notice that the lease has ended, and to act. */
const extraRangeMs = [3_000, 5_000] as const
/** After an outage, the hosts get this long to react before the next outage. */
const gapMicros = 3 * microsPerSecond
/** Requests have their full rate for this long around the start and the end of an outage. */
const marginMicros = 1_500_000
/** Otherwise they come in short bursts. */
const [burstMicros, sparseBurstMicros] = [300_000, 100_000]
const burstsPerLease = 10
/** In leases: how long the stall of a successor lasts, and how long before the end of the outage it may begin. */
const [successorLeases, successorLeadLeases] = [0.65, 0.25]

/** The lock service needs a leader of its own before the candidates can line up. */
function firstMicrosOf({ election }: Leases): Micros {
  return (election ? 5 : 1) * microsPerSecond
}

/** The length of an outage that outlasts the lease. */
export function outlasting(leases: Leases, random: Random, inLeases = shortLeases): Micros {
  return (
    1_000 * Math.ceil((inLeases * maxLeaseMicros(leases)) / 1_000) +
    between(random, ...extraRangeMs)
  )
}

/** The time limit into which an outage of the shorter kind always fits. */
function minLimitMicros(leases: Leases): Micros {
  return (
    firstMicrosOf(leases) +
    shortLeases * maxLeaseMicros(leases) +
    1_000 * extraRangeMs[1] +
    gapMicros
  )
}

const leasesOf = ({ workload }: TestSettings) => workloadNamed(workload).system?.leases as Leases

export function drawStalledActions(draw: Draw): Draft | undefined {
  const { settings, turn } = draw
  const kinds = outagesBeforeActions(settings)
  const kind = kinds[turn % 3 === 1 ? kinds.length - 1 : 0] as OutageKind
  return outagesInTurn(
    draw,
    leasesOf(settings).lock?.isUnfenced
      ? outagesBeforeRelease(kind, outagesPerSeedForActions, turn)
      : withSessionResets(settings, Array<OutageKind>(outagesPerSeedForActions).fill(kind)),
  )
}

export function drawHolderOutages(draw: Draw): Draft | undefined {
  const kinds = outagesOfHolder(draw.settings)
  return outagesInTurn(draw, [kinds[draw.turn % kinds.length] as OutageKind, changeOfHolder(draw)])
}

export function drawOtherOutages(draw: Draw): Draft | undefined {
  const kinds = outagesOfOthers(draw.settings, draw.random)
  const first = kinds[draw.turn % kinds.length]
  return first && outagesInTurn(draw, [first, changeOfHolder(draw)], true)
}

/** What the first outage has broken may show only when the holder changes. A crash could undo the damage. */
function changeOfHolder({ settings, random }: Draw): OutageKind {
  const kinds = outagesOfHolder(settings)
  const gentle = kinds.filter(
    ({ action, triggers }) => action.kind !== 'crash' && (leasesOf(settings).lock || !triggers),
  )
  return random.pick(gentle.length > 0 ? gentle : kinds)
}

/**
 * Outages that come one after another, and each outlast the lease. No other fault strikes meanwhile, since a restart of a
 * confused host would hide the bug.
 * @param isOfOthers whether the first strikes another host than the holder
 */
function outagesInTurn(
  draw: Draw,
  kinds: readonly OutageKind[],
  isOfOthers = false,
): Draft | undefined {
  const { settings, isRepeat, random } = draw
  const leases = leasesOf(settings)
  const leaseMicros = maxLeaseMicros(leases)
  const firstMicros = firstMicrosOf(leases)
  const limitMicros = fixedLimitMicros(draw)
  const mayBeLong = limitMicros > minLimitMicros(leases) + longLeases * leaseMicros
  // The first seeds find the common bugs, and a shorter outage is quicker to shrink.
  const inLeases =
    mayBeLong && (isOfOthers || (isRepeat && random.bernoulli(1 / 3))) ? longLeases : shortLeases
  const forMicros = outlasting(leases, random, inLeases)
  // After its restart, a service may wait for the old leases to end.
  const stallsSuccessor = kinds.some((kind) => kind.stallsSuccessor)
  const periodMicros = forMicros + gapMicros + (isOfOthers || stallsSuccessor ? leaseMicros : 0)
  const count = Math.min(kinds.length, Math.floor((limitMicros - firstMicros) / periodMicros))
  // Some bugs need the lock to be free when its former holder wakes up.
  const isSparse = kinds.length < outagesPerSeedForActions && random.bernoulli(2 / 3)
  const burstPeriodMicros = Math.max(microsPerSecond, leaseMicros / burstsPerLease)
  if (count < 1) return undefined
  return {
    faults: kinds
      .slice(0, count)
      .flatMap((kind, i) => faultsOf(kind, firstMicros + i * periodMicros, forMicros, leases)),
    endMicros: firstMicros + count * periodMicros,
    settings: { randomFaults: settings.randomFaults },
    keepsRequestAt(atMicros) {
      if (isSparse) return atMicros % burstPeriodMicros < sparseBurstMicros
      const micros = (atMicros - firstMicros) % periodMicros
      const isAfter = atMicros >= firstMicros + count * periodMicros
      const isNearEdge = micros < marginMicros || Math.abs(micros - forMicros) < marginMicros
      return isAfter || isNearEdge || micros % burstPeriodMicros < burstMicros
    },
  }
}

function faultsOf(
  { stallsSuccessor, resetsConnections, ...kind }: OutageKind,
  atMicros: Micros,
  forMicros: Micros,
  { lock }: Leases,
): TestFault[] {
  const outage = faultOf(kind, atMicros, forMicros)
  const reset = { action: { kind: 'reset', target: holder }, forMicros: undefined } as const
  if (resetsConnections) return [outage, { ...outage, ...reset }]
  if (!stallsSuccessor || !lock) return [outage]
  const microsOf = (leases: number) => 1_000 * Math.ceil((leases * lock.leaseMicros) / 1_000)
  const stallMicros = atMicros + forMicros - microsOf(successorLeadLeases)
  const stall = { ...kind, triggers: ['acting'] }
  return [outage, faultOf(stall, stallMicros, microsOf(successorLeases))]
}

function faultOf(
  { triggers = [], ...fault }: OutageKind,
  atMicros: Micros,
  forMicros: Micros,
): TestFault {
  if (triggers.length === 0) return { ...fault, atMicros, forMicros }
  const waits = triggers.map((trigger) => ({ trigger, isSameNode: false }))
  return {
    ...fault,
    atMicros: 0,
    chain: { waits: [atMicros, ...waits], repeats: false },
    forMicros,
  }
}
