import { Random } from '@quorate/primitives/random'
import { goalsOf } from '@quorate/properties/specification/goals'
import { promisesResults } from '@quorate/properties/standard-properties'
import type { AnyNodeClass, CheckWorld, Protocol } from '@quorate/protocol-api'
import { builtInBaseOf, extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { clockErrorsOfWorlds } from '@quorate/protocol-api/system-model/clock-errors'
import { ClusterSizes, maxSearchedNodes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { smallCounts } from '@quorate/protocol-api/worlds/small-counts'
import { drawValuesToTry } from '@quorate/protocol-api/worlds/values-to-try'
import { refusesSize, withWorldDefaults } from '@quorate/protocol-api/worlds/world-parameters'
import { livenessPropertiesOf } from '../liveness/progress.ts'
import { startChoiceLimit } from '../node/draws.ts'
import { hasSafetyProperty, worldOptions } from '../setup/world-options.ts'
import { chainWorlds } from './chain-worlds.ts'
import type { DeepSearchOptions } from './deep-search.ts'
import {
  deepWorld,
  enlargedWorld,
  hasDerivedWorlds,
  searchableWorld,
  type WorldKind,
} from './deep-worlds.ts'
import { firstTimeoutsOf, hostUseOf, startsAtRandom } from './host-use.ts'
import { membershipStrategy } from './strategies.ts'
import { type Entry, hasFurtherKinds, trialMixOf } from './trial-mix.ts'

/** One deep search of one world. It is plain data, and independent of all others, so it can run anywhere. */
export interface Trial extends Required<DeepSearchOptions> {
  readonly world: CheckWorld
  /** Set for the first trials, of which each world gets one before any gets a long one. */
  readonly isShort?: true
}

/** The protocol to search, and what the user has chosen. */
export interface TrialInputs {
  readonly protocol: Protocol
  /** The protocol's class, or a planted bug. */
  readonly node: AnyNodeClass
  /** The worlds that were written for it. */
  readonly ownWorlds: readonly CheckWorld[]
  /** If set, these worlds are searched as they are, and none is derived. */
  readonly onlyOwnWorlds: boolean
  /** The only size of the derived worlds, if the user has asked for one. */
  readonly nodes?: number | undefined
  /** Applies the user's parameters and limits. */
  readonly change: (world: CheckWorld) => CheckWorld
  /** Whether the user has asked for liveness. */
  readonly liveness: boolean
  /** If set, a count without `valuesToTry` keeps its default. */
  readonly withoutGuesses?: boolean | undefined
  /** If set, no trial heals the network, so only safety is checked. */
  readonly withoutHealing?: boolean
  readonly seed: number
}

/** What the user has set for all worlds. */
export function userSettingsOf({
  change,
}: Pick<TrialInputs, 'change'>): Pick<CheckWorld, 'parameters' | 'properties'> {
  return change({ name: 'any', nodes: 3 })
}

/**
 * About a minute of one core. The short trials and the first pass have this many steps. A chain's steps take three
 * times as long, since its states grow with every block. Views and membership changes get further steps.
 */
export function defaultDeepSteps(protocol: Protocol): number {
  if (protocol.shape === 'chain') return 7_000_000
  return hasFurtherKinds(protocol) ? 21_000_000 : 19_000_000
}

/** The steps of all short trials together. */
const shortSteps = 2_000_000

/** Each clock error gets an additional short trial of this many steps. */
const clockErrorSteps = 200_000
/** This strategy also keeps the states within a round, such as the one in which a lease has just been granted. */
const clockErrorStrategy = 3

/** The share of a pass that goes to the protocol's own worlds, if others are derived too. */
const ownShare = 0.3
/** A longer trial would need too much memory for its cached steps. */
const maxTrialSteps = 8_000_000

/** A world to search, the strategy, its share of a pass's steps, and whether the network is healed. */
export interface Share {
  readonly world: CheckWorld
  readonly strategy: number
  readonly share: number
  readonly heals: boolean
  /** Set for a world that was derived from a kind. */
  readonly isDerived?: true
  /** Set if the world is made for this strategy. The strategies of other worlds change in later passes. */
  readonly keepsStrategy?: boolean
}

/**
 * The trials of a deep search, without end. Most bugs are shallow, so every world first gets a short trial. Then each
 * pass has larger bounds and longer trials than the one before.
 */
export function* trialsOf(inputs: TrialInputs): Generator<Trial> {
  const random = new Random(inputs.seed)
  const { smallest } = new ClusterSizes(inputs.protocol, inputs.nodes)
  const derives =
    !inputs.onlyOwnWorlds && hasDerivedWorlds(inputs.protocol) && smallest <= maxSearchedNodes
  const completed = derives ? completion(inputs) : undefined
  const { properties: chosen } = userSettingsOf(inputs)
  const wantsLiveness =
    inputs.liveness ||
    !chosen ||
    livenessPropertiesOf(inputs.protocol).some((name) => chosen.includes(name))
  const isHealed = ({ world, heals }: Share) =>
    heals &&
    !inputs.withoutHealing &&
    wantsLiveness &&
    !(world.liveness === false || world.winners) &&
    (world.timing !== 'lockstep' || mayHealInLockstep(inputs.protocol, world))
  const sharesOf = (pass: number) =>
    passOf(inputs, pass, completed, random).filter((one) =>
      hasProperties(inputs, one, isHealed(one)),
    )
  const trial = (share: Share, steps: number): Trial => {
    const { world, strategy } = share
    return withRandomStart(inputs, {
      world,
      strategy,
      steps: Math.round(Math.min(steps, maxTrialSteps)),
      seed: random.nextUint32(),
      liveness: isHealed(share),
    })
  }
  const short = inputs.onlyOwnWorlds ? [] : onePerWorld(sharesOf(0))
  const first = short.find(({ isDerived }) => isDerived)
  const errors = first ? withClockErrors(inputs, first) : []
  const errorSteps = Math.min(clockErrorSteps, shortSteps / errors.length)
  for (const one of short) {
    yield { ...trial(one, shortSteps / short.length), isShort: true }
    for (const error of one === first ? errors : [])
      yield { ...trial({ ...error, strategy: clockErrorStrategy }, errorSteps), isShort: true }
  }
  const spentSteps = (short.length > 0 ? shortSteps : 0) + errors.length * errorSteps
  const passSteps = defaultDeepSteps(inputs.protocol) - spentSteps
  for (let pass = 0; ; pass += 1) {
    const shares = sharesOf(pass)
    if (shares.length === 0) return
    for (const one of shares) {
      const others = withClockErrors(inputs, one)
      const chosen = others.length > 0 && random.bernoulli(0.5) ? random.pick(others) : one
      yield trial(chosen, passSteps * one.share * Math.min(1 + pass, 4))
    }
  }
}

/** Only a global clock tells a fair run when the timers of the current round are due. */
function mayHealInLockstep(protocol: Protocol, { clock }: CheckWorld): boolean {
  return goalsOf(protocol).length > 0 && clock === 'global'
}

/** Each world once, with healing if any of its trials has that. Those come early, since stalls are mostly shallow. */
function onePerWorld(shares: readonly Share[]): Share[] {
  const healedFirst = shares.toSorted(
    (left, right) =>
      left.world.nodes - right.world.nodes || Number(right.heals) - Number(left.heals),
  )
  const names = healedFirst.map(({ world }) => world.name)
  return healedFirst.filter(({ world }, i) => names.indexOf(world.name) === i)
}

/** A search has one initial state, so each trial draws its own. A scripted opening may rely on the first. */
export function withRandomStart({ protocol, node }: TrialInputs, trial: Trial): Trial {
  const { world, seed } = trial
  try {
    if (Array.isArray(world.opening) || !startsAtRandom(worldOptions(protocol, world, node)))
      return trial
  } catch {
    // The trial itself reports what is wrong with its world.
    return trial
  }
  const random = new Random(seed)
  const startChoices = Array.from({ length: world.nodes }, () =>
    world.draws ? random.nextUint32() : random.nextUint32() % startChoiceLimit,
  )
  return { ...trial, world: { startChoices, ...world } }
}

/** @param completed undefined if no worlds are derived from kinds */
function passOf(
  inputs: TrialInputs,
  pass: number,
  completed: Completion | undefined,
  random: Random,
): Share[] {
  const { protocol, ownWorlds, onlyOwnWorlds } = inputs
  const growth = Math.min(1 + Math.floor(pass / 2), 4)
  const { parameters } = userSettingsOf(inputs)
  const sizes = new ClusterSizes(protocol, inputs.nodes)
  const { safety, liveness } = completed
    ? trialMixOf(protocol, sizes)
    : { safety: [], liveness: [] }
  const totalWeight = [...safety, ...liveness].reduce((sum, [, , weight]) => sum + weight, 0)
  const chains = onlyOwnWorlds ? [] : chainWorlds(protocol, sizes, growth, random, parameters)
  const ofOwn = !completed && chains.length === 0 ? 1 : ownWorlds.length > 0 ? ownShare : 0
  const derived = (entries: readonly Entry[], heals: boolean) =>
    entries.map(([kind, strategy, weight]): Share => {
      // Every other pass gives the twin's role to the further nodes of larger clusters.
      const shifted = kind.twin === undefined ? kind : { ...kind, twin: kind.twin + 4 * (pass % 2) }
      const world = derivedWorld(inputs, shifted, growth, completed as Completion, random)
      return {
        world,
        strategy,
        share: ((1 - ofOwn) * weight) / totalWeight,
        heals,
        isDerived: true,
        keepsStrategy: Boolean(kind.views || (kind.membership && strategy === membershipStrategy)),
      }
    })
  const own = ownWorlds.map((world) =>
    onlyOwnWorlds ? searchableWorld(world) : enlargedWorld(protocol, world, growth),
  )
  // A declared goal, and the progress that a model demands, are checked in every world.
  const heals = inputs.liveness || goalsOf(protocol).length > 0 || promisesResults(protocol)
  const [first, ...more] = derived(safety, heals)
  const healed = derived(liveness, true)
  // Unless the user cares for liveness, a violation of safety should be reported first.
  const isLivenessFirst = heals || protocol.eventually !== undefined
  return [
    ...(first ? [first] : []),
    ...(isLivenessFirst ? healed : []),
    ...withEachStrategy(chains, 1 - ofOwn, true),
    ...withEachStrategy(own, ofOwn, heals),
    ...more,
    ...(isLivenessFirst ? [] : healed),
  ].flatMap((one) => {
    const strategy = one.strategy + (one.keepsStrategy ? 0 : pass >> 1)
    return withSettings(inputs, { ...one, strategy }) ?? []
  })
}

/** Adds the user's settings, and the defaults of a derived world. Undefined if the protocol refuses that world's size. */
function withSettings({ protocol, nodes, change }: TrialInputs, share: Share): Share | undefined {
  const world = change(share.world)
  if (!share.isDerived) return { ...share, world }
  if (nodes === undefined && refusesSize(protocol, world)) return undefined
  return { ...share, world: withWorldDefaults(protocol, world) }
}

/**
 * A world of this kind. A kind with small counts gets declared and guessed values. About half of the other worlds get
 * declared values too, if the protocol's author has declared some.
 */
function derivedWorld(
  inputs: TrialInputs,
  kind: WorldKind,
  growth: number,
  completed: Completion,
  random: Random,
): CheckWorld {
  const { protocol } = inputs
  const { parameters: given = {} } = userSettingsOf(inputs)
  const declared = drawValuesToTry(protocol, kind.nodes, given, random)
  // The values of the built-in protocols are only sizes, which change neither their tolerance nor their use of the host.
  const inherited = builtInBaseOf(protocol.node)?.schema.parameters
  const hasOwnValues = Object.keys(declared).some(
    (name) => protocol.node.schema.parameters[name] !== inherited?.[name],
  )
  const guessed =
    kind.smallCounts && smallCounts(inputs, kind.nodes, { ...declared, ...given }, random)
  const drawn = { ...declared, ...guessed }
  const isVaried = kind.smallCounts || (hasOwnValues && random.bernoulli(0.5))
  if (!isVaried || Object.keys(drawn).length === 0)
    return completed(deepWorld(protocol, kind, growth, random, given))
  const withValues = (world: CheckWorld, values: CheckWorld['parameters']) => ({
    ...world,
    parameters: { ...world.parameters, ...values },
  })
  // A declared value may change how many faults the protocol tolerates, and whether it reads its clock. A guess must
  // change neither, because its counterexample is replayed without it in the same world.
  const world = deepWorld(protocol, kind, growth, random, { ...declared, ...given })
  const change = (sample: CheckWorld) => inputs.change(withValues(sample, declared))
  const complete = hasOwnValues ? completion({ ...inputs, nodes: kind.nodes, change }) : completed
  return complete(withValues({ ...world, name: `${world.name}, varied parameters` }, drawn))
}

/** Divides a share among worlds, in at least eight trials. */
function withEachStrategy(worlds: readonly CheckWorld[], total: number, heals: boolean): Share[] {
  const repeats = Math.ceil(8 / Math.max(1, worlds.length))
  const share = total / (repeats * worlds.length)
  return Array.from({ length: repeats }, (_, strategy) =>
    worlds.map((world) => ({ world, strategy, share, heals })),
  ).flat()
}

/** A world without reads has no linearizability, for example, so it is useless if the user asks only for that. */
function hasProperties({ protocol, node }: TrialInputs, { world }: Share, heals: boolean): boolean {
  try {
    if (heals && livenessPropertiesOf(protocol).length > 0) return true
    return hasSafetyProperty(worldOptions(protocol, world, node))
  } catch (error) {
    // The trial itself reports what is wrong with its world.
    if (error instanceof RangeError) return true
    throw error
  }
}

type Completion = (world: CheckWorld) => CheckWorld

/** Adds what the protocol needs from its host to a derived world. */
export function completion({ protocol, node, ownWorlds, nodes, change }: TrialInputs): Completion {
  const { properties: _, ...changed } = change(sampleWorld(protocol, nodes))
  const sample = withWorldDefaults(protocol, changed)
  const { readsClock, draws } = hostUseOf(worldOptions(protocol, sample, node))
  // A lease is only safe if no timer fires early. An author who writes worlds with reads knows whether it has one.
  const isClockFree = ownWorlds.some(
    ({ clock = 'still', commands = [] }) =>
      clock === 'still' &&
      (protocol.shape !== 'log' || !protocol.requests.read || commands.some(({ read }) => read)),
  )
  const clock = readsClock && !isClockFree && protocol.synchrony !== 'synchronous'
  return (world) => ({ ...world, ...(draws && { draws }), ...(clock && { clock: 'global' }) })
}

/** The same share with each clock error that is worth trying. Empty unless the world has a clock that advances. */
export function withClockErrors(inputs: TrialInputs, share: Share): Share[] {
  const { protocol, node } = inputs
  const { world } = share
  // Lockstep compares the deadlines of different nodes, so it needs equal clocks.
  if (!share.isDerived || world.clock !== 'global' || world.timing === 'lockstep') return []
  const firstTimeouts = firstTimeoutsOf(worldOptions(protocol, world, node))
  return clockErrorsOfWorlds(protocol, world.nodes, (id) => firstTimeouts[id])
    .map(({ what, ...error }) => ({
      ...share,
      world: { ...world, ...error, name: `${world.name}, ${what}` },
      // A jump is a fault, and might come after the network has healed.
      heals: share.heals && !error.jumpMicros,
    }))
    .filter((one) => hasProperties(inputs, one, one.heals))
}

/**
 * Gives a derived world a clock if the protocol, an invariant or a monitor reads the time. With clocks that stand
 * still, a lease would never end although its timer fires.
 * @param change gives the user's parameters, which may decide whether the time is read
 */
export function withClocksIfRead(
  protocol: Protocol,
  node: AnyNodeClass,
  worlds: readonly CheckWorld[],
  change: TrialInputs['change'],
): readonly CheckWorld[] {
  const lacksClock = ({ capped, clock, timing }: CheckWorld) =>
    capped && !clock && timing !== 'lockstep'
  if (!worlds.some(lacksClock) || !hasDerivedWorlds(protocol) || extendsBuiltIn(node)) return worlds
  try {
    const { parameters = {} } = userSettingsOf({ change })
    const plain = { ...sampleWorld(protocol, worlds[0]?.nodes), parameters }
    const sample = withWorldDefaults(protocol, plain)
    if (!hostUseOf(worldOptions(protocol, sample, node)).readsClock) return worlds
  } catch {
    // The search itself reports what is wrong with the protocol.
    return worlds
  }
  return worlds.map((world) => (lacksClock(world) ? { ...world, clock: 'global' } : world))
}

function sampleWorld(protocol: Protocol, onlyNodes: number | undefined): CheckWorld {
  const nodes = new ClusterSizes(protocol, onlyNodes).searched(0) as number
  return deepWorld(protocol, { nodes, reads: true }, 1, new Random(1))
}
