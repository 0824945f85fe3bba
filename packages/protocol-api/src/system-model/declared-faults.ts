import { channelFaultsOf } from '../contract/channels.ts'
import type { Protocol } from '../contract/index.ts'
import { ClusterSizes } from './cluster-sizes.ts'
import { hasNodesThat } from './node-faults.ts'
import { worldFaultsOf } from './world-faults.ts'

/** The kinds of fault that a declaration can allow, each with its words in reports. Every engine notes those that it makes. */
export const faultWords = {
  crash: 'crashes',
  restart: 'restarts',
  lostWrite: 'a crash before a write reaches the disk',
  lostWithSender: "a crash that loses the sender's messages in flight",
  loss: 'lost messages',
  duplication: 'duplicated messages',
  reordering: 'reordered messages',
  delay: 'message delays',
  byzantine: 'Byzantine nodes',
  drift: 'clocks that drift',
  jump: 'clocks that jump',
} as const

export type DeclaredFault = keyof typeof faultWords

/**
 * The kinds of fault that a protocol says it tolerates, in the order of `faultWords`.
 * @param onlyNodes the size that the user has asked for
 */
export function declaredFaultsOf(protocol: Protocol, onlyNodes?: number): DeclaredFault[] {
  const { family, clocks, node, messagesSurviveSender } = protocol
  const { lose, duplicate, reorder } = channelFaultsOf(protocol)
  const sizes = new ClusterSizes(protocol, onlyNodes)
  const restart = hasNodesThat('recover', protocol)
  const crash = restart || sizes.simulated.some((nodes) => worldFaultsOf(protocol, nodes).stops > 0)
  const sends = node.schema.message.kinds.length > 0
  const declared: { readonly [Fault in DeclaredFault]: boolean } = {
    crash,
    restart,
    lostWrite: restart && node.schema.record.kinds.length > 0,
    // On a lossy channel, it is a crash and some lost messages.
    lostWithSender: crash && sends && !lose && !messagesSurviveSender,
    loss: sends && lose,
    duplication: sends && duplicate,
    reordering: sends && reorder,
    delay: sends,
    byzantine: family !== 'crash' && family !== 'model' && sizes.tolerating(1).length > 0,
    drift: clocks.largestDriftPpm > 0,
    jump: clocks.largestJumpMicros > 0,
  }
  return (Object.keys(faultWords) as DeclaredFault[]).filter((fault) => declared[fault])
}
