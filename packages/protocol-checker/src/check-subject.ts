import { type ExploreOptions, worldOptions } from '@quorate/model-checker'
import { hasDerivedWorlds } from '@quorate/model-checker/deep/deep-worlds'
import type { TrialInputs } from '@quorate/model-checker/deep/trials'
import { withClocksIfRead } from '@quorate/model-checker/deep/trials'
import { livenessPropertiesOf } from '@quorate/model-checker/liveness/progress'
import { referenceModels } from '@quorate/model-checker/models/reference-models'
import { searchSetupOf } from '@quorate/model-checker/setup/search-setup'
import { hasSafetyProperty } from '@quorate/model-checker/setup/world-options'
import { didYouMean } from '@quorate/primitives/nearest-name'
import { pluralize } from '@quorate/primitives/quantity'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { goalsOf } from '@quorate/properties/specification/goals'
import { promisesResults } from '@quorate/properties/standard-properties'
import type { Goal, LivenessGoal, Protocol } from '@quorate/protocol-api'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { ClusterSizes, maxSearchedNodes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { isDerived } from '@quorate/protocol-api/system-model/derived-members'
import { refusesSize, withWorldDefaults } from '@quorate/protocol-api/worlds/world-parameters'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { type Variant, variantNamed } from '@quorate/protocols'
import { defaultWorlds } from '@quorate/protocols/define-protocol/default-worlds'
import { displayName, worldWithCurrentNames } from '@quorate/protocols/define-protocol/display-name'
import { readDataFile } from '@quorate/simulator/run/scenario-file'
import { limited, type SearchLimits } from './search-limits.ts'
import { worldText } from './world-text.ts'

/** One exploration to be done. */
export interface CheckedWorld {
  readonly name: string
  /** Its number for `--world`, if it is one of the protocol's list. */
  readonly number?: number
  /** The values of its parameters without those from `defaultParameters`, which suit only its own size. */
  readonly givenParameters?: CheckWorld['parameters']
  /** The world and its bounds, in words. */
  readonly what: string
  /** The same as plain data, as a counterexample file holds it. */
  readonly data: object
  readonly options: ExploreOptions
  /**
   * Bounds of a model's exploration. The data of a protocol's world contains its bounds, that of a
   * model does not.
   */
  readonly limits?: SearchLimits
  /** A built-in protocol's goal; undefined if liveness is not checked. */
  readonly goal?: Goal
  /** The goals that the protocol declares, unless the world is exempt from them. */
  readonly goals?: readonly LivenessGoal[]
  /** Set if the protocol's model demands that the clients of this world get results. */
  readonly progress?: true
  /** Whether the user asked for liveness, rather than the world's own declaration. */
  readonly asked?: boolean
  /** Set for a large world that was not asked for by name: it is sampled, not explored in full. */
  readonly sampled?: boolean
  /** Set for a derived world that was not asked for by name: it shares one budget with the other such worlds. */
  readonly capped?: boolean
  /** Set for the declared worlds of a planted bug. */
  readonly mayShowBug?: boolean
  /** The number of states that others have published. */
  readonly expectedStates?: number
}

/** Whether the user has limited the depth or the states of the world's search. */
export function hasLimit({ options: { bounds } }: CheckedWorld): boolean {
  return bounds?.states !== undefined || bounds?.depth !== undefined
}

/** The subject of a check: a protocol, or one with a planted bug, in its small worlds. */
export interface CheckSubject {
  /** As it is typed. */
  readonly name: string
  readonly title: string
  /** Undefined for a reference model. */
  readonly protocol?: Protocol
  readonly worlds: readonly CheckedWorld[]
  /** Undefined for a reference model. */
  readonly deep?: DeepSubject
}

/** What the deep search looks at. */
export interface DeepSubject {
  readonly name: string
  readonly inputs: Omit<TrialInputs, 'seed'>
}

/** Which worlds of a protocol are checked. */
export interface WorldChoice {
  /** A world, or its name, its number in the list, or its file. By default, all the worlds of the protocol. */
  readonly world: string | CheckWorld | undefined
  /** Without `world`: `change` describes a new world, starting from the protocol's smallest. */
  readonly isCustom: boolean
  /** The size of the whole check, if the user has set one. */
  readonly nodes?: number | undefined
  readonly change: (world: CheckWorld) => CheckWorld
  readonly liveness: boolean
}

interface ChosenWorld {
  readonly world: CheckWorld
  /** Whether the user wrote the world, or the one from which the flags start. */
  readonly isWritten: boolean
}

/** @throws UsageError if the protocol or the world does not exist */
export function protocolSubject(typedName: string, typed: WorldChoice): CheckSubject {
  const variant = variantOf(typedName)
  const { name, protocol, mutant } = variant
  const change = (world: CheckWorld) => worldWithCurrentNames(protocol, typed.change(world))
  const choice = { ...typed, change }
  const { world: wanted, liveness } = choice
  const isExplicit = wanted !== undefined || choice.isCustom
  const listed = worldsOf(variant, choice).map((one, index) =>
    listedWorld(variant, choice, one, index + 1),
  )
  const given = listed.map(({ unchanged }) => unchanged)
  const worlds = listed.map(({ checked }) => checked)
  const title = mutant ? `${protocol.title} with ${mutant.name}` : protocol.title
  const inputs = {
    protocol,
    node: variant.node,
    ownWorlds: isExplicit
      ? given
      : given.filter(
          ({ capped }) => !capped || !(hasDerivedWorlds(protocol) || protocol.shape === 'chain'),
        ),
    onlyOwnWorlds: isExplicit,
    nodes: choice.nodes,
    change,
    liveness,
  }
  const distinct = worlds.filter(
    ({ capped, data }, i) => !capped || i === 0 || !isSameWorld(data, worlds[i - 1]?.data),
  )
  const useful = distinct.filter(
    ({ options, goal, goals, progress }) =>
      isExplicit || goal || goals?.length || progress || hasSafetyProperty(options),
  )
  return { name, title, protocol, worlds: useful, deep: { name, inputs } }
}

/**
 * `checked` has the user's settings and the defaults. `unchanged` is for the deep search, which applies `change` itself.
 */
function listedWorld(
  { protocol, mutant, node }: Variant,
  { world: wanted, isCustom, change, liveness }: WorldChoice,
  { world, isWritten }: ChosenWorld,
  number: number,
): { readonly checked: CheckedWorld; readonly unchanged: CheckWorld } {
  const isExplicit = wanted !== undefined || isCustom
  const changed = change(world)
  const isResized = changed.nodes !== world.nodes
  const data = !isWritten || isResized ? withWorldDefaults(protocol, changed) : changed
  // It is built for all worlds before the first is explored, so that an error comes at once.
  const options = withUsageErrors(() => worldOptions(protocol, data, node))
  // Such a world has more faults than liveness tolerates.
  const isExempt = data.liveness === false && !isExplicit
  const checked: CheckedWorld = {
    name: data.name,
    number,
    givenParameters: changed.parameters,
    what: withUsageErrors(() => worldText(protocol, data, true)),
    data,
    options,
    ...(data.large && wanted === undefined
      ? { sampled: true }
      : goalOf(protocol, data, options, liveness && !isExempt)),
    ...(data.capped && !isExplicit && { capped: true }),
    ...(mutant && !data.capped && { mayShowBug: true }),
  }
  const { parameters } = data
  return { checked, unchanged: data !== changed && parameters ? { ...world, parameters } : world }
}

const isSameWorld = (left: object, right: object | undefined) =>
  JSON.stringify({ ...left, name: '' }) === JSON.stringify({ ...right, name: '' })

/** A further world for the subject's protocol. Undefined if the protocol refuses it, such as for its size. */
export function derivedWorld({ deep }: CheckSubject, given: CheckWorld): CheckedWorld | undefined {
  if (!deep) return undefined
  const { protocol, node, liveness } = deep.inputs
  if (refusesSize(protocol, given)) return undefined
  const world = withWorldDefaults(protocol, given)
  try {
    const options = worldOptions(protocol, world, node)
    searchSetupOf(options)
    return {
      name: world.name,
      what: worldText(protocol, world, true),
      data: world,
      options,
      capped: true,
      ...goalOf(protocol, world, options, liveness && world.liveness !== false),
    }
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}

/**
 * A reference model: others have published how many states it has.
 * @throws UsageError if there is no such model
 */
export function modelSubject(
  name: string,
  parameters: { readonly [name: string]: number },
  limits: SearchLimits,
): CheckSubject {
  const model = referenceModels.find((known) => known.name === name)
  if (!model) {
    const names = referenceModels.map((known) => known.name).join(', ')
    throw new UsageError(`unknown model '${name}': the models are ${names}`)
  }
  return withUsageErrors(() => {
    const options = model.options(parameters)
    const expectedStates = model.expectedStates(parameters)
    // The names of parameters are plural, and `pluralize` wants the singular.
    const values = Object.entries(model.parameters).map(([parameter, { defaultValue }]) =>
      pluralize(parameters[parameter] ?? defaultValue, parameter.replace(/s$/, '')),
    )
    const by = expectedStates === undefined ? 'by nobody else' : `by ${model.source}`
    const world: CheckedWorld = {
      name: model.name,
      what: `${model.what} ${values.join(', ')}; counted ${by}.`,
      data: parameters,
      options: limited(options, limits),
      limits,
      ...(expectedStates === undefined ? {} : { expectedStates }),
    }
    return { name: model.name, title: model.title, worlds: [world] }
  })
}

/** The worlds that a protocol comes with. For a planted bug, the world that shows it comes first. */
export function worldsFor({ protocol, mutant }: Variant): readonly CheckWorld[] {
  const own = withAcceptedSizes(protocol, protocol.worlds ?? [])
  return mutant?.world ? [mutant.world, ...own] : own
}

/** Leaves out the derived worlds of sizes that `checkParameters` refuses, unless it refuses every size. */
function withAcceptedSizes(
  protocol: Protocol,
  worlds: readonly CheckWorld[],
): readonly CheckWorld[] {
  const accepted = worlds.filter((world) => !(world.capped && refusesSize(protocol, world)))
  const [first] = worlds
  if (!first || accepted[0] === first) return accepted
  // Most worlds have the size of the first, so the next larger size takes its place.
  const sizes = new ClusterSizes(protocol)
  for (let nodes = first.nodes + 1; nodes <= maxSearchedNodes; nodes += 1)
    if (sizes.allows(nodes) && !refusesSize(protocol, { nodes }))
      return [...defaultWorlds(protocol, nodes), ...accepted.filter((one) => one.nodes !== nodes)]
  return accepted.length > 0 ? accepted : worlds
}

function variantOf(name: string): Variant {
  return withUsageErrors(() => variantNamed(name))
}

/** The worlds that were written for this size, or else derived ones. */
function worldsOfSize(variant: Variant, nodes: number): readonly CheckWorld[] {
  const { protocol } = variant
  const derived = withUsageErrors(() => defaultWorlds(protocol, nodes))
  const written = worldsFor(variant).filter((world) => !world.capped && world.nodes === nodes)
  return written.length > 0 ? written : derived
}

function worldsOf(
  variant: Variant,
  { world, isCustom, nodes, change }: WorldChoice,
): readonly ChosenWorld[] {
  const chosen = (one: CheckWorld) => ({ world: one, isWritten: !one.capped })
  const sized = nodes === undefined ? worldsFor(variant) : worldsOfSize(variant, nodes)
  const own = withClocksIfRead(variant.protocol, variant.node, sized, change)
  if (typeof world === 'string') return [chosen(worldNamed(own, world, variant.protocol))]
  if (world !== undefined) return [chosen(world)]
  if (!isCustom) {
    // A cluster that is too large for the model checker is still simulated.
    if (own.length > 0 || nodes !== undefined || isDerived(variant.protocol, 'worlds'))
      return own.map(chosen)
    throw new UsageError(
      `${variant.protocol.title} has no default world: describe one with flags such as --nodes 3 --timeouts 1`,
    )
  }
  // Settings that the flags omit come from the protocol's first world, which is its smallest.
  const [smallest] = own
  const plain = { name: 'as asked', nodes: variant.protocol.defaultNodes }
  const { large: _large, capped, ...base }: CheckWorld = smallest ?? plain
  return [{ world: { ...base, name: 'as asked' }, isWritten: smallest !== undefined && !capped }]
}

function worldNamed(own: readonly CheckWorld[], wanted: string, protocol: Protocol): CheckWorld {
  const names = own.map(({ name }) => name)
  const current = displayName(protocol, wanted)
  const world = own.find(({ name }, i) => name === current || String(i + 1) === wanted)
  if (world) return world
  if (/[./\\]/.test(wanted)) return readDataFile(wanted, shapedWorld)
  const known =
    own.length === 0 ? 'it comes with none' : `--worlds lists its worlds 1 to ${own.length}`
  const near = didYouMean(wanted, names)
  throw new UsageError(
    `${protocol.name} has no world '${wanted}': ${known}, or give a file such as ./world.yaml${near}`,
  )
}

function shapedWorld(data: unknown): CheckWorld {
  return withUsageErrors(() => worldFrom(data))
}

/** @param isAsked whether the user has asked for liveness */
function goalOf(
  protocol: Protocol,
  world: CheckWorld,
  { properties }: ExploreOptions,
  isAsked: boolean,
): Pick<CheckedWorld, 'goal' | 'goals' | 'progress' | 'asked'> {
  const { eventually, title } = protocol
  const declared = goalsOf(protocol)
  const hasProgress = promisesResults(protocol) && Boolean(world.clients?.length)
  if (declared.length > 0 || hasProgress) {
    const chosen = declared.filter(({ property }) => properties?.includes(property) ?? true)
    const ofModel = hasProgress && ({ progress: true } as const)
    const isChosen = hasProgress && (properties?.includes('progress') ?? true)
    const selected = { goals: chosen, ...(isChosen && ofModel) }
    if (!isAsked) return world.liveness === false ? {} : selected
    const hasSelection = isChosen || chosen.length > 0
    return { ...(hasSelection ? selected : { goals: declared, ...ofModel }), asked: true }
  }
  if (!isAsked && !world.liveness) return {}
  if (eventually) return { goal: eventually, asked: isAsked }
  // The deep search checks the standard properties.
  const hasStandard = livenessPropertiesOf(protocol).length > 0 && !hasDelayBound(protocol)
  if (hasStandard && !world.liveness) return {}
  throw new UsageError(`${title} declares no liveness goal`)
}
