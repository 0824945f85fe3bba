import { hasOnlyOwnCommands } from '@quorate/properties/specification/own-commands'
import type { Protocol, Random } from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import {
  drawExtremeDrifts,
  extremeClockErrors,
} from '@quorate/protocol-api/system-model/clock-errors'
import { isDerived } from '@quorate/protocol-api/system-model/derived-members'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { Scenario } from './scenario.ts'

// The declaration does not say how long a lease is, so these durations cover leases of up to about a minute.
const pauseSeconds = [1, 1, 1, 3, 10, 30]
const outageSeconds = [3, 15, 45, 90]

const pausingShare = 0.25
const outageShare = 0.2
/** With this many clients, one asks for a lease at about the time at which another's ends. */
const contendingClients = 5
const pausesPerRun = 20
/** During an outage, each client sends about this many requests. */
const requestsPerOutage = 20

/**
 * Takes some chaos runs to the limits of the declaration: clocks that drift as fast as it allows, clients that pause
 * for longer than a lease, and a node that is paused or cut off for that long.
 * @param settled the size that the user has set, and whether the user has set the pace of clients or the duration
 */
export function withExtremes(
  settings: Partial<Scenario>,
  protocol: Protocol & { readonly defaultNodes: number },
  settled: { readonly nodes: number | undefined; readonly isPaced: boolean },
  random: Random,
): Partial<Scenario> {
  const nodes = settled.nodes ?? settings.nodes ?? protocol.defaultNodes
  const { faults = [] } = settings
  // An author's own swarm settings may state assumptions, such as a single client.
  const mayChangeLoad = !settled.isPaced && isDerived(protocol, 'swarmSettings')
  const long = mayChangeLoad ? drawLongWait(protocol, nodes, random) : undefined
  const maxPpm = extremeClockErrors(protocol).driftPpm
  // Drift matters most to a holder that keeps a lease to its end.
  const drifts = maxPpm > 0 && random.bernoulli(long ? 0.8 : 0.25)
  if (!long && !drifts) return settings
  const ofDrift = drifts ? driftFaults(drawExtremeDrifts(maxPpm, nodes, random)) : []
  return { ...settings, ...long, faults: [...faults, ...(long?.faults ?? []), ...ofDrift] }
}

/** The standard clients never pause, so a long run of theirs would have too many events. */
function drawLongWait(
  protocol: Protocol,
  nodes: number,
  random: Random,
): Partial<Scenario> | undefined {
  const { node, shape, synchrony, longestOutageMicros } = protocol
  if (extendsBuiltIn(node) || shape === 'chain' || !hasOnlyOwnCommands(protocol)) return undefined
  if (random.bernoulli(pausingShare)) {
    const seconds = random.pick(pauseSeconds)
    const duration = `${pausesPerRun * seconds}s`
    return { thinkTime: `${seconds}s`, clients: contendingClients, for: duration }
  }
  const mayBeCutOff = synchrony !== 'synchronous' && !longestOutageMicros && nodes > 1
  return mayBeCutOff && random.bernoulli(outageShare)
    ? longOutage(protocol, nodes, random)
    : undefined
}

/** A node is paused, or loses contact with the others. Its clock may also go back, so that its lease seems to last longer. */
function longOutage(protocol: Protocol, nodes: number, random: Random): Partial<Scenario> {
  const seconds = random.pick(outageSeconds)
  const node = random.below(nodes)
  const isPartitioned = channelFaultsOf(protocol).lose && random.bernoulli(0.5)
  const outage = isPartitioned ? `partition:${node}|rest` : `pause:${node}`
  const maxJumpMicros = Math.min(extremeClockErrors(protocol).jumpMicros, seconds * 1_000_000)
  const jumpMicros = random.bernoulli(0.7) ? maxJumpMicros : 0
  // A real clock never goes back below 0, and the slowest simulated one runs at half speed.
  const earliestMs = Math.ceil((2 * jumpMicros) / 1_000)
  const atMs = earliestMs + Math.round(random.uniform(100, 500) * seconds)
  return {
    thinkTime: `${Math.round((1_000 * seconds) / requestsPerOutage)}ms`,
    clients: contendingClients,
    // Chaos heals a run after 60% of it.
    for: `${3_000 * seconds + 2 * earliestMs}ms`,
    faults: [
      `${outage}@${atMs}ms+${seconds}s`,
      ...(jumpMicros > 0 ? [`clock:${node}:-${formatDuration(jumpMicros)}@${atMs}ms`] : []),
    ],
  }
}

/** The faults that give each node its drift from time 0. */
export function driftFaults(drifts: readonly number[]): string[] {
  return [...new Set(drifts)].map((ppm) => {
    const nodes = drifts.flatMap((drift, node) => (drift === ppm ? [node] : []))
    return `drift:${nodes.length === drifts.length ? 'all' : nodes.join(',')}:${ppm}ppm@0s`
  })
}

/** Loses some messages of `start()` in one run of five, since the timed faults of chaos come after those have arrived. */
export function withLossAtStart(
  settings: Partial<Scenario>,
  protocol: Protocol,
  random: Random,
): Partial<Scenario> {
  const { shape, synchrony, longestOutageMicros } = protocol
  const mayLose =
    channelFaultsOf(protocol).lose && synchrony !== 'synchronous' && !longestOutageMicros
  // The default settings of a single decision already begin with a fault.
  const isNeeded = isDerived(protocol, 'swarmSettings') && shape !== 'decision' && shape !== 'chain'
  if (!mayLose || !isNeeded || !random.bernoulli(0.2)) return settings
  return { ...settings, faults: [...(settings.faults ?? []), 'loss:50%@0s+1ms'] }
}
