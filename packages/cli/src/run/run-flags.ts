import { existsSync, statSync } from 'node:fs'
import { timeMicros } from '@quorate/jobs/input/time-options'
import {
  isRepeatable,
  nameOf,
  type Setting,
  type SettingField,
  settingFields,
  settingFrom,
  settings,
  wholeNumberIn,
} from '@quorate/jobs/settings'
import { scenarioVersion } from '@quorate/jobs/settings/settings'
import { shellWord } from '@quorate/primitives/shell-word'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import { type Scenario, scenarioFrom, withDrawnSettings } from '@quorate/simulator/experiments'
import {
  looksLikeFile,
  networkNamed,
  readScenarioFile,
  scenarioIn,
} from '@quorate/simulator/run/scenario-file'
import { checkNotSystemName } from '@quorate/simulator/run/system-names'
import { allFaults } from '@quorate/simulator/simulation/faults/fault-names'
import { fileHint } from '@quorate/user-code/loader/file-hint'
import type { Command } from 'commander'
import { printNotice } from '../process/terminal-job.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'

type CamelCase<Name extends string> = Name extends `${infer First}-${infer Rest}`
  ? `${First}${Capitalize<CamelCase<Rest>>}`
  : Name

type Flagged = {
  [Field in Exclude<SettingField, 'protocol'>]: (typeof settings)[Field] extends { name: string }
    ? Field
    : never
}[Exclude<SettingField, 'protocol'>]

/** The type of a flag's value in commander, for each kind of setting. */
interface FlagValues {
  readonly text: string
  readonly note: string
  readonly regions: string
  readonly choice: string
  readonly network: string
  readonly whole: number
  readonly decimal: number
  readonly switch: boolean
  readonly texts: string[]
  readonly parameters: string[]
  readonly shares: string
}

/** The flags of a run, as they were given: one for each setting that has a name, and a few others. */
export type RunFlags = {
  readonly [Field in Flagged as CamelCase<
    (typeof settings)[Field]['name']
  >]?: FlagValues[(typeof settings)[Field]['kind']]
} & {
  readonly trace?: string
  readonly json?: boolean
}

/** The settings that have a flag, each with the flag's name. The protocol is an argument, and has none. */
const flagged = settingFields.flatMap((field) => {
  const name = nameOf(field)
  return name === undefined || field === 'protocol' ? [] : [{ field, name }]
})

/** Adds the flags that say what is run. */
export function addScenarioFlags(command: Command): Command {
  for (const { field, name } of flagged) {
    const { kind, value, what }: Setting = settings[field]
    const flag = value === undefined ? `--${name}` : `--${name} ${value}`
    if (isRepeatable(field)) command.option(flag, `${what} (repeatable)`, collect)
    else if (kind === 'whole' || kind === 'decimal')
      command.option(flag, what, (text) => read(field, text, name) as number)
    else if (value === '<time>')
      command.option(flag, what, (text) => checkedTime(field, text, name))
    else if (field === 'randomFaults') command.option(flag, what, joinLists)
    else command.option(flag, what)
  }
  return command
}

function checkedTime(field: SettingField, text: string, name: string): string {
  withUsageErrors(() => timeMicros(read(field, text, name) as string, `--${name}`))
  return text
}

/**
 * Draws the missing settings if the subject is the name of a protocol, and chaos is on. A scenario, in a
 * file or in the argument, is already complete.
 */
export function drawnAround(given: Scenario, subject: string): Scenario {
  return isName(subject) ? withDrawnSettings(given) : given
}

/** A scenario file or a protocol, changed by the flags. A protocol in a user's file is loaded. */
export async function givenScenario(subject: string, flags: RunFlags): Promise<Scenario> {
  return withFlags(await baseOf(subject, flags), flags)
}

/** A scenario, changed by the flags. */
export function withFlags(scenario: Scenario, flags: RunFlags): Scenario {
  // --regions also gives the number of nodes, and flags override the scenario.
  const { nodes: _, ...withoutNodes } = scenario
  const base: Scenario = flags.regions === undefined ? scenario : withoutNodes
  const given = flagged.flatMap(({ field, name }) => {
    const value = flagValue(flags, name)
    return value === undefined ? [] : [[field, settingOf(field, name, value, base[field])]]
  })
  const changed = scenarioFrom({ ...base, ...Object.fromEntries(given) })
  if (flags.faults === undefined) return changed
  // --faults switches chaos on, and `--faults all` gives the same scenario as --chaos.
  const { randomFaults, ...unlimited } = changed
  return { ...(randomFaults === allFaults ? unlimited : changed), chaos: true }
}

/** The flags of a scenario as they were given, as words of a shell. */
export function givenWords(flags: RunFlags): string[] {
  return flagged.flatMap(({ name }) => {
    const value = flagValue(flags, name)
    if (value === undefined) return []
    if (value === true) return [`--${name}`]
    return [value].flat().map((one) => `--${name} ${shellWord(String(one))}`)
  })
}

function flagValue(
  flags: RunFlags,
  name: string,
): string | number | boolean | string[] | undefined {
  return flags[camelCase(name) as keyof RunFlags]
}

/**
 * A setting, read from the value of its flag.
 * @param earlier the setting's value in the scenario: texts and parameters are added to it
 */
function settingOf(field: SettingField, name: string, value: unknown, earlier: unknown): unknown {
  if (field === 'network') return networkOf(value as string)
  if (Array.isArray(value))
    return value.reduce((all: unknown, text: string) => read(field, text, name, all), earlier)
  return typeof value === 'string' ? read(field, value, name) : value
}

function read(field: SettingField, text: string, name: string, earlier?: unknown): unknown {
  return withUsageErrors(() => settingFrom(field, text, `--${name}`, earlier))
}

/** The name that commander gives to a flag's value. */
function camelCase(name: string): string {
  return name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
}

/**
 * The subject is the name of a protocol, a scenario's file, or a scenario itself, as `quorate run`
 * prints it.
 */
async function baseOf(subject: string, { regions }: RunFlags): Promise<Scenario> {
  const load = (protocol: string) => loadNamedProtocols([protocol])
  if (isName(subject)) {
    const protocol = read('protocol', subject, 'protocol') as string
    checkNotSystemName(protocol)
    await load(protocol)
    return { version: scenarioVersion, protocol }
  }
  const complete =
    regions === undefined ? undefined : (scenario: Scenario) => withFlags(scenario, { regions })
  return isInline(subject)
    ? scenarioIn(subject, 'the scenario', { load, complete, notify: printNotice })
    : readScenarioFile(subject, { load, complete, notify: printNotice })
}

/**
 * Whether the subject is the name of a protocol rather than a scenario. A path that lacks only its ending counts as a
 * name, so that it gets the hint for an unknown protocol.
 */
export function isName(subject: string): boolean {
  if (isInline(subject)) return false
  if (!looksLikeFile(subject)) return true
  const hasContent = existsSync(subject) && !statSync(subject).isDirectory()
  return !hasContent && fileHint(subject, 'protocol') !== undefined
}

/** Whether the subject is a scenario itself, as in the command that repeats a run. */
export function isInline(subject: string): boolean {
  return subject.trimStart().startsWith('{')
}

/** A network by its name or from its file. The text may also be the network itself, as JSON. */
export function networkOf(network: string): Scenario['network'] {
  if (network.startsWith('{')) return read('network', network, 'network') as Scenario['network']
  return networkNamed(network, [], printNotice)
}

/** Makes a function that reads the value of a flag, for commander. */
export function integerFlag(flag: string, min = 0, max?: number): (text: string) => number {
  return (text) => withUsageErrors(() => wholeNumberIn(text, `--${flag}`, min, max))
}

/** Collects the values of a flag that may be repeated, for commander. */
export function collect(text: string, earlier: string[] = []): string[] {
  return [...earlier, text]
}

/** Joins the values of a repeated flag that takes a list with commas. */
export function joinLists(list: string, earlier?: string): string {
  return earlier === undefined ? list : `${earlier},${list}`
}
