import { faultyAfterCrash, goalsOf } from '@quorate/properties/specification/goals'
import type { NodeId, Type } from '@quorate/protocol-api'
import { isBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import {
  assumptionBrokenBy,
  crashModelsOf,
  tolerates,
} from '@quorate/protocol-api/system-model/node-faults'
import { Experiment, type Plan, planOf } from '@quorate/simulator/experiments'
import { hasLostWithSender } from '@quorate/simulator/experiments/verdict/lost-with-sender'
import { missingVoters } from '@quorate/simulator/experiments/verdict/missing-voters'

/** Enough to see whether a cluster gets going. */
const controlEvents = 20_000

/** Decides which stalls break a promise of the protocol's declaration. */
export class PromisedProgress {
  /** The events of the control runs so far. */
  events = 0
  /** The sets of nodes without which the protocol does not even start. */
  readonly neededNodes: (readonly NodeId[])[] = []
  /** The control runs whose safety has not been judged yet. The caller removes them. */
  readonly controls: Experiment[] = []
  readonly #needs = new Map<string, boolean>()

  /**
   * Whether the protocol had to make progress at the end of this run.
   * @param property the liveness property that it has missed, if that is known
   */
  isDue(experiment: Experiment, property?: string): boolean {
    const { plan, faults, world: simulator, decided } = experiment
    const { protocol, byzantine, nodes, network } = plan
    // The declaration has no bound on delays, and fixed timeouts may be shorter than a round trip around the world.
    if (network.name === 'wan' && !protocol.defaultParameters && protocol.shape !== 'chain')
      return false
    const crashed = faults.injected.flatMap((one) => (one.action.kind === 'crash' ? one.nodes : []))
    const failed = [...byzantine.keys(), ...crashed]
    const isGoal = goalsOf(protocol).some((goal) => goal.property === (property ?? goal.property))
    const isOwn = isGoal || plan.workload === 'commands'
    const recovers = !isOwn && hasBytes(protocol.node.schema.record)
    const faulty = isOwn ? faultyAfterCrash(protocol, nodes, failed) : failed
    // A node without its values on disk recovers them from the others, so enough of those must keep running.
    if (!recovers && !tolerates(protocol, nodes, faulty)) return false
    const absent = simulator.hosts.filter(({ node, self }) => !node || byzantine.has(self))
    const missing = absent.map(({ self }) => self)
    if (assumptionBrokenBy(protocol, nodes, missing, plan.parameters)) return false
    if (missingVoters(simulator, missing)) return false
    const { eventually } = protocol
    const models = crashModelsOf(protocol, nodes)
    const isPromised =
      (eventually && isBuiltIn(eventually)) ||
      isGoal ||
      // Roles say which nodes may stay down.
      protocol.nodeRoles !== undefined ||
      // A decision must reach every correct node even without a fixed leader, unless that leader may yet restart,
      // or its crash has cut the broadcast of the decision short.
      (protocol.shape === 'decision' &&
        !hasLostWithSender(experiment) &&
        [...simulator.correct().keys()].some((node) => decided.has(node)) &&
        absent.every(({ self }) => byzantine.has(self) || models[self] === 'stop'))
    if (absent.length === 0 || isPromised) return true
    return !this.#isNeeded(plan, missing)
  }

  /**
   * Whether these nodes include a fixed leader: without them from the start, the others make no progress, and send
   * each other nothing that they would not send anyway. A view change that fails does show up in their messages.
   */
  #isNeeded(plan: Plan, absent: readonly NodeId[]): boolean {
    const key = `${plan.nodes}: ${absent.join()}`
    const known = this.#needs.get(key)
    if (known !== undefined) return known
    const without = this.#control(plan, absent)
    const normal = without.hasProgressed ? undefined : this.#control(plan, [])
    const isNeeded =
      normal?.hasProgressed === true && [...without.sent].every((one) => normal.sent.has(one))
    this.#needs.set(key, isNeeded)
    if (isNeeded) this.neededNodes.push(absent)
    return isNeeded
  }

  #control({ scenario, nodes, parameters }: Plan, absent: readonly NodeId[]) {
    const { protocol, properties } = scenario
    const faults = absent.map((node) => `crash:${node}@0s`)
    const plan = planOf({
      protocol,
      nodes,
      parameters,
      ...(properties && { properties }),
      network: 'lan',
      faults,
      until: 10,
      for: '60s',
    })
    /** Each sender with each kind of message that it sent to a running node. */
    const sent = new Set<string>()
    const control = new Experiment(plan, {
      recordCauses: true,
      onTaken({ from, to, message, sentIn }) {
        if (!absent.includes(to) && sentIn > 0)
          sent.add(`${from} ${(message as { kind: string }).kind}`)
      },
    })
    control.advance(controlEvents)
    this.events += control.world.trace.length
    this.controls.push(control)
    return {
      sent,
      hasProgressed:
        control.decisions > 0 ||
        (plan.protocol.shape === 'none' && Boolean(control.clients.progressing?.unanswered.ended)),
    }
  }
}

function hasBytes(type: Type<unknown>, seen = new Set<Type<unknown>>()): boolean {
  if (seen.has(type)) return false
  seen.add(type)
  const { name, element, present, fields = {}, alternatives = {} } = type
  const inner = [fields, ...Object.values(alternatives)].flatMap((one) => Object.values(one))
  return name === 'bytes' || [element, present, ...inner].some((one) => one && hasBytes(one, seen))
}
