import { parameterValues } from '@quorate/protocol-api'
import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { nakamoto } from '@quorate/protocols/nakamoto/nakamoto.declaration'
import type { NetworkProfile } from '@quorate/simulator/simulation/network/profile'
import { noCosts } from '@quorate/simulator/simulation/node/costs'
import { instantDisk } from '@quorate/simulator/simulation/node/disk'
import { Simulator } from '@quorate/simulator/simulation/simulator'
import { KeyValueStore } from '@quorate/state-machines/key-value-store'

/** Bitcoin's regtest: its difficulty never changes, so the hash power is all that decides. */
const constantDifficulty = 1
/**
 * Blocks spread within milliseconds here, so that two honest miners almost never find one at the
 * same time.
 */
const spacingSeconds = 600

/** The configuration of a mining measurement. */
export interface MiningConfig {
  /** Each node's share of the hash power; node 0 is the attacker. */
  readonly hashShares: readonly number[]
  /** The attack that node 0 runs (default: it is honest). */
  readonly attack?: string
  readonly parameters?: { readonly [name: string]: number }
  /** Default: links of 1 ms, and of 1 µs for node 0. */
  readonly network?: NetworkProfile
}

/** A simulation of miners that runs the real protocol with no clients, faults or processing costs. */
export function miningSimulator(config: MiningConfig, seed: number): Simulator {
  const { hashShares, attack } = config
  const parameters = parameterValues(nakamoto.node.schema.parameters, {
    chain: constantDifficulty,
    targetSpacingSeconds: spacingSeconds,
    ...config.parameters,
  })
  const total = nakamoto.initialHashesPerSecond?.(parameters) ?? 0
  return new Simulator({
    protocol: nakamoto,
    node: Nakamoto,
    nodes: hashShares.length,
    clients: 0,
    seed,
    parameters,
    network: config.network ?? attackersNetwork(hashShares.length),
    synchrony: { kind: 'measured' },
    costs: noCosts,
    disk: instantDisk,
    clockOffsetMicros: 0,
    clockDriftPpm: 0,
    hashesPerSecond: hashShares.map((share) => share * total),
    passing: 'reference',
    machine: () => new KeyValueStore(),
    byzantine: new Map(attack === undefined ? [] : [[0, { kind: 'attack', name: attack }]]),
    checkers: [],
    recordTrace: false,
  })
}

/**
 * A full mesh in which messages take a millisecond, or a microsecond to and from node 0. The attacker
 * therefore receives every block first, and its immediate response arrives first, so it controls how
 * races end.
 */
export function attackersNetwork(nodes: number): NetworkProfile {
  const ids = Array.from({ length: nodes }, (_, node) => node)
  return {
    name: 'attacker',
    summary: 'a mesh with links of 1 ms, those of node 0 of 1 µs',
    regions: ids.map(String),
    latency: ids.map((from) =>
      ids.map((to) => ({ kind: 'constant', micros: from === 0 || to === 0 ? 1 : 1_000 })),
    ),
    uploadBitsPerSecond: ids.map(() => Number.POSITIVE_INFINITY),
    downloadBitsPerSecond: ids.map(() => Number.POSITIVE_INFINITY),
    placement: { kind: 'roundRobin' },
    topology: { kind: 'mesh' },
    ordered: true,
  }
}
