import { refuseRemovedMembers, refuseRemovedMethods } from '@quorate/primitives/removed-members'
import { isRetried } from '@quorate/properties/specification/own-commands'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import type { Invariant } from '@quorate/protocol-api/contract/checker'
import { microsPerSecond, type NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import { parameterValues } from '@quorate/protocol-api/contract/parameters'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { checkStakes } from '@quorate/protocol-api/contract/stake'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import { ClockJumps } from '../node/clock-jumps.ts'
import { bothEnds } from '../node/draws.ts'
import { ExploredNode, type ExploredNodeOptions } from '../node/explored-node.ts'
import {
  type ClockModel,
  type ExploredCommand,
  SharedWorld,
  type WorldRules,
} from '../node/shared-world.ts'
import type { SymmetricWorld } from '../symmetry/permutation.ts'
import { Symmetry, type SymmetryOption } from '../symmetry/symmetry.ts'
import { ActorStates } from '../world/actor-states.ts'
import { type Bounds, Budgets } from '../world/bounds.ts'
import { ByzantineNodes } from '../world/byzantine-nodes.ts'
import { ExploredClients } from '../world/clients.ts'
import { CommandList } from '../world/command-list.ts'
import { GlobalClock } from '../world/global-clock.ts'
import { Histories } from '../world/history.ts'
import { Inboxes } from '../world/inboxes.ts'
import { RoleFaults } from '../world/role-faults.ts'
import type { SpecificationHistory } from '../world/specification-history.ts'
import { layoutOf } from '../world/state-layout.ts'
import { ToleratedCrashes } from '../world/tolerated-crashes.ts'
import { Twins } from '../world/twins.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'
import { type LossWithSender, lossWithSenderIn } from './loss-with-sender.ts'
import type {
  ExploreOptions,
  IgnoredMessages,
  NetworkModel,
  Opening,
  Reduction,
  Sometimes,
  Timing,
} from './options.ts'
import { withOrderedLinks } from './ordered-links.ts'

/** What a search of one world starts from: its options with all defaults filled in, and its nodes. */
export interface SearchSetup<N extends AnyNode> {
  readonly nodeClass: AnyNodeClass<N>
  readonly world: SharedWorld
  /** By slot: the nodes, followed by the second copies of twins. */
  readonly nodes: readonly ExploredNode<N>[]
  /** @internal */
  readonly inboxes: Inboxes
  /** @internal By slot. */
  readonly actors: readonly ActorStates[]
  readonly twins: Twins
  readonly byzantine: ByzantineNodes<N>
  /** @internal Undefined unless the protocol declares roles with counts. */
  readonly roleFaults?: RoleFaults | undefined
  /** @internal Undefined without a protocol. */
  readonly toleratedCrashes?: ToleratedCrashes | undefined
  /** @internal Undefined if no crash loses the sender's messages. */
  readonly lossWithSender?: LossWithSender | undefined
  readonly timing: Timing
  /** Undefined unless the clock model is `global`. */
  readonly globalClock: GlobalClock | undefined
  readonly commands: readonly ExploredCommand[]
  readonly bounds: Bounds
  readonly budgets: Budgets
  readonly invariants: readonly Invariant<N>[]
  readonly settled: readonly Invariant<N>[]
  readonly constraint: ((nodes: ReadonlyMap<NodeId, N>) => boolean) | undefined
  readonly sometimes: readonly Sometimes<N>[]
  readonly histories: Histories<unknown> | undefined
  /** @internal */
  readonly specification?: SpecificationHistory | undefined
  /** @internal Undefined if the world has no clients that choose their commands. */
  readonly clients?: ExploredClients | undefined
  /** @internal Whether a client may send one of the world's `commands` again (default: it may). */
  readonly isRetried?: ((command: unknown) => boolean) | undefined
  /** @internal Whether the protocol assumes ordered links that lose nothing. */
  readonly hasLosslessLinks?: boolean
  readonly network: NetworkModel
  readonly opening: Opening
  readonly startChoices?: readonly number[] | undefined
  readonly ignored: IgnoredMessages
  readonly memoryBytes: number
  readonly symmetry: Symmetry<N> | undefined
  readonly reduction: Reduction
}

export const maxCommands = 31
const defaultMemoryBytes = 4 * 2 ** 30
/** The initial tables need this much. */
const minMemoryBytes = 64_000_000

/**
 * @param isTrusted skips the checks that steps are pure functions of declared state. They take most of a step's
 *   time, so a search that runs few steps twice leaves them to the replay of its findings.
 * @throws RangeError for invalid options
 */
export function searchSetupOf<N extends AnyNode>(
  given: ExploreOptions<N>,
  isTrusted = false,
): SearchSetup<N> {
  const options = withOrderedLinks(given)
  const { protocol, commands = [], bounds = {}, symmetry = 'none', attackers = [] } = options
  const nodeClass = options.nodeClass ?? protocol?.node
  if (!nodeClass) throw new RangeError('give a protocol or a node class')
  refuseRemovedMembers('protocol', protocol)
  for (const one of [{ nodeClass }, ...attackers]) refuseRemovedMethods(one.nodeClass)
  const invariants = options.invariants ?? protocol?.invariants
  if (!invariants) throw new RangeError('give a protocol or invariants')
  checkCounts(options.nodes, commands)
  if (options.stakes) checkStakes(options.stakes, options.nodes)
  const twins = new Twins(options.twins ?? [], options.nodes)
  checkSides(twins, options)
  const byzantine = new ByzantineNodes<N>(options.twins ?? [], attackers, options.nodes)
  const parameters = parameterValues(nodeClass.schema.parameters, options.parameters)
  const world = new SharedWorld(nodeClass, {
    ...rulesOf(options, parameters),
    byzantine: byzantine.nodes,
    isTrusted,
  })
  const parts = {
    nodeClass,
    parameters,
    application: options.application ?? (() => new CommandList()),
    undoable: protocol === undefined || protocol.shape === 'chain',
    draws: options.draws ?? (protocol && userProtocolNamed(protocol.name) ? bothEnds : [0]),
    reversed: options.containers === 'reversed',
  }
  const nodes = nodesOf(world, twins, byzantine, parts)
  const histories = historiesOf(options, world, nodes)
  const inboxes = new Inboxes(world.links, options.network === 'set')
  const setup: SearchSetup<N> = {
    nodeClass,
    world,
    nodes,
    inboxes,
    actors: nodes.map(() => new ActorStates(inboxes)),
    twins,
    byzantine,
    roleFaults:
      protocol?.nodeRoles && new RoleFaults(protocol, world, nodes, bounds.restarts !== 0),
    toleratedCrashes: protocol && new ToleratedCrashes(protocol as never, world, nodes, parameters),
    lossWithSender: lossWithSenderIn(options),
    timing: options.timing ?? 'free',
    globalClock: globalClockOf(options),
    commands,
    bounds,
    budgets: new Budgets(bounds, nodeClass.schema.timers),
    invariants,
    settled: options.settled ?? [],
    constraint: options.constraint,
    sometimes: options.sometimes ?? [],
    histories,
    ...clientsOf(options, world, histories),
    startChoices: options.startChoices,
    hasLosslessLinks: world.links.areOrdered && !(protocol && channelFaultsOf(protocol).lose),
    network: options.network ?? 'multiset',
    opening: options.opening ?? 'started',
    ignored: ignoredIn(options),
    memoryBytes: memoryOf(options.memoryBytes),
    symmetry: undefined,
    reduction: options.reduction ?? 'none',
  }
  return symmetry === 'none' ? setup : { ...setup, symmetry: symmetryOf(setup, symmetry) }
}

function rulesOf<N extends AnyNode>(
  options: ExploreOptions<N>,
  parameters: { readonly [name: string]: number },
): WorldRules {
  const { protocol } = options
  return {
    nodes: options.nodes,
    nodeRoles: protocol?.nodeRoles,
    hasOrderedLinks: protocol !== undefined && !channelFaultsOf(protocol).reorder,
    clockJumps: new ClockJumps(options.jumpMicros, options.jumpAfterMicros),
    stakes: options.stakes,
    winners: options.winners,
    clock: clockOf(options),
    blockIntervalMicros: (protocol && blockIntervalOf({ protocol, parameters })) ?? microsPerSecond,
    isMiningTimed: options.mining === 'timed',
    disk: options.disk ?? 'instant',
    positions: options.positions ?? 'renewed',
    commands: options.commands ?? [],
  }
}

function historiesOf<N extends AnyNode>(
  { history, application }: ExploreOptions<N>,
  world: SharedWorld,
  nodes: readonly ExploredNode<N>[],
): Histories<unknown> | undefined {
  const hasOwnApplication = application !== undefined && !(application() instanceof CommandList)
  return history && new Histories(history, world, hasOwnApplication, nodes)
}

function clientsOf<N extends AnyNode>(
  {
    protocol,
    specification,
    clients = [],
    symmetry = 'none',
    reduction = 'none',
  }: ExploreOptions<N>,
  world: SharedWorld,
  histories: Histories<unknown> | undefined,
): Pick<SearchSetup<N>, 'specification' | 'clients' | 'isRetried'> {
  const rule = protocol && {
    isRetried: (command: unknown) => isRetried(protocol as never, command),
  }
  if (!specification || !protocol || !histories) return { ...rule }
  if (symmetry !== 'none' || reduction !== 'none') {
    throw new UnsoundReduction(
      'symmetry and partial-order reduction do not work with clients, a model, monitors or goals with a state',
    )
  }
  if (clients.length === 0) return { ...rule, specification }
  return {
    ...rule,
    specification,
    clients: new ExploredClients(protocol as never, clients, world, histories),
  }
}

function nodesOf<N extends AnyNode>(
  world: SharedWorld,
  twins: Twins,
  byzantine: ByzantineNodes<N>,
  parts: ExploredNodeOptions<N>,
): ExploredNode<N>[] {
  return Array.from({ length: world.nodes.length + twins.count }, (_, slot) => {
    const self = twins.nodeAt(slot)
    const attack = byzantine.attackOf(self)
    return new ExploredNode(self, world, {
      ...parts,
      ...(twins.count > 0 && { slotsFor: slotsFor(twins, slot) }),
      ...(attack ? { nodeClass: attack } : {}),
    })
  })
}

/** To whom a message from this slot is addressed, by its receiver: nobody, the receiver, or both copies of a twin. */
function slotsFor(twins: Twins, slot: number): (to: NodeId) => readonly number[] {
  const self = twins.nodeAt(slot)
  const { withoutSides } = twins
  return (to) => {
    if (!withoutSides.includes(self) && twins.slotFor(self, to) !== slot) return []
    return withoutSides.includes(to) ? [to, twins.secondOf(to)] : [to]
  }
}

function checkSides(
  twins: Twins,
  { symmetry = 'none', reduction = 'none' }: Pick<ExploreOptions, 'symmetry' | 'reduction'>,
): void {
  if (twins.withoutSides.length === 0 || (symmetry === 'none' && reduction === 'none')) return
  throw new UnsoundReduction('symmetry and partial-order reduction need twins with fixed sides')
}

function clockOf({ clock, timing }: Pick<ExploreOptions, 'clock' | 'timing'>): ClockModel {
  if (timing !== 'lockstep') return clock ?? 'still'
  if (clock === 'still') throw new RangeError("lockstep does not work with the clock 'still'")
  return 'deadlines'
}

function globalClockOf({
  clock,
  driftPpm,
  jumpMicros,
  nodes,
  symmetry = 'none',
  reduction = 'none',
}: Pick<ExploreOptions, 'clock' | 'driftPpm' | 'jumpMicros' | 'nodes' | 'symmetry' | 'reduction'>):
  | GlobalClock
  | undefined {
  for (const [name, values] of Object.entries({ driftPpm, jumpMicros })) {
    if (values && clock !== 'global') throw new RangeError(`${name} needs the clock 'global'`)
    if (values && values.length !== nodes)
      throw new RangeError(
        `${name} has ${values.length} values: give one for each of the ${nodes} nodes`,
      )
  }
  if (clock !== 'global') return undefined
  // Both reductions assume that a step changes only the node that takes it.
  if (symmetry !== 'none' || reduction !== 'none') {
    throw new UnsoundReduction(
      'symmetry and partial-order reduction do not work with a global clock',
    )
  }
  return new GlobalClock(driftPpm ?? [])
}

function ignoredIn({
  ignored,
  timing,
}: Pick<ExploreOptions, 'ignored' | 'timing'>): IgnoredMessages {
  if (timing !== 'lockstep') return ignored ?? 'kept'
  if (ignored === 'kept') throw new RangeError('in lockstep every message arrives')
  return 'consumed'
}

function symmetryOf<N extends AnyNode>(
  setup: SearchSetup<N>,
  option: Exclude<SymmetryOption, 'none'>,
): Symmetry<N> {
  const { schema } = setup.nodeClass
  const parts: SymmetricWorld<N> = {
    ...setup,
    commandType: schema.command as Type<unknown>,
    messageType: schema.message as Type<unknown>,
    layout: layoutOf(setup),
  }
  return new Symmetry(parts, option)
}

function memoryOf(bytes = defaultMemoryBytes): number {
  if (bytes >= minMemoryBytes) return bytes
  throw new RangeError(`${bytes} bytes of memory: must be at least ${minMemoryBytes}`)
}

function checkCounts(nodes: number, commands: readonly ExploredCommand[]): void {
  if (!Number.isSafeInteger(nodes) || nodes < 1) {
    throw new RangeError(`${nodes} nodes: must be a natural number from 1`)
  }
  if (commands.length > maxCommands) {
    throw new RangeError(`${commands.length} commands: at most ${maxCommands}`)
  }
  for (const { node } of commands) {
    if (node !== undefined && !(Number.isSafeInteger(node) && node >= 0 && node < nodes)) {
      throw new RangeError(`a command for node ${node}: must be 0 to ${nodes - 1}`)
    }
  }
}
