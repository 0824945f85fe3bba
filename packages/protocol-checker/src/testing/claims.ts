// Properties of a quiet probe that only one kind of fault makes false. An engine must refute a claim if the declaration
// allows that fault, and must not refute it otherwise.
import type { LivenessGoal, NodeId } from '@quorate/protocol-api'
import type { Monitor, MonitorEvent, Observer } from '@quorate/protocol-api/contract/specification'
import {
  allowedChannelFaults,
  type CrashKinds,
  everyCrash,
  type Group,
  groupsOf,
  mayCrash,
  mayRestart,
  mayStayDown,
  possibleSizes,
} from './declared-model.ts'
import { type Dispatch, type Receipt, roundMicros } from './probe-node.ts'
import { type ProbeProperties, senderGroup } from './probe-protocol.ts'
import type { Declaration } from './random-declaration.ts'

export interface Claim {
  readonly property: string
  readonly goal?: Omit<LivenessGoal, 'property'>
  readonly monitor?: Omit<Monitor, 'property'>
}

interface Deliveries {
  /** By sequence number: when each message was sent that has not arrived, although it is expected to. */
  readonly pending: Map<number, number>
  readonly crashed: Set<NodeId>
}

/**
 * Follows the messages of a quiet probe. None is expected to reach a receiver that has crashed or is Byzantine.
 * @param excusesSender whether a crash of the sender also excuses its messages
 * @param judge is called after each output
 */
function followDeliveries(
  excusesSender: boolean,
  judge?: (state: Deliveries, event: MonitorEvent, receipt?: Receipt) => string | undefined,
) {
  return {
    initial: { pending: new Map(), crashed: new Set(), link: [] },
    crashed(state, { node }) {
      state.crashed.add(node)
      const [from, to] = state.link
      if (node === to || (excusesSender && node === from)) state.pending.clear()
    },
    output(state, event) {
      const { node, output, byzantine, nowMicros } = event
      if (output.kind !== 'custom') return undefined
      if (output.name === 'sent') {
        const { to, sequence } = output.value as unknown as Dispatch
        state.link = [node, to]
        if (!state.crashed.has(to) && !byzantine.includes(to))
          state.pending.set(sequence, nowMicros)
      }
      const receipt = output.name === 'received' ? (output.value as unknown as Receipt) : undefined
      if (receipt && receipt.from === state.link[0]) state.pending.delete(receipt.sequence)
      return judge?.(state, event, receipt)
    },
  } satisfies Observer<Deliveries & { link: NodeId[] }, unknown, unknown, string | undefined>
}

const nothingIsPending = ({ state }: { state: Deliveries }) => state.pending.size === 0

export const delivery: Claim = {
  property: 'a message arrives unless its sender or its receiver crashes',
  goal: { ...followDeliveries(true), eventually: nothingIsPending },
}

const deliveryDespiteCrash: Claim = {
  property: 'a message arrives unless its receiver crashes',
  goal: { ...followDeliveries(false), eventually: nothingIsPending },
}

const noGap: Claim = {
  property: 'no message is skipped',
  monitor: followDeliveries(false, ({ pending }, _, receipt) =>
    receipt && [...pending.keys()].some((sequence) => sequence < receipt.sequence)
      ? 'a later message arrived first'
      : undefined,
  ),
}

const timelyDelivery: Claim = {
  property: 'a message arrives within its round',
  monitor: followDeliveries(false, ({ pending }, { nowMicros }) =>
    [...pending.values()].some((sentMicros) => nowMicros - sentMicros > roundMicros / 2)
      ? 'a message is overdue'
      : undefined,
  ),
}

const everyNodeReturns: Claim = {
  property: 'every crashed node restarts',
  goal: {
    initial: { down: new Set<NodeId>() },
    crashed: ({ down }, { node }) => void down.add(node),
    restarted: ({ down }, { node }) => void down.delete(node),
    eventually: ({ state }) => state.down.size === 0,
  },
}

function enoughNodesReturn(declaration: Declaration): Claim {
  return {
    property: 'no more nodes stay faulty than the protocol tolerates',
    goal: {
      eventually({ nodes }) {
        const [some] = nodes.values()
        const groups = some && groupsOf(declaration, some.host.nodes.length)
        const isWithinBound = ({ members, tolerated }: Group) =>
          members.filter((id) => !nodes.has(id)).length <= tolerated
        return groups?.every(isWithinBound) ?? false
      },
    },
  }
}

export function propertiesOf(claims: readonly Claim[]): ProbeProperties {
  return {
    goals: claims.flatMap(({ property, goal }) => (goal ? { property, ...goal } : [])),
    monitors: claims.flatMap(({ property, monitor }) => (monitor ? { property, ...monitor } : [])),
  }
}

/** The claims that make sense for this declaration, each with whether a cluster of this size can violate it. */
function claimsAt(declaration: Declaration, size: number, crashes: CrashKinds) {
  const { lose, reorder } = allowedChannelFaults(declaration)
  const groups = groupsOf(declaration, size) ?? []
  const sender = senderGroup(declaration, size) as Group
  const losesWithSender = !declaration.messagesSurviveSender && mayCrash(sender, crashes)
  const claims: [claim: Claim, isFalse: boolean][] = [
    [delivery, lose],
    [everyNodeReturns, crashes.forGood && groups.some(mayStayDown)],
    [enoughNodesReturn(declaration), false],
  ]
  if (!lose) claims.push([deliveryDespiteCrash, losesWithSender])
  if (!lose && !reorder) claims.push([noGap, losesWithSender && mayRestart(sender, crashes)])
  if (declaration.synchrony === 'synchronous')
    claims.push([timelyDelivery, lose || losesWithSender])
  return claims
}

/** The claims that hold in every run that the declaration allows. */
export function trueClaims(declaration: Declaration): Claim[] {
  return claimsAtEverySize(declaration, everyCrash, false)
}

/** The claims that an engine must refute, whichever of the allowed sizes it tries. */
export function falseClaims(declaration: Declaration, crashes: CrashKinds): Claim[] {
  return claimsAtEverySize(declaration, crashes, true)
}

function claimsAtEverySize(
  declaration: Declaration,
  crashes: CrashKinds,
  isFalse: boolean,
): Claim[] {
  const bySize = possibleSizes(declaration).map((size) => claimsAt(declaration, size, crashes))
  return (bySize[0] ?? [])
    .filter((_, index) => bySize.every((claims) => claims[index]?.[1] === isFalse))
    .map(([claim]) => claim)
}
