import { tableShapes } from '@quorate/jobs/input/option-table'
import { validOptions } from '@quorate/jobs/input/options'
import { UsageError } from '@quorate/primitives/usage-error'
import { shareIn } from '@quorate/protocol-api/text/units'
import { protocolNamed } from '@quorate/protocols'
import { withNetworkFile } from '@quorate/simulator/run/scenario-file'
import { protocolsNamed } from '@quorate/simulator/run/system-names'
import { parseRegions, totalNodes } from '@quorate/simulator/simulation/network/regions'
import { checkComparison, misfitOf } from '../measurements/check-comparison.ts'
import type { NamedSystem } from '../measurements/comparison.ts'
import { type ComparisonSettings, defaultComparison } from '../measurements/comparison-settings.ts'
import { comparisonOptions } from './comparison-table.ts'
import { namedSystem, withSystemDefaults } from './system-defaults.ts'

/**
 * The settings of a comparison. Each setting may also be written in the format of its flag, such as `reads: '90%'` or
 * `clients: '16,256'`.
 */
export interface ComparisonOptions
  extends Partial<Omit<ComparisonSettings, 'reads' | 'risk' | 'attackerShare' | 'clients'>> {
  readonly reads?: number | string | undefined
  readonly risk?: number | string | undefined
  readonly attackerShare?: number | string | undefined
  readonly clients?: readonly number[] | number | string | undefined
}

/** What one column of a comparison simulates. */
export interface Column {
  readonly protocol: string
  /** The name that the user gave, if another column has the same protocol. */
  readonly name?: string
  readonly system?: NamedSystem
}

/**
 * Completes the options, also with the defaults of the systems that they name. A default protocol that does not fit the cluster is left out.
 * @throws UsageError for an option of the wrong type. `checkSettings` checks the rest, once the protocols are loaded.
 */
export function settingsOf(options: ComparisonOptions, notify: (sentence: string) => void) {
  const given = validOptions(asNumbers(options), tableShapes(comparisonOptions))
  if (given.place !== undefined && given.nodes !== undefined)
    throw new UsageError('place: it gives the number of nodes, so leave the other number out')
  const settings: ComparisonSettings = withNetworkFile({ ...defaultComparison, ...given }, notify)
  const { protocols, systems, notes } = protocolsNamed(settings.protocols)
  const misfits = given.protocols
    ? []
    : protocols.flatMap((name) => {
        const why = misfitOf(protocolNamed(name)!, nodesOf(settings))
        return why === undefined ? [] : [[name, why] as const]
      })
  // If nothing fits, or not the protocol to be placed, the error says so.
  const leftOut = misfits.some(([name]) => name === protocols[0]) ? {} : Object.fromEntries(misfits)
  const fitting = {
    ...settings,
    protocols: [...new Set(protocols)].filter((name) => !(name in leftOut)),
  }
  const named = systems.map((system) => namedSystem(system, fitting))
  const columns = columnsOf(settings.protocols, protocols, named).filter(
    ({ protocol }) => !(protocol in leftOut),
  )
  for (const note of notes) notify(note)
  return { settings: withCommonDefaults(fitting, columns), columns, systems: named, leftOut, notes }
}

function columnsOf(
  names: readonly string[],
  protocols: readonly string[],
  systems: readonly NamedSystem[],
): Column[] {
  return names.map((name, i) => {
    const protocol = protocols[i] as string
    const system = systems.find((one) => one.name === name)
    const isShared = protocols.indexOf(protocol) !== protocols.lastIndexOf(protocol)
    return { protocol, ...(isShared && { name }), ...(system && { system }) }
  })
}

/** Adds the defaults of systems, except those that would reach the column of another name. */
function withCommonDefaults(
  given: ComparisonSettings,
  columns: readonly Column[],
): ComparisonSettings {
  const settings = columns
    .filter(({ name }) => name === undefined)
    .reduce((earlier, { system }) => withSystemDefaults(earlier, system), given)
  const haveLeaseReads =
    columns.length > 1 && columns.every(({ system }) => system?.defaults.readFrom === 'lease')
  return haveLeaseReads ? { ...settings, readFrom: 'lease' } : settings
}

function nodesOf({ place, regions, nodes }: ComparisonSettings): number {
  try {
    return place ?? (regions === undefined ? nodes : totalNodes(parseRegions(regions)))
  } catch {
    // `checkSettings` names the mistake.
    return nodes
  }
}

/** What cannot be read stays as it is, so that the error quotes it. */
function asNumbers(options: ComparisonOptions): Partial<ComparisonSettings> {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    return options as never
  const numberOf = (text: string) =>
    /^\d*\.?\d+$/.test(text.trim()) ? Number(text) : (shareIn(text) ?? text)
  const entries = Object.entries(options).map(([name, value]) => {
    if (name === 'clients' && (typeof value === 'string' || typeof value === 'number'))
      return [name, String(value).split(',').map(numberOf)]
    const isShare = name === 'reads' || name === 'risk' || name === 'attackerShare'
    return [name, isShare && typeof value === 'string' ? numberOf(value) : value]
  })
  return Object.fromEntries(entries)
}

/** Refuses wrong settings before anything runs. `checkComparison` is public, and its callers need not give `clients`. */
export function checkSettings(settings: ComparisonSettings): void {
  const { clients } = settings
  if (clients.some((count, i) => i > 0 && count <= (clients[i - 1] as number)))
    throw new UsageError(
      `clients is ${clients.join(',')}: write ascending numbers, such as 16,256,2048`,
    )
  checkComparison(settings)
}
