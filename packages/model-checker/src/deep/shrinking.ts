import { minimize } from '@quorate/primitives/delta-debugging'
import { type AnyNode, encode, type Type, toHex } from '@quorate/protocol-api'
import { argumentOf, deliver, kindOf, localEvent } from '../node/local-event.ts'
import { SeenSignatures } from '../states/forgery.ts'
import { envelopeView, linkFaultView, stepView } from '../states/step-view.ts'
import type { Step } from '../world/step.ts'
import { envelopeOf, type Move, type Run } from './run.ts'
import type { Runner } from './runner.ts'

/** The limit on the work of shrinking one run. */
const maxSteps = 2_000_000

/** Removes moves from a run as long as it still fails. `fails` is called with the runner at the end of a run. */
export function shrunk<N extends AnyNode>(
  runner: Runner<N>,
  run: Run,
  fails: (run: Run) => boolean,
): Run {
  const limit = runner.steps + maxSteps
  const exhausted = () => runner.steps > limit
  const isFailing = (moves: readonly Move[]) => fails(replayed(runner, moves))
  let best = run
  // A replay skips the moves that have become impossible, so another pass may find more to remove.
  for (let length = Number.POSITIVE_INFINITY; best.depth < length && !exhausted(); ) {
    length = best.depth
    const { kept } = minimize(best.moves(), isFailing, { exhausted })
    const shorter = replayed(runner, kept)
    if (fails(shorter)) best = withoutGroups(runner, shorter, fails)
  }
  return best
}

/** Some moves can only be removed together: those of a node that follows the others, and the timeouts of idle views. */
function withoutGroups<N extends AnyNode>(
  runner: Runner<N>,
  run: Run,
  fails: (run: Run) => boolean,
): Run {
  const moves = run.moves()
  const slots = [...run.locals.keys()]
  const timeouts = moves.filter(({ event }) => kindOf(event) === 'timeout')
  const firstTimeouts = (count: number) =>
    slots.flatMap((slot) => timeouts.filter((move) => move.slot === slot).slice(0, count))
  const groups = [
    ...runner.setup.world.nodes.map((node) => firstTimeouts(node + 1)).reverse(),
    ...slots.map((slot) => moves.filter((move) => move.slot === slot)),
  ]
  // In lockstep a message that is not lost must arrive, so such a loss cannot simply be removed.
  if (moves.some(({ fault }) => fault === 'lose with sender')) {
    const delivering = replayed(runner, moves.map(asDeliveryIfLostWithSender))
    if (fails(delivering)) return delivering
  }
  for (const group of groups) {
    const without = replayed(
      runner,
      moves.filter((move) => !group.includes(move)),
    )
    if (without.depth < run.depth && fails(without)) return without
  }
  return run
}

function asDeliveryIfLostWithSender(move: Move): Move {
  const { fault, ...delivery } = move
  return fault === 'lose with sender' ? delivery : move
}

/** Makes those of the moves that are still possible. */
function replayed<N extends AnyNode>(runner: Runner<N>, moves: readonly Move[]): Run {
  const run = runner.initial.copy()
  const signatures = new SeenSignatures(runner.setup)
  const received = new Set<number>()
  signatures.addSent(run.pending.map(envelopeOf))
  runner.broken = undefined
  for (const move of moves) {
    if (run.isOver) break
    const { slot, event, choice, lie } = move
    const isMade =
      kindOf(event) !== 'deliver'
        ? isEnabled(runner, run, move) && runner.move(run, slot, event, choice)
        : lie === undefined
          ? delivers(runner, run, move, received)
          : !signatures.isForged(argumentOf(event)) && runner.move(run, slot, event, choice, lie)
    if (isMade) signatures.addSent(run.last?.outcome.sent ?? [])
  }
  return run
}

function isEnabled<N extends AnyNode>(runner: Runner<N>, run: Run, { slot, event }: Move): boolean {
  return kindOf(event) === 'propose'
    ? runner.extraRequests.isExtra(run.last, event) ||
        runner.maySubmit(run, argumentOf(event), slot)
    : runner.ownEvents(run, slot).includes(event)
}

/** Delivers, loses or duplicates the oldest message of the move's link, if it is of the same kind as the move's. */
function takesOldest<N extends AnyNode>(
  runner: Runner<N>,
  run: Run,
  { slot, event, choice, fault }: Move,
): boolean {
  const { envelopes } = runner.setup.world
  const at = runner.oldestOnLink(run, argumentOf(event))
  if (at < 0) return false
  const oldest = envelopeOf(run.pending[at] as number)
  if (envelopes.kindOf(oldest) !== envelopes.kindOf(argumentOf(event))) return false
  const isMade = fault
    ? runner.disturb(run, at, fault)
    : runner.move(run, slot, localEvent(deliver, oldest), choice)
  if (isMade && fault !== 'duplicate') run.pending.splice(at, 1)
  return isMade
}

/** Loses the newest message from the move's sender to its receiver, as long as the sender is still down there. */
function losesWithSender<N extends AnyNode>(runner: Runner<N>, run: Run, { event }: Move): boolean {
  const { envelopes, links } = runner.setup.world
  const wanted = argumentOf(event)
  const sender = envelopes.from(wanted)
  if (runner.isUp(run, sender)) return false
  const inFlight = run.pending.map(envelopeOf)
  const isOrdered = links.isOrdered(wanted)
  const isOnPath = (envelope: number) =>
    envelopes.from(envelope) === sender &&
    envelopes.to(envelope) === envelopes.to(wanted) &&
    (isOrdered || envelopes.kindOf(envelope) === envelopes.kindOf(wanted))
  const at =
    !isOrdered && inFlight.includes(wanted)
      ? inFlight.indexOf(wanted)
      : inFlight.findLastIndex(isOnPath)
  if (at < 0 || !runner.disturb(run, at, 'lose with sender')) return false
  run.pending.splice(at, 1)
  return true
}

/** Without an earlier move, a message may have other contents. Then the latest one like it is delivered. */
function delivers<N extends AnyNode>(
  runner: Runner<N>,
  run: Run,
  move: Move,
  received: Set<number>,
): boolean {
  const { slot, event, choice, fault } = move
  const { world, budgets, network, timing } = runner.setup
  const { envelopes, links } = world
  const wanted = argumentOf(event)
  if (fault === 'lose with sender') return losesWithSender(runner, run, move)
  if (fault || links.isOrdered(wanted)) return takesOldest(runner, run, move)
  const isLike = (envelope: number) =>
    envelopes.to(envelope) === envelopes.to(wanted) &&
    envelopes.from(envelope) === envelopes.from(wanted) &&
    envelopes.kindOf(envelope) === envelopes.kindOf(wanted)
  const inFlight = run.pending.map(envelopeOf)
  if (!inFlight.includes(wanted) && received.has(wanted) && timing !== 'lockstep') {
    if (network === 'set') return runner.move(run, slot, event, choice)
    if (runner.isLeft(run, budgets.duplications) && runner.move(run, slot, event, choice)) {
      runner.spend(run, budgets.duplications)
      return true
    }
  }
  const at = inFlight.includes(wanted) ? inFlight.indexOf(wanted) : inFlight.findLastIndex(isLike)
  const envelope = inFlight[at]
  if (envelope === undefined || !runner.move(run, slot, localEvent(deliver, envelope), choice))
    return false
  run.pending.splice(at, 1)
  received.add(envelope)
  return true
}

/** The steps of a run as the model checker replays them. A lie is a step of its own, and so is a duplication. */
export function pathOf<N extends AnyNode>(runner: Runner<N>, run: Run): Step[] {
  const { setup, initial, extraRequests } = runner
  const commandType = setup.nodeClass.schema.command as Type<unknown>
  const inFlight = initial.pending.map(envelopeOf)
  /** For each move, its steps. */
  const steps: Step[][] = []
  const lastDeliveries = new Map<number, Step[]>()
  for (const { slot, event, outcome, lie, fault, before } of run.moves()) {
    if (fault) {
      const envelope = argumentOf(event)
      steps.push([linkFaultView(setup, fault, envelope)])
      if (fault === 'duplicate') inFlight.push(envelope)
      else inFlight.splice(inFlight.indexOf(envelope), 1)
      continue
    }
    const step = stepView(setup, slot, event, outcome.drawn)
    const isExtra = extraRequests.isExtra(before, event)
    const own = [isExtra ? { ...step, encoded: toHex(encode(commandType, outcome.command)) } : step]
    steps.push(own)
    if (kindOf(event) === 'deliver') {
      const envelope = argumentOf(event)
      const view = envelopeView(setup, envelope)
      const at = inFlight.indexOf(envelope)
      if (lie !== undefined) {
        const type = setup.nodeClass.schema.message as Type<unknown>
        const encoded = toHex(encode(type, setup.world.envelopes.message(envelope)))
        const { from: node, to, message } = view
        own.unshift({ kind: 'lie', node, to, message, encoded, change: lie })
      } else if (at >= 0) inFlight.splice(at, 1)
      // A message can only be duplicated while it is in flight.
      else if (setup.network !== 'set')
        lastDeliveries.get(envelope)?.unshift({ kind: 'duplicate', ...view })
      if (lie === undefined) lastDeliveries.set(envelope, own)
    }
    for (const envelope of outcome.sent) inFlight.push(envelope)
  }
  return steps.flat()
}
