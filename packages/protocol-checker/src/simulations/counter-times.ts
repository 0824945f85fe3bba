import type { AnyNode, Micros, NodeId, Type } from '@quorate/protocol-api'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'

/** The first time at which a node's counter had at least some value. */
export interface Reached {
  readonly node: NodeId
  readonly atMicros: Micros
}

/** Reads a counter in a value: a number, or the size of a collection. */
type Counter = (value: unknown) => number

type Fields = NonNullable<Type<unknown>['fields']>

const eventsPerSlice = 100

/**
 * A pilot run that shows when the counters in the nodes' states grow. It ends when one of them has counted up to
 * `highest`.
 * @returns for each counter, when it reached 0, 1, 2 and so on
 * @throws ScenarioError
 */
export function counterTimes(
  scenario: Scenario,
  highest: number,
  maxEvents: number,
): { readonly counters: readonly (readonly Reached[])[]; readonly events: number } {
  const plan = planOf(scenario)
  const counters = countersIn(plan.protocol.node.state.fields, []).map((read) => ({
    read,
    reached: [] as Reached[],
  }))
  const stepped = (node: NodeId, state: AnyNode, { timeMicros }: { timeMicros: Micros }) => {
    for (const { read, reached } of counters) {
      const value = Math.min(read(state), highest)
      while (reached.length <= value) reached.push({ node, atMicros: timeMicros })
    }
  }
  const observers = [
    { property: 'counters', kind: 'safety', violation: undefined, stepped } as const,
  ]
  const experiment = new Experiment(plan, { checksSchema: false, observers })
  const { trace } = experiment.world
  // A timestamp or a hash passes all small numbers at once.
  const counting = () => counters.map(({ reached }) => reached).filter(growsInSteps)
  const isDone = () => trace.length >= maxEvents || counting().some((one) => one.length > highest)
  while (!isDone() && !experiment.advance(eventsPerSlice));
  return { counters: counting(), events: trace.length }
}

function growsInSteps(reached: readonly Reached[]): boolean {
  return new Set(reached.map(({ atMicros }) => atMicros)).size > 2
}

/** @param outer the types that contain these fields, so that a recursive type is entered only once */
function countersIn(fields: Fields, outer: readonly Type<unknown>[]): Counter[] {
  return Object.entries(fields).flatMap(([name, type]) =>
    countersOf(type, outer).map((read) => (value: unknown) => {
      const field = (value as { readonly [name: string]: unknown })[name]
      return field === undefined ? 0 : read(field)
    }),
  )
}

function countersOf(type: Type<unknown>, outer: readonly Type<unknown>[]): Counter[] {
  const { name, fields = {}, present, element, keys } = type
  if (name === 'natural' || name === 'int') return [(value) => value as number]
  if (keys) return [(value) => (value as ReadonlySet<unknown>).size]
  if (element) return [(value) => (value as readonly unknown[]).length]
  if (outer.includes(type)) return []
  return present ? countersOf(present, outer) : countersIn(fields, [...outer, type])
}
