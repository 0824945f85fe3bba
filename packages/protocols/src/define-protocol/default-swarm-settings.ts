import type { Protocol, Random } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'
import { hasBlockInterval } from '@quorate/protocol-api/system-model/block-interval'
import {
  ClusterSizes,
  type SizeDeclaration,
} from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { nodesThat } from '@quorate/protocol-api/system-model/node-faults'
import type { FaultDeclaration } from '@quorate/protocol-api/system-model/world-faults'
import { longestWaitOf } from './chain-assumptions.ts'

type Assumptions = SizeDeclaration &
  FaultDeclaration &
  Pick<
    Protocol,
    'family' | 'finality' | 'longestOutageMicros' | 'blockIntervalMicros' | 'requests'
  > & {
    readonly node: Pick<Protocol['node'], 'schema'>
  }

/**
 * Small clusters, on fast and slow networks. A protocol that decides within a few round trips must be hit
 * within them, so in half of the runs nodes crash early and briefly, if the protocol lets them restart.
 */
export function defaultSwarmSettings(
  random: Random,
  protocol: Assumptions,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const crashes = random.bernoulli(0.5) ? 0 : 1 + random.below(6)
  const drawnNodes = random.pick(new ClusterSizes(protocol).simulated)
  const nodes = settled?.nodes ?? drawnNodes
  const restarting = mayRestart(protocol) ? nodesThat('recover', protocol, nodes) : []
  const target = () => ([0, nodes].includes(restarting.length) ? 'random' : random.pick(restarting))
  const network = random.pick(['lan', 'zones', 'wan'])
  const disk = random.pick(['default', 'default', '20ms'])
  const restarts = Array.from(
    { length: crashes },
    () => `crash:${target()}@${random.below(1_000)}ms+${random.pick([1, 20, 200])}ms`,
  )
  // A message waits for its sender's disk, so a slow disk would break the bound on delays.
  const needsTimelyMessages = hasDelayBound(protocol)
  return {
    nodes,
    network,
    ...(protocol.shape === 'chain' ? chainSettings(random, protocol) : { for: '10s' }),
    disk: needsTimelyMessages ? 'default' : disk,
    faults: [...(restarting.length > 0 ? restarts : []), ...firstRoundFaults(random, protocol)],
  }
}

/** A run of a chain has 100 block intervals by default, whatever its parameters. Chaos scales with that. */
function chainSettings(random: Random, protocol: Assumptions) {
  return {
    ...(!hasBlockInterval(protocol) && { for: '100s' }),
    ...(protocol.requests.submit && { awaits: random.pick(['included', longestWaitOf(protocol)]) }),
  }
}

/** With stake, the longest outage also limits how long a node may be down, and it depends on the parameters. */
function mayRestart({ family, longestOutageMicros }: Assumptions): boolean {
  return !(family === 'proof-of-stake' && longestOutageMicros)
}

/**
 * Most single decisions are made in the first round, before any other fault, and then the view change or
 * recovery is never tested. So most runs begin with a fault that makes that round fail.
 */
function firstRoundFaults(random: Random, protocol: Assumptions): string[] {
  const { shape, synchrony, longestOutageMicros, node } = protocol
  const mayTimeOut = synchrony !== 'synchronous' && node.schema.timers.length > 0
  if (shape !== 'decision' || !mayTimeOut || longestOutageMicros || random.bernoulli(0.1)) return []
  const durationMs = random.pick([600, 1_200, 2_500, 4_000])
  // Node 0 leads first in most protocols. If only its incoming messages are cut, the others accept its proposal,
  // but it never learns that.
  const fault = channelFaultsOf(protocol).lose
    ? random.pick([
        'isolate:0',
        'isolate:0',
        'cut:rest>0',
        'cut:rest>0',
        'cut:rest>0',
        'isolate:all',
        'loss:60%',
      ])
    : random.pick(['pause:0', `delay:${durationMs / 2}ms`])
  return [`${fault}@0s+${durationMs}ms`]
}
