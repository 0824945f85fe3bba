import type { Random } from '@quorate/primitives/random'
import { type Micros, membersOf, type NodeId } from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import type { Fault, FaultAction, Target } from '@quorate/simulator/simulation/faults/fault'
import { formatFault, parseFault } from '@quorate/simulator/simulation/faults/fault-spec'
import { isMomentary, isNetworkFault } from '@quorate/simulator/simulation/faults/fault-table'
import { drawNodes, sidesOf } from '@quorate/simulator/simulation/faults/target-nodes'
import { triggersIn } from '@quorate/simulator/simulation/triggers/timing'
import { hostsOf, numberOf, type TestSettings } from './settings.ts'

/** What an operator asks for. Each is also a trigger, which fires for the node that the request concerns. */
const operatorKinds = ['snapshot', 'transfer', 'remove'] as const
export type OperatorKind = (typeof operatorKinds)[number]

export function isOperatorKind(kind: string): kind is OperatorKind {
  return operatorKinds.some((known) => known === kind)
}

/** The kinds that only programs have, each with a kind of the simulator that is written in the same way. */
const writtenLike = {
  snapshot: 'reset',
  transfer: 'reset',
  remove: 'pause',
  'disk-stall': 'pause',
  shutdown: 'crash',
} as const
type OwnKind = keyof typeof writtenLike
type OwnAction = { readonly kind: OwnKind; readonly target: Target }
export type TestAction = FaultAction | OwnAction

export function isOwnAction(action: TestAction): action is OwnAction {
  return Object.hasOwn(writtenLike, action.kind)
}

function asWritten(action: TestAction): FaultAction {
  return isOwnAction(action) ? { ...action, kind: writtenLike[action.kind] } : action
}

/** A fault as it applies to programs. Their `crash` keeps unsynced writes, unless it is a power loss. */
export interface TestFault extends Omit<Fault, 'action'> {
  readonly action: TestAction
  readonly losesPower?: true
  /** For a fault that has struck at a crash point: `just before it sends HSET payments`. */
  readonly moment?: string
  /** Whether it has struck during a first start. Everything until the test begins has the time 0. */
  readonly isBeforeTest?: true
}

export const hasNoDuration = ({ action }: TestFault) => isMomentary(asWritten(action))
export const isOnNetwork = ({ action }: Pick<TestFault, 'action'>) =>
  isNetworkFault(asWritten(action))
export const slowsDisk = ({ action }: TestFault) =>
  action.kind === 'disk-slow' || action.kind === 'disk-stall'

const outageKinds = ['crash', 'disk-loss', 'pause', 'disk-stall', 'partition', 'cut', 'isolate']
/** Whether a fault keeps some node from hearing another for as long as it lasts. */
export const isOutage = ({ action }: TestFault) => outageKinds.includes(action.kind)

/** The faults that `FaultInjector` can inject into programs: those of nodes, of the network and of messages. */
const injectedKinds = [
  ['crash', 'restart', 'pause', 'clock', 'drift', 'disk-slow', 'disk-loss'],
  ['partition', 'cut', 'isolate', 'loss', 'duplicate', 'reorder', 'delay', 'heal'],
  ['reset', 'redeliver', 'drop', 'deliver', 'hold', 'repeat'],
].flat()

/** The kinds that the error for an unknown kind lists. */
const suggestedForSystems = [
  ['kill', 'power-loss', 'shutdown', 'restart', 'pause', 'clock', 'drift', 'snapshot'],
  ['disk-slow', 'disk-stall', 'disk-loss'],
  ['partition', 'cut', 'isolate', 'loss', 'delay', 'reset', 'heal'],
].flat()
const suggestedForPrograms = [
  'kill',
  'power-loss',
  'disk-stall',
  ...injectedKinds,
  ...operatorKinds,
]

/**
 * These fire within a step: after a write, before a sync takes effect, after a message is sent, and after a node has
 * answered another's message with a write in between.
 */
export const stepTriggers = ['write', 'sync', 'send', 'ack']

/** Such a trigger fires within a step too, at one crash point of a system: `before-worker-sends-hset-payments`. */
export const isPointTrigger = (trigger: string) => /^(before|after)-/.test(trigger)
export const waitsForPoint = (fault: TestFault) => triggersIn(fault).some(isPointTrigger)

/** This fires just before a host of a system starts for the first time, which is before the time 0. */
export const firstStart = 'first-start'
export const waitsForFirstStart = (fault: TestFault) => triggersIn(fault).includes(firstStart)

/** These fire when a host reports that it holds a lock or leads, and just before it acts as the holder. */
const holderTriggers = ['acquired', 'acting', 'untested-action'] as const
export type HolderTrigger = (typeof holderTriggers)[number]

/** These targets keep their meaning, even if a role of a system has the same name. */
const aimedRoles = ['leader', 'holder']

/**
 * Parses a fault whose nodes are written as `2` or `n2`.
 * @param nodeRoles the role of each host of a system. With these, `server`, `server-2` and `random-server` are targets
 * @throws RangeError for an invalid fault, or one that only the simulator has
 */
export function parseTestFault(
  spec: string,
  nodeIds: readonly string[],
  nodeRoles?: NodeRoles,
): TestFault {
  const numbers = nodeIds.map(numberOf)
  const [written = ''] = spec.split(/[:@]/)
  const own = Object.hasOwn(writtenLike, written) ? (written as OwnKind) : undefined
  const plain = (own ? spec.replace(own, writtenLike[own]) : spec).replace(
    /(?<=[:,|>])n(?=\d+[,|>:@])/g,
    '',
  )
  const triggers = [
    ...stepTriggers,
    ...operatorKinds,
    'elected',
    'fact',
    ...holderTriggers,
    ...(nodeRoles ? ['before-NAME', 'after-NAME'] : []),
    firstStart,
    ...(spec.match(/event-[a-z][a-z0-9-]*|(?:before|after)-[a-z0-9-]+(?=[,+]|$)/g) ?? []),
  ]
  const count = (numbers.at(-1) ?? 0) + 1
  const kinds = nodeRoles ? suggestedForSystems : suggestedForPrograms
  const parsed = parseFault(plain, count, aimedRoles, undefined, { triggers, nodeRoles, kinds })
  const fault = { ...parsed, action: withTargets(parsed.action, (one) => ofRole(one, nodeRoles)) }
  const { action } = fault
  if (!injectedKinds.includes(action.kind))
    throw new RangeError(
      `fault '${spec}': ${action.kind} applies only to simulated protocols, not to programs`,
    )
  if (numbers[0] !== 0 && /^[a-z-]+:([^@]*[,|>])?0[,|>:@]/.test(plain))
    throw new RangeError(
      `fault '${spec}': there is no node n0; without --nodes, the nodes are ${nodeIds.join(', ')}`,
    )
  if (own && 'target' in action) return { ...fault, action: { kind: own, target: action.target } }
  return spec.startsWith('power-loss:') ? { ...fault, losesPower: true } : fault
}

function ofRole(target: Target, roles: NodeRoles): Target {
  if (target.kind !== 'role' || aimedRoles.includes(target.role)) return target
  return { kind: 'nodes', nodes: membersOf({ roles }, target.role) }
}

export function withTargets<Action extends TestAction>(
  action: Action,
  change: (target: Target) => Target,
): Action {
  if ('target' in action) return { ...action, target: change(action.target) }
  if (!('sides' in action && action.sides)) return action
  return { ...action, sides: action.sides.map((side) => side.map(change)) }
}

export function faultNodes({ action }: Pick<TestFault, 'action'>): readonly number[] {
  return 'target' in action && action.target.kind === 'nodes' ? action.target.nodes : []
}

export function formatTestFault(fault: TestFault): string {
  const spec = formatFault({ ...fault, action: asWritten(fault.action) })
  return spec.replace(/^[a-z-]+/, fault.losesPower ? 'power-loss' : fault.action.kind)
}

/** The earliest time at which a fault can strike. */
export function earliestMicros({ atMicros, chain }: TestFault): Micros {
  const first = chain?.waits[0]
  return typeof first === 'number' ? first : atMicros
}

/** Whether a fault needs to know a node's file operations. */
export function needsDisk(fault: TestFault): boolean {
  const isInStep = triggersIn(fault).some((name) => stepTriggers.includes(name))
  return fault.losesPower === true || slowsDisk(fault) || isInStep || waitsForPoint(fault)
}

/** The operator's requests that a fault is, or waits for. */
export function requestsIn(fault: TestFault): OperatorKind[] {
  return [fault.action.kind, ...triggersIn(fault)].filter(isOperatorKind)
}

/** Whether a fault's nodes are only known when it strikes. */
export function isAimed({ action }: TestFault): boolean {
  return targetsOf(action).some(
    ({ kind }) => kind === 'it' || kind === 'role' || kind === 'non-leader',
  )
}

function targetsOf(action: TestAction): readonly Target[] {
  return 'target' in action ? [action.target] : ('sides' in action && action.sides?.flat()) || []
}

const isHolder = (target: Target) => target.kind === 'role' && target.role === 'holder'

/** Whether an action is aimed at the holder of a system's lock, or the leader of its election. */
export function aimsAtHolder(action: TestAction): boolean {
  return targetsOf(action).some(isHolder)
}

export function needsHolders(fault: TestFault): boolean {
  return (
    aimsAtHolder(fault.action) ||
    triggersIn(fault).some((name) => holderTriggers.some((one) => one === name))
  )
}

/** The nodes that an aimed fault may name. */
interface Aim {
  leader(): NodeId
  readonly holder: NodeId | undefined
  /** The node that has fired the fault's last trigger. */
  readonly it: NodeId
}

/** The action with node numbers as its only targets; undefined if one of its sides has no node. */
export function withNodes(
  action: TestAction,
  all: readonly NodeId[],
  random: Random,
  aim?: Aim,
): TestAction | undefined {
  const resolve = (target: Target, free: readonly NodeId[]): readonly NodeId[] => {
    if (target.kind === 'it') return free.filter((node) => node === aim?.it)
    if (isHolder(target)) return free.filter((node) => node === aim?.holder)
    if (target.kind === 'role' || target.kind === 'members' || target.kind === 'non-leader') {
      const leader = aim?.leader()
      return target.kind === 'role'
        ? free.filter((node) => node === leader)
        : resolve(
            { kind: 'random' },
            free.filter((node) => node !== leader),
          )
    }
    // A fault needs a victim, and `some` or the minority of two nodes may be nobody.
    const nodes = drawNodes(target, free, all.length, random)
    return nodes.length > 0 || free.length === 0 ? nodes : [random.pick(free)]
  }
  if ('target' in action)
    return { ...action, target: { kind: 'nodes', nodes: resolve(action.target, all) } }
  if (!('sides' in action && action.sides)) return action
  const groups = sidesOf(action.sides, all, resolve).filter((side) => side.length > 0)
  const [from, to] = groups
  if (!from || !to) return undefined
  return action.kind === 'cut' ? { kind: 'cut', from, to } : { kind: 'partition', groups }
}

/**
 * The nodes among which an action's targets are drawn. A client's host is among them for a partition, for a fault that
 * names the host or the holder, and for a pause of the host that has fired a trigger.
 */
export function candidatesFor(action: TestAction, settings: TestSettings): NodeId[] {
  const isDrawn = 'target' in action && action.target.kind !== 'nodes' && !isHolder(action.target)
  const pausesIt = action.kind === 'pause' && action.target.kind === 'it'
  return (isDrawn && !pausesIt ? hostsOf(settings).servers : settings.nodeIds).map(numberOf)
}
