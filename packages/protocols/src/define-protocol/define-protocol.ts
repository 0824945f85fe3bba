import { checkDeclared } from '@quorate/primitives/json-shape'
import { didYouMean } from '@quorate/primitives/nearest-name'
import { refuseRemovedMembers, refuseRemovedMethods } from '@quorate/primitives/removed-members'
import { longestOutageSpacings } from '@quorate/properties/chain/longest-outage'
import { declaresCommands } from '@quorate/properties/specification/own-commands'
import { finality } from '@quorate/properties/standard-properties'
import {
  type AnyNode,
  type DefinedProtocol,
  encode,
  type LivenessGoal,
  type Monitor,
  microsPerSecond,
  type ParameterDeclaration,
  type Protocol,
  type RequestForms,
  type Roles,
  type Type,
} from '@quorate/protocol-api'
import { namedChannels } from '@quorate/protocol-api/contract/channels'
import { withDerivedMembers } from '@quorate/protocol-api/contract/complete-protocol'
import { witnesses } from '@quorate/protocol-api/contract/evidence'
import type { ClientSpecification, Unchecked } from '@quorate/protocol-api/contract/specification'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { exactClocks, looseClocks } from '@quorate/protocol-api/system-model/default-clocks'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { derivedMembers, isDerived } from '@quorate/protocol-api/system-model/derived-members'
import { checkWorldValues } from '@quorate/protocol-api/worlds/world-shape'
import { withOwnVariants } from './copied-variants.ts'
import { declarationShape, families, shapes } from './declaration-table.ts'
import { membersFromRoles } from './declared-roles.ts'
import { defaultFaultsText } from './default-faults-text.ts'
import { defaultSwarmSettings } from './default-swarm-settings.ts'
import { defaultWorlds } from './default-worlds.ts'
import { type Naming, replacedWords } from './display-name.ts'
import { withDisplayNames } from './display-names.ts'
import { guardedCallbacks } from './guarded-callbacks.ts'
import { guardedSpecification } from './guarded-specification.ts'
import { InvariantChecker } from './invariant-checker.ts'
import { registerProtocol } from './registry.ts'

/**
 * The argument of `defineProtocol`. The name, fault model, shape and class are required. Every other
 * member of `Protocol` has a default.
 */
export type ProtocolDeclaration<
  N extends AnyNode = AnyNode,
  Result = Unchecked,
  ModelState = Unchecked,
> = Omit<Partial<Protocol<N>>, keyof Specification<N, Result, ModelState> | 'roles' | 'nodeRoles'> &
  Pick<Protocol<N>, 'name' | 'family' | 'shape' | 'node'> &
  Specification<N, Result, ModelState> & {
    /** Roles with counts, which nodes keep for a whole run. Or the names of the roles that `roleOf` returns. */
    readonly roles?: Roles | readonly string[]
  }

/** The commands of a class, as its method `propose` takes them. */
type CommandOf<N extends AnyNode> = unknown extends Parameters<N['propose']>[0]
  ? Unchecked
  : Parameters<N['propose']>[0] extends undefined
    ? Unchecked
    : Parameters<N['propose']>[0]

interface Specification<N extends AnyNode, Result, ModelState>
  extends ClientSpecification<CommandOf<N>, Result, ModelState> {
  readonly monitors?: readonly Monitor<Unchecked, CommandOf<N>, Result>[]
  readonly goals?: readonly LivenessGoal<N, Unchecked, CommandOf<N>, Result>[]
}

/** If a protocol has copied these members from one that derived them, it derives its own. */
const followFromDeclaration = ['title', 'faults', 'worlds', 'swarmSettings', 'clocks'] as const
const followFromRoles = ['roles', 'roleOf', 'resilience', 'defaultNodes'] as const

/**
 * Validates a user's protocol, fills in the defaults and registers it, so that scenarios can name it.
 * @throws RangeError with a one-line message if a member is missing or wrong
 */
export function defineProtocol<N extends AnyNode, Result = Uint8Array, ModelState = unknown>(
  declared: ProtocolDeclaration<N, Result, ModelState>,
): DefinedProtocol<N> {
  const declaration = declared as ProtocolDeclaration<N>
  checkRequired(declaration)
  // JavaScript programs also write null for a member that they leave out.
  const given = Object.entries(declaration).filter(([, one]) => one !== undefined && one !== null)
  const { nodeRoles: copiedRoles, ...members } = Object.fromEntries(given) as typeof declaration &
    Pick<Protocol, 'nodeRoles'>
  const roles = hasCounts(members.roles) ? members.roles : copiedRoles
  const outdated = [...followFromDeclaration, ...(roles ? followFromRoles : [])].filter((member) =>
    isDerived(declared, member),
  )
  for (const member of outdated) Reflect.deleteProperty(members, member)
  checkMembers(members, Object.getPrototypeOf(declaration))
  const ofRoles = roles && namingErrors(members, () => membersFromRoles(roles, members as never))
  checkTriggers(members)
  checkSometimes(members)
  const defaults = {
    ...defaultsOf<N>(members, roles),
    swarmSettings: ((random, settled) =>
      defaultSwarmSettings(random, defined, settled)) as DefinedProtocol['swarmSettings'],
    ...ofRoles,
  }
  const callbacks = guardedCallbacks(declaration as Protocol<N>)
  for (const member of outdated) Reflect.deleteProperty(callbacks, member)
  const derived: Partial<Protocol<N>> = {}
  const defined = {
    ...defaults,
    ...members,
    roles: roles ? defaults.roles : ((members.roles as readonly string[]) ?? defaults.roles),
    // A JavaScript program may leave out the jumps.
    clocks: withJumps(members.clocks ?? defaults.clocks),
    ...callbacks,
    requests: completeRequests(declaration, callbacks.requests),
    [derivedMembers]: derived,
  }
  for (const member of [...followFromDeclaration, ...followFromRoles])
    if (members[member] === undefined || isDerived(declared, member))
      Object.assign(derived, { [member]: defined[member] })
  Object.assign(defined, guardedSpecification(defined as never))
  const named = withDisplayNames({
    ...defined,
    [replacedWords]: (declared as Naming)[replacedWords],
  })
  const worlds = named.worlds ?? defaultWorlds(named)
  if (!members.worlds) Object.assign(derived, { worlds })
  return registerProtocol(
    withDerivedMembers(withOwnVariants({ ...named, worlds, checkers: withInvariants(named) })),
  )
}

function defaultsOf<N extends AnyNode>(
  members: ProtocolDeclaration<N>,
  nodeRoles: Roles | undefined,
): Omit<
  DefinedProtocol<N>,
  'name' | 'family' | 'shape' | 'node' | 'requests' | 'narrate' | 'swarmSettings'
> {
  const { name, family, shape, channels = 'lossy', crashes = 'recover' } = members
  return {
    title: name,
    summary: 'A user-defined protocol.',
    faults: defaultFaultsText({ family, channels, crashes, ...(nodeRoles && { nodeRoles }) }),
    synchrony: family === 'proof-of-work' ? 'synchronous' : 'partially synchronous',
    channels,
    crashes,
    resilience: resilienceOf[family],
    finality: shape === 'chain' ? 'probabilistic' : 'immediate',
    roles: ['node'],
    paper: { authors: '', title: '', year: 0 },
    defaultNodes: family === 'byzantine' || family === 'proof-of-stake' ? 4 : 3,
    clocks: hasDelayBound(members) ? exactClocks : looseClocks,
    roleOf: () => 'node',
    leader: undefined,
    checkers: () => [],
    invariants: [],
    mutants: [],
    attacks: [],
    brokenAssumptions: [],
    ...(family === 'proof-of-work' && shape === 'chain' && miningDefaults(members)),
  }
}

function withJumps(clocks: Protocol['clocks']): Protocol['clocks'] {
  return clocks.largestJumpMicros === undefined ? { ...clocks, largestJumpMicros: 0 } : clocks
}

function hasCounts(roles: ProtocolDeclaration['roles']): roles is Roles {
  return typeof roles === 'object' && !Array.isArray(roles)
}

function namingErrors<T>({ name }: { readonly name: string }, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw new RangeError(`${name}: ${(error as Error).message}`)
  }
}

/** The protocol's checkers, and one for each invariant that has none of its name. */
function withInvariants<N extends AnyNode>({
  checkers,
  invariants,
}: Pick<Protocol<N>, 'checkers' | 'invariants'>): Protocol<N>['checkers'] {
  return (context) => {
    const own = checkers(context)
    const unchecked = invariants.filter(
      ({ property }) => !own.some((one) => one.property === property),
    )
    return [...own, ...unchecked.map((invariant) => new InvariantChecker(invariant, context))]
  }
}

function checkRequired(declaration: Partial<ProtocolDeclaration>): void {
  const { name, family, shape, node } = declaration
  const oneOf = (values: readonly string[]) => values.map((value) => `'${value}'`).join(', ')
  if (typeof name !== 'string' || !/^[^\s+]+$/.test(name))
    throw new RangeError('a protocol needs a name without spaces or +, such as my-protocol')
  const wrong = (what: string) => new RangeError(`${name}: ${what}`)
  if (!families.some((known) => known === family))
    throw wrong(`family is its fault model, and must be one of ${oneOf(families)}`)
  if (!shapes.some((known) => known === shape))
    throw wrong(`shape is the kind of result, and must be one of ${oneOf(shapes)}`)
  if (typeof node !== 'function' || node.schema === undefined || node.state === undefined)
    throw wrong('node is its class, which extends machine({ ... })')
  const methods = ['start', 'receive', 'timeout', 'propose', 'apply', 'durable'] as const
  const missing = methods.find((method) => typeof node.prototype[method] !== 'function')
  if (missing) throw wrong(`its class has no method ${missing}`)
  const waits = methods.find(
    (method) => node.prototype[method].constructor.name === 'AsyncFunction',
  )
  if (waits) throw wrong(`its method ${waits} must not be async: a step of a node cannot wait`)
  const parameters: { readonly [name: string]: Partial<ParameterDeclaration> } =
    node.schema.parameters
  for (const [parameter, { initial = NaN, minimum = NaN, maximum = NaN }] of Object.entries(
    parameters,
  )) {
    if (minimum <= initial && initial <= maximum) continue
    throw wrong(`parameter ${parameter} needs a minimum, an initial value and a maximum, in order`)
  }
}

/**
 * Checks the members against the declaration table.
 * @param prototype that of the declaration, which may be an instance of a class with fields of its own
 */
function checkMembers(members: Partial<ProtocolDeclaration>, prototype: object | null): void {
  const { name, worlds = [], mutants = [], attacks = [] } = members
  let where = name
  try {
    refuseRemovedMembers('protocol', members)
    refuseRemovedMembers('presentation', members.presentation)
    checkDeclared(
      Object.setPrototypeOf({ ...members }, prototype),
      declarationShape,
      'the declaration',
    )
    if (typeof members.channels === 'string' && !Object.hasOwn(namedChannels, members.channels))
      throw new RangeError(
        `channels must be lossy, reliable, fifo or { lose, duplicate, reorder }, not "${members.channels}"${didYouMean(members.channels, Object.keys(namedChannels))}`,
      )
    if ((members.minNodes ?? 0) > (members.defaultNodes ?? 3))
      throw new RangeError('minNodes is larger than defaultNodes: declare a defaultNodes that fits')
    if ([...mutants, ...attacks].some((one) => one.name === undefined || !one.node?.schema))
      throw new RangeError('each of its mutants and attacks needs a name, and a class as its node')
    for (const { node } of [members, ...mutants, ...attacks]) if (node) refuseRemovedMethods(node)
    for (const world of [...worlds, ...mutants.flatMap((mutant) => mutant.world ?? [])]) {
      where = `${name}, world '${world.name}'`
      checkWorldValues(world)
    }
  } catch (error) {
    throw new RangeError(`${where}: ${(error as Error).message}`)
  }
}

/** Requests that only manage the cluster do not replace the derived ones, since no client would be left. */
function completeRequests(declaration: ProtocolDeclaration, requests?: RequestForms): RequestForms {
  if (!requests) return requestsOf(declaration)
  const { configure, transfer, write, read, propose, submit, pay } = requests
  if (!(configure ?? transfer) || (write ?? read ?? propose ?? submit ?? pay)) return requests
  return Object.assign(Object.create(requests), requests, requestsOf(declaration, true))
}

/**
 * The requests for which the class has a command: `propose: { value }`, `write` and `read: { body }`.
 * @param skipsOthers leaves out a command that has other fields, instead of refusing it
 */
function requestsOf(declaration: ProtocolDeclaration, skipsOthers = false): RequestForms {
  const { name, node } = declaration
  const isOwn = declaresCommands(declaration)
  const type = node.schema.command as Type<unknown> & { readonly kinds: readonly string[] }
  const form = (kind: string, field: string) => {
    // The author's clients, and not those of a key-value store, decide what a read and a write mean.
    if (!type.kinds.includes(kind) || (isOwn && kind !== 'propose')) return undefined
    const command = (content: Uint8Array) => ({ kind, [field]: content })
    try {
      encode(type, command(new Uint8Array(1)))
    } catch {
      if (isOwn || skipsOthers) return undefined
      throw new RangeError(
        `${name}: its command ${kind} has fields other than ${field}: declare a model or commands for it, or say in requests how to build it`,
      )
    }
    return command
  }
  const [propose, write, read] = [
    form('propose', 'value'),
    form('write', 'body'),
    form('read', 'body'),
  ]
  return { ...(propose && { propose }), ...(write && { write }), ...(read && { read }) }
}

const resilienceOf = {
  model: { bound: 'n ≥ f', maximumFaulty: (nodes: number) => nodes },
  crash: { bound: 'n > 2f', maximumFaulty: (nodes: number) => Math.floor((nodes - 1) / 2) },
  byzantine: { bound: 'n > 3f', maximumFaulty: (nodes: number) => Math.floor((nodes - 1) / 3) },
  'proof-of-work': {
    bound: 'n > 2f',
    maximumFaulty: (nodes: number) => Math.floor((nodes - 1) / 2),
  },
  'proof-of-stake': {
    bound: 'faulty stake < 1/3',
    maximumFaulty: (nodes: number) => Math.floor((nodes - 1) / 3),
  },
} as const

/**
 * Work makes a block only probably final, and only while messages are fast. These defaults suit the customary six
 * confirmations.
 */
function miningDefaults(
  protocol: Pick<Protocol, 'blockIntervalMicros'>,
): Pick<Protocol, 'longestOutageMicros' | 'rateBounds'> {
  return {
    longestOutageMicros: (parameters) =>
      Math.round(
        longestOutageSpacings(6) * (blockIntervalOf({ protocol, parameters }) ?? microsPerSecond),
      ),
    rateBounds: finality.map((property) => ({ property, maxRate: 0.001 })),
  }
}

function checkTriggers({ name, triggers = [] }: Partial<ProtocolDeclaration>): void {
  for (const trigger of triggers) {
    if (/^[a-z][a-z0-9-]*$/.test(trigger.name ?? '') && typeof trigger.level === 'function')
      continue
    throw new RangeError(
      `${name}: the trigger '${trigger.name}' needs a name like snapshot-begun, and a function level(node)`,
    )
  }
}

/** Evidence is reported by name, so each condition needs a name of its own. */
function checkSometimes({ name, sometimes = [] }: Partial<ProtocolDeclaration>): void {
  const taken = new Set<string>(Object.values(witnesses))
  for (const condition of sometimes) {
    const property = condition?.property
    if (typeof property !== 'string' || property === '')
      throw new RangeError(`${name}: each condition in sometimes needs a name as its property`)
    if (taken.has(property))
      throw new RangeError(`${name}: the name '${property}' in sometimes is taken: choose another`)
    taken.add(property)
  }
}
