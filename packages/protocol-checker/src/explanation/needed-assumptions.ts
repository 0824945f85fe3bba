import { type Counterexample, explore } from '@quorate/model-checker'
import {
  type CounterexampleReplay,
  replayViolation,
} from '@quorate/model-checker/counterexample/counterexample-replay'
import { redeliveriesIn } from '@quorate/model-checker/counterexample/redeliveries'
import { worldOptions } from '@quorate/model-checker/setup/world-options'
import type { Step } from '@quorate/model-checker/world/step'
import type { CheckWorld, NodeId, Protocol } from '@quorate/protocol-api'
import { isStateProperty } from '@quorate/protocol-api/contract/chain-state'
import type { OpeningEvent } from '@quorate/protocol-api/contract/check-world'
import { assumptions } from '@quorate/protocol-api/system-model/assumptions'
import { brokenInWorld } from '@quorate/protocol-api/system-model/broken-in-world'
import { worldFaultsOf } from '@quorate/protocol-api/system-model/world-faults'
import { unlessRefused } from '@quorate/protocol-api/worlds/world-parameters'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { neededIn, type Removal } from '@quorate/reports/explanation/needed-assumptions'

interface Path extends Pick<Counterexample, 'steps' | 'lasso'> {
  readonly world: CheckWorld
  readonly replay: CounterexampleReplay
}

/** The assumptions that a counterexample has to break in order to violate its property. */
export function assumptionsNeededByPath(
  found: Counterexample,
  replay: CounterexampleReplay,
): string[] {
  const { protocol } = replay.options
  if (!protocol || isStateProperty(protocol, found.property)) return []
  const world = worldFrom(found.world)
  const removals = editsOf(world).map(
    (edit): Removal<Path> =>
      (path) => {
        const { world: changes, drops = () => false } = edit(path)
        const keptOf = (steps: readonly Step[]) => steps.filter((step, i) => !drops(step, i + 1))
        const other = {
          world: { ...path.world, ...changes },
          steps: keptOf(path.steps),
          ...(path.lasso !== undefined && {
            lasso: keptOf(path.steps.slice(0, path.lasso)).length,
          }),
        }
        return unlessRefused(() => {
          const options = worldOptions(protocol, other.world, replay.options.nodeClass)
          const again = replayViolation(options, { ...other, property: found.property })
          return again.broken && { ...other, replay: again }
        })
      },
  )
  const isStall = found.lasso !== undefined || replay.continuation !== undefined
  const brokenBy = (path: Path) => brokenInWorld(protocol, path.world, eventsOf(path, isStall))
  const inTime: Removal<Path> = (path) => {
    const broken = brokenBy(path)
    if (!broken.includes(assumptions.neverLate)) return undefined
    const other = pathInLockstep(protocol, path, found.property)
    return other && brokenBy(other).every((one) => broken.includes(one)) ? other : undefined
  }
  return neededIn<Path>({ ...found, world, replay }, [...removals, inTime], brokenBy)
}

const lockstep = { timing: 'lockstep', clock: 'deadlines', ignored: 'consumed' } as const
/** An explanation should not take longer than the search that found its violation. */
const maxLockstepStates = 20_000

/**
 * A violation of the same property with timely messages. A shortest path leaves out the deliveries that do not matter,
 * so its messages may be late for no reason, and only a search can put those deliveries back.
 */
function pathInLockstep(protocol: Protocol, path: Path, property: string): Path | undefined {
  // On a lossy channel, a message that never arrives is lost and not late.
  const losses = worldFaultsOf(protocol, path.world.nodes).losses && ({ losses: 'any' } as const)
  const bounds = {
    ...path.world.bounds,
    ...losses,
    timeouts: 'any',
    states: maxLockstepStates,
  } as const
  const world = { ...path.world, ...lockstep, bounds, properties: [property] }
  return unlessRefused(() => {
    const options = worldOptions(protocol, world, path.replay.options.nodeClass)
    const { violation } = explore(options)
    if (violation?.property !== property) return undefined
    const steps = violation.path
    return { world, steps, replay: replayViolation(options, { property, steps }) }
  })
}

/** Removes one fault from a path. */
type Edit = (path: Path) => {
  readonly world?: Partial<CheckWorld>
  readonly drops?: (step: Step, number: number) => boolean
}

function editsOf({ nodes, driftPpm, jumpMicros }: CheckWorld): Edit[] {
  const all = Array.from({ length: nodes }, (_, node) => node)
  return [
    ({ replay }) => {
      const repeated = redeliveriesIn(replay.options, replay.steps)
      return { drops: ({ kind }, number) => kind === 'duplicate' || repeated.includes(number) }
    },
    () => ({ drops: isChannelLoss }),
    ({ world }) => ({
      world: withOpening(world, (event) =>
        'lose' in event ? [] : ['settle' in event ? { ...event, others: 'late' } : event],
      ),
    }),
    ...all.flatMap((node) => [withoutCrashes(node), withoutRestarts(node), asCorrect(node)]),
    ...(driftPpm ? [() => ({ world: { driftPpm: all.map(() => 0) } })] : []),
    ...(jumpMicros ? [() => ({ world: { jumpMicros: all.map(() => 0) } })] : []),
    () => ({ world: lockstep }),
  ]
}

function withoutCrashes(node: NodeId): Edit {
  return ({ world }) => ({
    world: withOpening(world, (event) =>
      ('crash' in event ? event.crash : 'restart' in event && event.restart) === node
        ? []
        : [event],
    ),
    drops: (step) =>
      step.kind === 'lose'
        ? Boolean(step.withSender) && step.from === node
        : (step.kind === 'crash' || step.kind === 'restart') && step.node === node,
  })
}

function withoutRestarts(node: NodeId): Edit {
  return () => ({ drops: (step) => step.kind === 'restart' && step.node === node })
}

function asCorrect(node: NodeId): Edit {
  return ({ world: { twins = [], attackers = [] } }) => ({
    world: {
      twins: twins.filter((one) => one.node !== node),
      attackers: attackers.filter((one) => one.node !== node),
    },
  })
}

function withOpening(
  { opening }: CheckWorld,
  replace: (event: OpeningEvent) => OpeningEvent[],
): Partial<CheckWorld> {
  return typeof opening === 'object' ? { opening: opening.flatMap(replace) } : {}
}

function isChannelLoss(step: Step): boolean {
  return step.kind === 'lose' && !step.withSender
}

function eventsOf({ world, steps, replay }: Path, isStall: boolean) {
  const opening = typeof world.opening === 'object' ? world.opening : []
  const nodesThat = (kind: 'crash' | 'restart') =>
    steps.flatMap((step) => (step.kind === kind ? step.node : []))
  const losesInOpening = opening.some(
    (event) =>
      'lose' in event || ('settle' in event && event.settle !== 'all' && event.others !== 'late'),
  )
  return {
    crashed: [
      ...opening.flatMap((one) => ('crash' in one ? one.crash : [])),
      ...nodesThat('crash'),
    ],
    restarted: [
      ...opening.flatMap((one) => ('restart' in one ? one.restart : [])),
      ...nodesThat('restart'),
    ],
    // To a safety property, a message that an opening loses might as well be late, unless time waits for it.
    hasLoss:
      steps.some(isChannelLoss) || (losesInOpening && (isStall || world.timing === 'lockstep')),
    hasDuplicate:
      steps.some(({ kind }) => kind === 'duplicate') ||
      redeliveriesIn(replay.options, replay.steps).length > 0,
    hasTimeout:
      steps.some(({ kind }) => kind === 'timeout') || opening.some((one) => 'timeout' in one),
  }
}
