import { percentText, timeSpan } from '@quorate/primitives/quantity'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { listText } from '@quorate/protocol-api/text/caption-text'
import {
  formatDuration,
  formatShare,
  parseDuration,
  parseSignedDuration,
} from '@quorate/protocol-api/text/units'
import { dropSent, resetConnections } from '../in-flight/lost-in-flight.ts'
import type { MessageName } from '../in-flight/message-name.ts'
import type { CutId } from '../network/link.ts'
import type { SimulatedNode } from '../node/simulated-node.ts'
import type { Simulator } from '../simulator.ts'
import {
  type ArgumentSpec,
  checkGroups,
  hasNames,
  messageSpec,
  parseDrift,
  parseSides,
  regionalTargetSpec,
  sentSpec,
  shareSpec,
  slowdownSpec,
  targetAnd,
  targetSpec,
} from './argument-spec.ts'
import type { Fault, FaultAction } from './fault.ts'
import { formatSide, parseNodes } from './target-spec.ts'

/** What a fault that takes effect at once can ask of the driver. */
export interface FaultControls {
  readonly simulator: Simulator
  restart(nodes: readonly NodeId[]): void
  heal(): void
  redeliver(nodes: readonly NodeId[]): void
}

/** The ways in which a fault can take effect. */
interface Effects<Action> {
  /** Runs once. The fault has no duration. */
  once(controls: FaultControls, nodes: readonly NodeId[], action: Action): void
  /** Drops messages in flight, and returns their number. The fault has no duration. */
  drops(simulator: Simulator, nodes: readonly NodeId[], action: Action): number
  /** Changes one message, and returns its new arrival time; undefined if it is not in flight. */
  onMessage(simulator: Simulator, message: MessageName, forMicros: Micros): Micros | undefined
  /** Runs for each targeted node when the fault begins. */
  begin(host: SimulatedNode, action: Action, nowMicros: Micros): void
  /** Cuts links until the fault ends. */
  cut(simulator: Simulator, action: Action, nodes: readonly NodeId[]): CutId
  /** The network's conditions while the fault is active. */
  network(action: Action): {
    loss?: number
    duplication?: number
    reordering?: number
    extraMicros?: Micros
  }
  /** The conditions of each targeted node while the fault is active. */
  node(action: Action): {
    slowness?: number
    diskSlowness?: number
    lying?: true
    driftPpm?: number
  }
}

interface Description<Action> extends ArgumentSpec<Omit<Action, 'kind'>> {
  /** The syntax, as help and error messages show it. */
  readonly form: string
  /** A short description for diagrams and the lab. `whom` names the targeted nodes. */
  text(whom: string, action: Action, forMicros: Micros, roles: NodeRoles): string
  /** What the fault causes, which decides whether it breaks a protocol's assumptions. */
  readonly causes:
    | 'nothing'
    | 'crash'
    | 'restart'
    | 'data loss'
    | 'clock error'
    | 'lost message'
    | 'lost with sender'
    | 'late message'
    | 'outage'
    | 'slowdown'
  /** The fault's other effects on a channel. A protocol's `channels` may rule them out. */
  readonly channelFaults?: readonly ('duplicate' | 'reorder')[]
  /** Whether a message fault has a duration (default: optional). */
  readonly duration?: 'none' | 'required'
  /** The fault removes or adds queued deliveries, as only the event queue and not the fast path allows. */
  readonly changesDeliveries?: true
  /** Of overlapping faults that keep a node in the same state, only the last to end calls `end`. */
  readonly keeps?: 'down' | 'paused'
  /** Undoes `begin`. */
  end?(host: SimulatedNode, action: Action, nowMicros: Micros): void
}

type Definition<Action> = Description<Action> & Partial<Effects<Action>>
type SomeEffect<Action> = {
  [Name in keyof Effects<Action>]: Pick<Effects<Action>, Name>
}[keyof Effects<Action>]
type Kind = FaultAction['kind']

/** A fault that crashes its nodes, which restart when it ends. */
const crashing = {
  ...targetSpec,
  keeps: 'down',
  end: (host: SimulatedNode) => host.restart(),
} as const

/** The syntax, description and effect of each kind of fault. Its help text is in `fault-kinds.ts`. */
export const faultTable: {
  readonly [K in Kind]: Definition<FaultAction & { kind: K }> &
    SomeEffect<FaultAction & { kind: K }>
} = {
  crash: {
    form: 'crash:TARGET@5s+3s',
    ...crashing,
    text: (whom) => `crash ${whom}`,
    causes: 'crash',
    begin: (host) => host.crash(),
  },
  restart: {
    form: 'restart:TARGET@5s',
    ...targetSpec,
    text: (whom) => `restart ${whom}`,
    causes: 'restart',
    once: (controls, nodes) => controls.restart(nodes),
  },
  pause: {
    form: 'pause:TARGET@5s+1s',
    ...targetSpec,
    text: (whom) => `pause ${whom}`,
    causes: 'slowdown',
    keeps: 'paused',
    begin: (host) => host.pause(),
    end: (host) => host.resume(),
  },
  partition: {
    form: 'partition:0,1|2,3,4@10s+5s',
    parse(text, names) {
      if (hasNames(text)) return { groups: [], sides: parseSides(text.split('|'), names) }
      const groups = text.split('|').map((group) => parseNodes(group, names.nodes))
      return { groups: checkGroups(groups, names) }
    },
    format: ({ sides, groups }) => (sides?.map(formatSide) ?? groups).join('|'),
    text: (_, { groups }, _micros, roles) =>
      roles
        ? groups.length > 2
          ? `partition into ${groups.length} groups: ${groups.map((ids) => nodesText(ids, roles)).join(' | ')}`
          : `partition ${groups.map((ids) => nodesText(ids, roles)).join(' from ')}`
        : `partition ${groups[0]?.length === 1 ? 'node' : 'nodes'} ${groups.map((ids) => ids.join(', ')).join(' from ')}`,
    causes: 'outage',
    cut: ({ network }, { groups }) => network.partition(groups),
  },
  cut: {
    form: 'cut:0,1>2@10s+5s',
    parse(text, names) {
      const [from, to, extra] = text.split('>')
      if (!from || !to || extra !== undefined)
        throw new RangeError(`expected a value like ${names.form}`)
      if (hasNames(text)) return { from: [], to: [], sides: parseSides([from, to], names) }
      return { from: parseNodes(from, names.nodes), to: parseNodes(to, names.nodes) }
    },
    format: ({ sides, from, to }) => (sides?.map(formatSide) ?? [from, to]).join('>'),
    text: (_, { from, to }, _micros, roles) =>
      `cut the link from ${nodesText(from, roles)} to ${nodesText(to, roles)}`,
    causes: 'outage',
    cut: ({ network }, { from, to }) => network.cutOneWay(from, to),
  },
  isolate: {
    form: 'isolate:TARGET@5s+3s',
    ...regionalTargetSpec,
    text: (whom, { regions }) => `isolate ${regions ? `${listText(regions)}, with ${whom}` : whom}`,
    causes: 'outage',
    cut: ({ network }, { regions }, nodes) =>
      regions ? network.isolateRegions(regions) : network.isolate(nodes),
  },
  reset: {
    form: 'reset:TARGET@5s',
    ...targetSpec,
    text: (whom) => `reset the connections of ${whom}`,
    causes: 'lost message',
    changesDeliveries: true,
    drops: resetConnections,
  },
  'drop-sent': {
    form: 'drop-sent:TARGET>1,2@5s',
    ...sentSpec,
    text: (whom, { receivers, positions }, _micros, roles) =>
      `lose ${positions ? 'some of the' : 'the'} messages in flight from crashed ${whom} to ${nodesText(receivers, roles)}`,
    causes: 'lost with sender',
    changesDeliveries: true,
    drops: (simulator, nodes, { receivers, positions }) =>
      dropSent(simulator, nodes, receivers, positions),
  },
  redeliver: {
    form: 'redeliver:TARGET@5s',
    ...targetSpec,
    text: (whom) => `deliver old messages to ${whom} again`,
    causes: 'late message',
    channelFaults: ['duplicate', 'reorder'],
    changesDeliveries: true,
    once: (controls, nodes) => controls.redeliver(nodes),
  },
  loss: {
    form: 'loss:5%@0s',
    ...shareSpec,
    text: (_, { probability }) => `lose ${formatShare(probability)} of all messages`,
    causes: 'outage',
    network: ({ probability }) => ({ loss: probability }),
  },
  duplicate: {
    form: 'duplicate:5%@0s',
    ...shareSpec,
    text: (_, { probability }) => `duplicate ${formatShare(probability)} of all messages`,
    causes: 'nothing',
    channelFaults: ['duplicate'],
    network: ({ probability }) => ({ duplication: probability }),
  },
  reorder: {
    form: 'reorder:5%@0s',
    ...shareSpec,
    text: (_, { probability }) => `reorder ${formatShare(probability)} of all messages`,
    causes: 'slowdown',
    channelFaults: ['reorder'],
    network: ({ probability }) => ({ reordering: probability }),
  },
  delay: {
    form: 'delay:50ms@5s+5s',
    parse: (text) => ({ extraMicros: parseDuration(text) }),
    format: ({ extraMicros }) => formatDuration(extraMicros),
    text: (_, { extraMicros }) => `delay all messages by ${formatDuration(extraMicros)}`,
    causes: 'slowdown',
    network: ({ extraMicros }) => ({ extraMicros }),
  },
  slow: {
    form: 'slow:TARGET:10x@5s+5s',
    ...slowdownSpec,
    text: (whom, { factor }) => `slow ${whom} down ${factor} times`,
    causes: 'slowdown',
    node: ({ factor }) => ({ slowness: factor }),
  },
  clock: {
    form: 'clock:TARGET:+500ms@5s',
    ...targetAnd({
      parse: (text) => ({ jumpMicros: parseSignedDuration(text) }),
      format: ({ jumpMicros }) => `${jumpMicros < 0 ? '' : '+'}${formatDuration(jumpMicros)}`,
    }),
    text: (whom, { jumpMicros }) =>
      `make the clock of ${whom} jump ${jumpMicros < 0 ? 'back' : 'forward'} by ${timeSpan(Math.abs(jumpMicros))}`,
    causes: 'clock error',
    begin: ({ clock }, { jumpMicros }, nowMicros) => clock.jump(nowMicros, jumpMicros),
    end: ({ clock }, { jumpMicros }, nowMicros) => clock.jump(nowMicros, -jumpMicros),
  },
  drift: {
    form: 'drift:TARGET:200ppm@5s',
    ...targetAnd({
      parse: (text) => ({ ppm: parseDrift(text) }),
      format: ({ ppm }) => `${ppm}ppm`,
    }),
    text: (whom, { ppm }) =>
      `run the clock of ${whom} ${percentText(Math.abs(ppm) / 1e6, { maxDecimals: 4 })} too ${ppm < 0 ? 'slow' : 'fast'}`,
    causes: 'clock error',
    node: ({ ppm }) => ({ driftPpm: ppm }),
  },
  'disk-slow': {
    form: 'disk-slow:TARGET:10x@5s+5s',
    ...slowdownSpec,
    text: (whom, { factor }) => `slow the disk of ${whom} down ${factor} times`,
    causes: 'slowdown',
    node: ({ factor }) => ({ diskSlowness: factor }),
  },
  'disk-lies': {
    form: 'disk-lies:TARGET@5s',
    ...targetSpec,
    text: (whom) => `make the disk of ${whom} ignore fsync`,
    causes: 'data loss',
    node: () => ({ lying: true }),
  },
  'disk-loss': {
    form: 'disk-loss:TARGET@5s+1s',
    ...crashing,
    text: (whom) => `crash ${whom} and lose the disk`,
    causes: 'data loss',
    begin(host) {
      host.crash()
      host.disk.lose()
    },
  },
  'disk-corrupt': {
    form: 'disk-corrupt:TARGET@5s',
    ...crashing,
    text: (whom) => `crash ${whom} and corrupt the disk`,
    // The checksum detects it and the node stays down, which is a permanent crash.
    causes: 'nothing',
    begin(host) {
      host.crash()
      host.disk.corrupt()
    },
  },
  heal: {
    form: 'heal@20s',
    parse(text, { form }) {
      if (text !== '') throw new RangeError(`expected a value like ${form}`)
      return {}
    },
    format: () => '',
    text: () => 'heal the network',
    causes: 'nothing',
    once: (controls) => controls.heal(),
  },
  drop: {
    form: 'drop:MESSAGE@160ms',
    ...messageSpec,
    duration: 'none',
    text: (_, { message }, _micros, roles) => `drop ${messageText(message, roles)}`,
    causes: 'lost message',
    onMessage: (simulator, message) => (simulator.drop(message) ? simulator.nowMicros : undefined),
  },
  deliver: {
    form: 'deliver:MESSAGE@160ms',
    ...messageSpec,
    duration: 'none',
    text: (_, { message }, _micros, roles) => `deliver ${messageText(message, roles)} now`,
    causes: 'nothing',
    channelFaults: ['reorder'],
    onMessage: ({ flights, nowMicros }, message) => flights.move(message, () => nowMicros),
  },
  hold: {
    form: 'hold:MESSAGE@160ms+50ms',
    ...messageSpec,
    duration: 'required',
    text: (_, { message }, micros, roles) =>
      `delay ${messageText(message, roles)} by ${formatDuration(micros)}`,
    causes: 'slowdown',
    channelFaults: ['reorder'],
    onMessage: ({ flights }, message, micros) => flights.move(message, (due) => due + micros),
  },
  repeat: {
    form: 'repeat:MESSAGE@160ms+5ms',
    ...messageSpec,
    text: (_, { message }, _micros, roles) => `duplicate ${messageText(message, roles)}`,
    causes: 'nothing',
    channelFaults: ['duplicate', 'reorder'],
    onMessage: ({ flights }, message, micros) => flights.repeat(message, micros),
  },
  reseed: {
    form: 'reseed:SEED@5s',
    parse(text, { form }) {
      if (/^\d+$/.test(text) && Number.isSafeInteger(Number(text))) return { seed: Number(text) }
      throw new RangeError(`'${text}' is not a seed: write an integer, like ${form}`)
    },
    format: ({ seed }) => String(seed),
    text: () => 'reseed from here on',
    causes: 'nothing',
    once: ({ simulator }, _, { seed }) => simulator.reseed(seed),
  },
}

export function definitionOf({ kind }: { readonly kind: Kind }): Definition<FaultAction> {
  return faultTable[kind] as Definition<FaultAction>
}

/** Whether a fault of this kind is instantaneous, and so has no duration. */
export function isMomentary(action: FaultAction): boolean {
  const { once, drops, duration } = definitionOf(action)
  return (once ?? drops) !== undefined || duration === 'none'
}

export function isNetworkFault(action: FaultAction): boolean {
  const { cut, network } = definitionOf(action)
  return (cut ?? network) !== undefined
}

/** A short description of a fault that hit these nodes: `partition nodes 0, 1 from 2, 3, 4`, `crash node 1`. */
export function faultText(
  { action, nodes, forMicros }: Fault & { readonly nodes: readonly NodeId[] },
  roles?: NodeRoles,
): string {
  return definitionOf(action).text(nodesText(nodes, roles), action, forMicros ?? 0, roles)
}

function nodesText(nodes: readonly NodeId[], roles: NodeRoles): string {
  if (nodes.length === 0) return 'nobody'
  if (roles) return listText(nodes.map((node) => nodeName(roles, node)))
  return `${nodes.length === 1 ? 'node' : 'nodes'} ${listText(nodes.map(String))}`
}

function messageText({ message, from, to }: MessageName, roles: NodeRoles): string {
  return `${message} from ${nodeName(roles, from)} to ${nodeName(roles, to)}`
}
