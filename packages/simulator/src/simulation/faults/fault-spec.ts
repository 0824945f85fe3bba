import { didYouMean } from '@quorate/primitives/nearest-name'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { formatDuration, parseDuration } from '@quorate/protocol-api/text/units'
import { formatTiming, parseTiming, triggersIn } from '../triggers/timing.ts'
import type { Fault, FaultAction } from './fault.ts'
import { injectorsOf, randomFaultNames } from './fault-names.ts'
import { definitionOf, faultTable, isMomentary } from './fault-table.ts'
import type { NodeRegions } from './region-targets.ts'

/**
 * Parses a fault as written on the command line and in scenarios: a kind, its arguments, `@` and a time, `+`
 * and a duration.
 * @param nodes the number of nodes
 * @param roles the protocol's roles, which may be targets
 * @param messages the protocol's message kinds (default: any)
 * @param run the triggers that the fault may wait for, whether the protocol has configurations, its leader's role,
 * each node's role, the regions that the fault may name, and the kinds that the error for an unknown kind lists
 * @throws RangeError with a one-line message that says what is wrong, where, and how to fix it
 */
export function parseFault(
  spec: string,
  nodes: number,
  roles: readonly string[],
  messages?: readonly string[],
  run: {
    readonly triggers?: readonly string[]
    readonly hasMembership?: boolean
    readonly nodeRoles?: NodeRoles
    readonly leaderRole?: string | undefined
    readonly regions?: (() => NodeRegions) | undefined
    readonly kinds?: readonly string[]
  } = {},
): Fault {
  try {
    const match = /^([a-z-]+)(?::(.*))?@([^@+]+)(?:\+([^@]+))?$/.exec(spec)
    const name = match?.[1] ?? spec.split(/[:@]/)[0] ?? ''
    const kind = (randomFaultNames[name]?.simulator ?? name) as FaultAction['kind']
    const definition = Object.hasOwn(faultTable, kind) ? definitionOf({ kind }) : undefined
    const form = definition?.form ?? `${faultTable.crash.form} or ${faultTable.partition.form}`
    const expected = `expected a value like ${form}`
    if (!match) throw new RangeError(expected)
    if (!definition) throw new RangeError(whyUnknown(kind, run.kinds))
    const [, , what = '', at = '', duration] = match
    const { nodeRoles, leaderRole, regions, hasMembership = false, triggers = [] } = run
    const timing = parseTiming(at, definition.onMessage ? [] : triggers)
    const hasTrigger = triggersIn(timing).length > 0
    if (!definition.onMessage && /@|:.*:/.test(what)) throw new RangeError(expected)
    const names = {
      nodes,
      roles,
      nodeRoles,
      leaderRole,
      regions,
      hasMembership,
      hasTrigger,
      messages,
      form,
    }
    const action = { kind, ...definition.parse(what, names) } as FaultAction
    if (duration !== undefined && isMomentary(action))
      throw new RangeError(`a ${kind} has no duration: ${expected}`)
    if (duration === undefined && definition.duration === 'required')
      throw new RangeError(`the duration is missing: ${expected}`)
    return {
      action,
      ...timing,
      forMicros: duration === undefined ? undefined : parseDuration(duration),
    }
  } catch (error) {
    throw new RangeError(
      `fault '${spec}': ${error instanceof Error ? error.message : String(error)}`,
    )
  }
}

/** The kinds that a test of a program injects at a given time, and the simulator does not. */
const kindsOfPrograms = ['snapshot', 'transfer', 'remove', 'disk-stall', 'shutdown']

function whyUnknown(kind: string, kinds: readonly string[] = Object.keys(faultTable)): string {
  if (kindsOfPrograms.includes(kind))
    return `${kind} applies only to programs (quorate test), not to simulated protocols`
  const injectors = injectorsOf(kind)
  if (injectors !== undefined)
    return `${kind} is only drawn at random, by --faults, for ${injectors}`
  return `unknown kind '${kind}': the kinds are ${kinds.join(', ')}${didYouMean(kind, kinds)}`
}

/** The inverse of `parseFault`. */
export function formatFault(fault: Fault): string {
  const when = `@${formatTiming(fault)}`
  const duration = fault.forMicros === undefined ? '' : `+${formatDuration(fault.forMicros)}`
  const what = definitionOf(fault.action).format(fault.action)
  return `${fault.action.kind}${what === '' ? '' : `:${what}`}${when}${duration}`
}
