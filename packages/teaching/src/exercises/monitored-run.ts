import { isDeepStrictEqual } from 'node:util'
import {
  type ExploreOptions,
  type ReplayedStep,
  type Step,
  UnsoundProtocol,
  worldOptions,
} from '@quorate/model-checker'
import type { ExploredNode } from '@quorate/model-checker/node/explored-node'
import * as events from '@quorate/model-checker/node/local-event'
import type { StepOutcome } from '@quorate/model-checker/node/step-outcome'
import { type SearchSetup, searchSetupOf } from '@quorate/model-checker/setup/search-setup'
import { envelopeView, stepView } from '@quorate/model-checker/states/step-view'
import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { ForgottenPart } from '@quorate/protocol-api/contract/schema/forgotten'
import { variantNamed } from '@quorate/protocols'
import type { ExerciseStep } from '@quorate/protocols/define-protocol/exercise-rule'
import type { Problem } from './case-result.ts'
import type { Cluster, Exercise } from './exercise.ts'
import { messageText, unmetExpectation } from './expectations.ts'
import { type ObservedStep, observeStep, runningTimers } from './observe-step.ts'

/** Ends a monitored run. */
export class RunProblem extends Error {
  readonly problem: Problem

  constructor(problem: Problem) {
    super(problem.message ?? problem.brokenRule?.happened)
    this.problem = problem
  }
}

/** Calls `play`, and returns the problem that ended its run, if any. */
export function problemOf(play: () => void): Problem | undefined {
  try {
    play()
    return undefined
  } catch (error) {
    return problemFrom(error)
  }
}

/** Rethrows an error for which the student's node is not to blame. */
export function problemFrom(error: unknown): Problem {
  if (error instanceof RunProblem) return error.problem
  if (error instanceof ForgottenPart)
    return { message: `${error.message}. For a Map, use get and set, not square brackets` }
  if (!(error instanceof UnsoundProtocol)) throw error
  const advice =
    'Look for Date, Math.random, state outside the declared fields, a change to a message, or a method that calls itself without end'
  return { message: `${error.message}. ${advice}` }
}

/** The student's nodes, on the model checker's hosts. Runs that share them share the cache of their steps. */
export interface HostedCluster {
  readonly options: ExploreOptions
  readonly setup: SearchSetup<AnyNode>
}

export function hostCluster(protocol: string, { nodes, commands = [] }: Cluster): HostedCluster {
  // Only an asynchronous disk shows which records a message waits for.
  const world = { name: '', nodes, commands, disk: 'asynchronous' } as const
  const options = worldOptions(variantNamed(protocol).protocol, world)
  return { options, setup: searchSetupOf(options) }
}

/** A message in flight. */
export interface Flight {
  readonly from: NodeId
  readonly to: NodeId
  readonly envelope: number
}

/**
 * A run whose events the caller chooses, and whose steps are checked against the rules of an exercise. Its methods
 * throw a `RunProblem` if a step breaks a rule or throws. A step includes the syncs of its records.
 */
export class MonitoredRun {
  readonly exercise: Exercise
  readonly cluster: HostedCluster
  /** The nodes before the first step. */
  readonly started = new Map<NodeId, AnyNode>()
  readonly steps: ReplayedStep<AnyNode>[] = []
  /** Oldest first. */
  readonly inFlight: Flight[] = []
  /** The indexes of the commands that clients have sent. */
  readonly submitted = new Set<number>()
  readonly appliedRules = new Set<string>()
  /** The nodes that are up. */
  nodes: ReadonlyMap<NodeId, AnyNode> = new Map()
  /** The step that has begun but not returned, if any. */
  unfinished: Step | undefined = undefined
  readonly #setup: SearchSetup<AnyNode>
  readonly #locals: number[] = []
  /** By node: its latest state, even if it has crashed since. */
  readonly #latest: AnyNode[] = []

  constructor(exercise: Exercise, cluster: HostedCluster) {
    this.exercise = exercise
    this.cluster = cluster
    this.#setup = cluster.setup
  }

  /** All nodes start before any is checked, so that a failure can show them all. */
  start(): void {
    const starts = this.#setup.nodes.map((node) => {
      const observed = observeStep(this.#setup, node, undefined, node.start())
      this.#enter(node, observed)
      if (observed.after) this.started.set(node.self, observed.after)
      return observed
    })
    for (const [id, observed] of starts.entries()) this.#check(id, { kind: 'start' }, observed)
  }

  /** The timers of a node that are running. */
  timersOf(node: NodeId): string[] {
    const local = this.#locals[node]
    return local === undefined ? [] : runningTimers(this.#setup, this.#node(node), local)
  }

  messageOf({ envelope }: Flight): unknown {
    return this.#setup.world.envelopes.message(envelope)
  }

  /** A message to a node that is down is lost. */
  deliver(flight: Flight): void {
    const { from, to, envelope } = flight
    if (!this.nodes.has(to)) return this.lose(flight)
    this.inFlight.splice(this.inFlight.indexOf(flight), 1)
    const event = { kind: 'message', from, message: this.messageOf(flight) } as const
    this.#step(to, events.localEvent(events.deliver, envelope), event)
  }

  lose(flight: Flight): void {
    this.inFlight.splice(this.inFlight.indexOf(flight), 1)
    this.#note({ kind: 'lose', ...this.#view(flight.envelope) })
  }

  duplicate(flight: Flight): void {
    this.inFlight.push({ ...flight })
    this.#note({ kind: 'duplicate', ...this.#view(flight.envelope) })
  }

  /** Replaces a message in flight, as if its sender had sent the new one. */
  replace(flight: Flight, message: unknown): Flight {
    const envelope = this.#setup.world.envelopes.intern(flight.from, flight.to, message)
    const isOld = (view: unknown) => isDeepStrictEqual(view, this.#view(flight.envelope))
    const at = this.steps.findLastIndex(({ sent }) => sent.some(isOld))
    const step = this.steps[at]
    if (step) {
      const sent = step.sent.map((view) => (isOld(view) ? this.#view(envelope) : view))
      this.steps[at] = { ...step, sent }
    }
    const replaced = { ...flight, envelope }
    this.inFlight[this.inFlight.indexOf(flight)] = replaced
    return replaced
  }

  fire(node: NodeId, timer: string): void {
    const index = this.#setup.world.timerIndex(timer)
    this.#step(node, events.localEvent(events.timeout, index), { kind: 'timeout', timer })
  }

  submit(node: NodeId, index: number): void {
    const { command, request } = this.#setup.world.asked(index)
    this.submitted.add(index)
    const event = { kind: 'command', command, request } as const
    this.#step(node, events.localEvent(events.propose, index), event)
  }

  crash(node: NodeId): void {
    this.#step(node, events.localEvent(events.crash, 0), undefined)
  }

  restart(node: NodeId): void {
    this.#step(node, events.localEvent(events.restart, 0), { kind: 'restart' })
  }

  /** Takes a step of another run of these nodes, if it is possible here. */
  takeIfPossible(step: Step): void {
    switch (step.kind) {
      case 'deliver':
      case 'lose':
      case 'duplicate': {
        const flight = this.inFlight.find(
          ({ from, to, envelope }) =>
            from === step.from &&
            to === step.to &&
            isDeepStrictEqual(this.#view(envelope).message, step.message),
        )
        return flight && this[step.kind](flight)
      }
      case 'timeout':
        if (this.timersOf(step.node).includes(step.timer)) this.fire(step.node, step.timer)
        return
      case 'propose':
        if (this.nodes.has(step.node)) this.submit(step.node, step.place)
        return
      case 'crash':
        if (this.nodes.has(step.node)) this.crash(step.node)
        return
      case 'restart':
        if (!this.nodes.has(step.node)) this.restart(step.node)
        return
      case 'sync':
      case 'mine':
      case 'lie':
        return
    }
  }

  #node(id: NodeId): ExploredNode<AnyNode> {
    return this.#setup.nodes[id] as ExploredNode<AnyNode>
  }

  #view(envelope: number) {
    return envelopeView(this.#setup, envelope)
  }

  #note(step: Step, effects: Partial<ReplayedStep<AnyNode>> = {}): void {
    const nothing = { sent: [], outputs: [], replies: [], thrown: undefined }
    // The states of this run have no ids.
    this.steps.push({ step, nodes: this.nodes, state: -1, ...nothing, ...effects })
  }

  /** @param event undefined for a crash, which runs none of the student's code */
  #step(id: NodeId, local: events.LocalEvent, event: ExerciseStep['event'] | undefined): void {
    const node = this.#node(id)
    const from = this.#locals[id] as number
    const before = this.#latest[id]
    const step = stepView(this.#setup, id, local, [])
    this.unfinished = step
    const observed = observeStep(this.#setup, node, from, node.step(from, local)[0] as StepOutcome)
    this.unfinished = undefined
    this.#enter(node, observed)
    const { envelopes, outputs, replies, error } = observed
    const thrown = error?.text
    this.#note(step, { sent: envelopes.map((one) => this.#view(one)), outputs, replies, thrown })
    if (event) this.#check(id, event, observed, before)
  }

  #enter({ self }: ExploredNode<AnyNode>, { local, after, envelopes }: ObservedStep): void {
    this.#locals[self] = local
    const nodes = new Map(this.nodes)
    if (after) {
      nodes.set(self, after)
      this.#latest[self] = after
    } else nodes.delete(self)
    this.nodes = nodes
    for (const envelope of envelopes)
      this.inFlight.push({ from: self, to: this.#setup.world.envelopes.to(envelope), envelope })
  }

  /** @param latest undefined for the start, before which a node has the state of its empty disk */
  #check(id: NodeId, event: ExerciseStep['event'], observed: ObservedStep, latest?: AnyNode): void {
    const { rules, describeNode } = this.exercise
    const { disks, error } = observed
    const before = latest ?? (disks[0] as AnyNode)
    const after = observed.after ?? before
    const unmet = unmetExpectation(rules, { ...observed, event, before, after }, this.appliedRules)
    if (unmet) {
      const step = `node ${id}${latest ? ` (${describeNode(latest)})` : ''} ${eventText(event)}`
      throw new RunProblem({ brokenRule: { ...unmet, step } })
    }
    if (error) throw new RunProblem({ property: 'assertion', message: `node ${id}: ${error.text}` })
  }
}

function eventText(event: ExerciseStep['event']): string {
  switch (event.kind) {
    case 'start':
      return 'starts'
    case 'restart':
      return 'has crashed, and restarts'
    case 'timeout':
      return `handles its ${event.timer} timer`
    case 'message':
      return `receives ${messageText(event.message)} from node ${event.from}`
    case 'command':
      return `receives ${messageText(event.command)} from a client`
  }
}
