import { goalsOf } from '@quorate/properties/specification/goals'
import { MonitorChecker } from '@quorate/properties/specification/monitor-checker'
import type { Checker, GoalView, LivenessGoal, Monitor } from '@quorate/protocol-api'
import { observerMethods } from '@quorate/protocol-api/contract/specification'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { InvariantChecker } from '@quorate/protocols/define-protocol/invariant-checker'
import type { Plan } from '@quorate/simulator/experiments'
import { isSelected, membersOf } from '@quorate/simulator/experiments/verdict/properties'
import { FieldReads } from './field-reads.ts'

/** What a monitor or a goal has done in some simulations. */
export interface PropertyBehaviour {
  readonly property: string
  /** The paths of the fields that it has read from events, each with whether the field ever existed. */
  readonly reads: readonly (readonly [string, boolean])[]
  /** Whether a state has satisfied the goal's `whenever`, and whether such a state has lacked its `eventually`. */
  readonly wasDemanded: boolean
  readonly wasUnmet: boolean
  /** Whether a method has thrown, so that the rest is incomplete. */
  readonly hasThrown: boolean
}

/**
 * Records what monitors and goals do in simulations. It runs a second instance of each, with a state of its own. So
 * the proxies that note the reads cannot change a verdict, even if a method passes one to `structuredClone`.
 */
export class SpecificationProbe {
  readonly #probes = new Map<string, PropertyProbe>()

  /** The observers for one run. */
  observersOf(plan: Plan): Checker[] {
    const { monitors = [] } = plan.protocol
    return [...monitors, ...goalsOf(plan.protocol)]
      .filter(({ property }) => isSelected(plan, property))
      .flatMap((declared) => {
        const probe = this.#probes.get(declared.property) ?? new PropertyProbe(declared)
        this.#probes.set(declared.property, probe)
        return probe.observersOf(plan)
      })
  }

  behaviours(): PropertyBehaviour[] {
    return [...this.#probes.values()].map((probe) => probe.behaviour())
  }
}

class PropertyProbe {
  readonly #declared: Monitor | LivenessGoal
  readonly #reads: FieldReads
  readonly #flags = { wasDemanded: false, wasUnmet: false, hasThrown: false }

  constructor(declared: Monitor | LivenessGoal) {
    this.#declared = declared
    const sources = observerMethods.map((name) => String(declared[name] ?? ''))
    this.#reads = new FieldReads(sources)
  }

  observersOf(plan: Plan): Checker[] {
    const declared = this.#declared
    const { property } = declared
    const methods = observerMethods
      .filter((name) => declared[name])
      .map((name) => [name, (state: unknown, event: object) => this.#call(name, state, event)])
    const watched = { ...declared, ...Object.fromEntries(methods) }
    const monitor = new MonitorChecker(watched, plan.protocol, membersOf(plan))
    if (!('eventually' in declared) || this.#flags.wasUnmet) return [monitor]
    // The goal is tested in the states that an invariant sees, which include those during the faults.
    const roles = rolesOfNodes(plan.protocol, plan.nodes)
    const broken = (nodes: GoalView['nodes']) =>
      this.#test(declared, { nodes, roles, state: monitor.state })
    return [monitor, new InvariantChecker({ property, broken }, membersOf(plan))]
  }

  behaviour(): PropertyBehaviour {
    return {
      property: this.#declared.property,
      reads: [...this.#reads.exists],
      ...this.#flags,
    }
  }

  #call(name: (typeof observerMethods)[number], state: unknown, event: object): void {
    try {
      this.#declared[name]?.(state, this.#reads.watch(event) as never)
    } catch {
      // If the proxies are not the cause, the first instance throws too, and that is reported.
      this.#flags.hasThrown = true
    }
  }

  #test(goal: LivenessGoal, view: GoalView): undefined {
    if (this.#flags.wasUnmet) return
    try {
      if (goal.whenever?.(view) === false) return
      this.#flags.wasUnmet = !goal.eventually(view)
      this.#flags.wasDemanded = true
    } catch {
      // A goal may rely on a node that is down only during the faults.
    }
  }
}
