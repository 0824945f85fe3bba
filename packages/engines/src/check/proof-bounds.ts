import { listText } from '@quorate/core/captions/caption-text'
import { pluralize } from '@quorate/core/experiments'
import type { CheckWorld } from '@quorate/core/model-checker'
import type { CheckSubject } from './check-subject.ts'
import type { SearchedWorld } from './search-world.ts'
import type { CheckedProperty, CheckedWorldReport } from './world-report.ts'

/** A proof says nothing about longer runs or more nodes, so it names its bounds. */
export function withBounds(
  property: CheckedProperty,
  { protocol }: CheckSubject,
  worlds: readonly CheckedWorldReport[],
  exhaustive: readonly SearchedWorld[],
): CheckedProperty {
  const proves = ({ name, held, examined }: CheckedProperty) =>
    name === property.name && held && examined?.count !== 0
  const proving = worlds
    .filter(({ complete, properties }) => complete && properties.some(proves))
    .map(({ world }) => world as CheckWorld)
  const isProved = property.kind !== 'sometimes' && proving.length > 0
  if (!protocol || !property.held) return property
  const isOpen = ({ property: name, verdict }: SearchedWorld['searched']['liveness'][number]) =>
    name === property.name && verdict === 'inconclusive'
  const undecidedIn = exhaustive
    .filter(({ searched }) => searched.result.complete && searched.liveness.some(isOpen))
    .map(({ world }) => world.name)
  return {
    ...property,
    ...(isProved && { bounds: boundsText(proving, 'and') }),
    ...(undecidedIn.length > 0 && { undecidedIn }),
  }
}

/** The highest bound of each kind among these worlds, such as `3 nodes, 2 requests and 1 timeout`. */
export function boundsText(worlds: readonly CheckWorld[], conjunction: 'and' | 'or'): string {
  const count = (bound: number | 'any' = 0) => (bound === 'any' ? Number.POSITIVE_INFINITY : bound)
  const timeoutsOf = ({ bounds: { timeouts } = {} }: CheckWorld) =>
    typeof timeouts === 'object'
      ? Object.values(timeouts).reduce((sum: number, bound) => sum + count(bound), 0)
      : count(timeouts)
  const limit = (of: (world: CheckWorld) => number, one: string, many = `${one}s`) => {
    const max = worlds.reduce((so, world) => Math.max(so, of(world)), 0)
    return max === 0 || !Number.isFinite(max)
      ? []
      : [max === 1 ? pluralize(1, one) : `${max} ${many}`]
  }
  const limits = [
    ...limit(({ nodes }) => nodes, 'node'),
    ...limit(
      ({ commands = [], clients = [] }) =>
        clients.reduce((sum, one) => sum + one.requests, commands.length),
      'request',
    ),
    ...limit(timeoutsOf, 'timeout'),
    ...limit(({ bounds }) => count(bounds?.crashes), 'crash', 'crashes'),
    ...limit(({ bounds }) => count(bounds?.blocks), 'block'),
  ]
  return listText(limits, conjunction)
}
