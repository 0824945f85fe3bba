import { timeSpan } from '@quorate/primitives/quantity'
import { type Protocol, parameterValues } from '@quorate/protocol-api'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import type { NeededNodes } from '@quorate/protocol-api/system-model/needed-nodes'
import { crashModelsOf } from '@quorate/protocol-api/system-model/node-faults'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { listText, nodesText } from '@quorate/protocol-api/text/caption-text'
import type { ClaimConditions } from './claim.ts'
import type { WorldScope } from './world-scope.ts'

type Clauses<Name extends keyof ClaimConditions> = (
  value: NonNullable<ClaimConditions[Name]>,
  scope: WorldScope,
  protocol: Protocol,
) => string | readonly string[]

const maxListedDraws = 3
const maxListedDefaults = 2

const atOnce = (hears: string | undefined) => (hears === 'at once' ? ' and hears at once' : '')

/** The words of each condition. The type demands an entry for every condition, so that no claim hides one. */
const clauses: { readonly [Name in keyof ClaimConditions]-?: Clauses<Name> } = {
  // The sentence names the opening before these clauses.
  opening: () => [],
  idleTimers: (timers, _, { node }) =>
    timers.length === node.schema.timers.length ? 'no timeout fires' : 'no other timeout fires',
  twins: (twins) =>
    twins.map(({ node, second, hears }) => {
      const sides = second?.length ? `to ${nodesText(second)}` : 'as twins'
      return `node ${node} equivocates ${sides}${atOnce(hears)}`
    }),
  attackers: (attackers) =>
    attackers.map(
      ({ node, attack, hears }) => `node ${node} runs the attack ${attack}${atOnce(hears)}`,
    ),
  atMost: (limits) => Object.entries(limits).map(([field, most]) => `${field} is at most ${most}`),
  only: (rules) =>
    rules.map(
      ({ field, is, nodes }) =>
        `${field}${nodes ? ` of ${nodesText(nodes)}` : ''} is ${listText(is.map(String), 'or')}`,
    ),
  timing: () => 'the nodes run in lockstep',
  clock: (clock, { conditions }) =>
    clock === 'global'
      ? 'no timer fires early'
      : conditions.timing
        ? []
        : 'a clock advances only at its own timeouts',
  driftPpm: (drifts) => `clocks drift by ${drifts.join(', ')} ppm`,
  jumpMicros: (jumps, { nodes, conditions }, protocol) =>
    jumps.flatMap((micros, node) => {
      const name = nodeName(rolesOfNodes(protocol, nodes), node)
      const how = `${micros < 0 ? 'back' : 'forwards'} by ${timeSpan(Math.abs(micros))}`
      const after = timeSpan(conditions.jumpAfterMicros ?? 0)
      return micros === 0 ? [] : `the clock of ${name} jumps ${how} after ${after}`
    }),
  jumpAfterMicros: () => [],
  finality: () => 'no competing branch displaces a final block',
  mining: () => 'each block takes one block interval',
  stakes: (stakes) => `the stakes are ${stakes.join(', ')}`,
  winners: () => 'the winners of the lottery are scripted',
  startChoices: () => 'the random choices at the start are scripted',
  draws: (draws, { conditions }) => {
    const values = draws.map((draw) => String(Number(draw.toFixed(6))))
    const all =
      draws.length > maxListedDraws ? `one of ${draws.length} values` : listText(values, 'or')
    const atStart =
      draws.length > 1 && !conditions.startChoices ? ' (but is fixed at the start)' : ''
    return `random() returns ${all}${atStart}`
  },
  commandsPerKind: (count) => `clients try at most ${count} commands of each kind`,
  messagesSurviveSender: () => 'a crash loses no message',
  onlyToleratedCrashes: (_, { nodes }, protocol) => {
    const models = crashModelsOf(protocol, nodes)
    const spared = models.flatMap((model, node) => (model === 'never' ? node : []))
    return [
      ...(spared.length > 0
        ? [`${nodesText(spared)} never ${spared.length > 1 ? 'crash' : 'crashes'}`]
        : []),
      ...(models.includes('stop') ? ['no more nodes stop than the protocol tolerates'] : []),
    ]
  },
  instantDisk: () => 'disk writes are instant',
  neededNodes: (sets, _, protocol) => `progress is not demanded ${whileDownText(sets, protocol)}`,
}

/** What narrows a world besides its bounds, as clauses such as `no timeout fires`. */
export function conditionClauses(protocol: Protocol, scope: WorldScope): string[] {
  const names = Object.keys(clauses) as (keyof ClaimConditions)[]
  return [
    ...names.flatMap((name) => {
      const value = scope.conditions[name]
      return value === undefined ? [] : clauses[name](value as never, scope, protocol)
    }),
    ...parameterClauses(protocol, scope),
  ]
}

/** A proof holds only for its values of the parameters, so it names even the defaults, unless there are many. */
function parameterClauses({ node }: Protocol, { parameters }: WorldScope): string[] {
  const initial = parameterValues(node.schema.parameters)
  const all = Object.entries(parameters)
  const changed = all.filter(([name, value]) => value !== initial[name])
  const hasFewDefaults = all.length - changed.length <= maxListedDefaults
  const named = (hasFewDefaults ? all : changed).map((pair) => pair.join('='))
  return hasFewDefaults
    ? named
    : [...named, `${changed.length > 0 ? 'the other ' : ''}parameters have their defaults`]
}

/** `while node 0 is down`, or `while node 0 is down, or nodes 1 and 2 are down`. */
export function whileDownText(sets: NeededNodes, { family }: Protocol): string {
  const down = family === 'byzantine' ? 'down or Byzantine' : 'down'
  const singles = sets.filter(({ length }) => length === 1).flat()
  const parts = [
    ...(singles.length > 0 ? [`node ${listText(singles.map(String), 'or')} is ${down}`] : []),
    ...sets.filter(({ length }) => length > 1).map((set) => `${nodesText(set)} are ${down}`),
  ]
  return `while ${parts.join(', or ')}`
}
