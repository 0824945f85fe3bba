import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { dataIn, lineMeant } from '@quorate/jobs/input/data-text'
import { isTable } from '@quorate/jobs/input/network-format'
import { otherFile } from '@quorate/jobs/input/other-files'
import { canBeReadAgain, readText } from '@quorate/jobs/input/text-file'
import { normalizeSettings, plainName } from '@quorate/jobs/settings'
import { UsageError } from '@quorate/primitives/usage-error'
import { visibleText } from '@quorate/primitives/visible-text'
import { protocolFile } from '@quorate/protocols/define-protocol'
import { stringify } from 'yaml'
import { planOf, rememberSource, type Scenario, ScenarioError } from '../experiments/index.ts'
import { scenarioOfFile, upgradeScenario } from '../experiments/scenario/upgrade-scenario.ts'
import {
  latencyPairs,
  latencyTable,
  networkProfiles,
  normalizeNetwork,
  parseNetwork,
} from '../simulation/index.ts'
import { withRandomFaults } from './flag-values.ts'

/** Receives what the user should know about how a file was read. */
type Notify = ((sentence: string) => void) | undefined

/** What a scenario needs from its reader before it can be checked. */
interface ScenarioContext {
  /** Loads the protocol that the scenario names, which may be in a user's file. */
  readonly load?: (protocol: string) => Promise<void>
  /** Adds the settings that the file may rely on, such as the regions of a network with gaps. */
  readonly complete?: ((scenario: Scenario) => Scenario) | undefined
  readonly notify?: Notify
}

/**
 * Reads a scenario from a file in YAML or JSON.
 * @throws UsageError that names the file, and says what is wrong in it
 */
export async function readScenarioFile(path: string, context?: ScenarioContext): Promise<Scenario> {
  return scenarioIn(readTyped(path), path, context)
}

/** @param location names the text in errors: the path of its file. Other files are found relative to it. */
export async function scenarioIn(
  text: string,
  location: string,
  { load, complete, notify }: ScenarioContext = {},
): Promise<Scenario> {
  const scenario = within(location, text, () =>
    scenarioOfFile(settingsIn(dataIn(text), [dirname(location)], notify)),
  )
  await load?.(scenario.protocol)
  // Checked here, before flags are added, so that an error names the file.
  const { nonceInText } = within(location, text, () =>
    complete && isValid(() => complete(scenario))
      ? upgradeScenario(complete(scenario))
      : planOf(scenario).scenario,
  )
  // A file that was written by hand can look like a shrunk one.
  if (nonceInText && !scenario.nonceInText)
    notify?.(
      `${location} looks like a shrunk run of version 0.8, so a final ' #N' of a transaction is taken as its nonce. To keep each text whole, add version: 2.`,
    )
  return scenario
}

function isValid(scenarioOf: () => Scenario): boolean {
  try {
    planOf(scenarioOf())
    return true
  } catch (error) {
    if (error instanceof ScenarioError || error instanceof UsageError) return false
    throw error
  }
}

/**
 * Normalizes a hand-written scenario, and reads the file of its network if it names one.
 * @param folders where that file may be, in order of preference
 */
export function settingsIn(data: unknown, folders: readonly string[], notify?: Notify): unknown {
  const normal = normalizeSettings(data)
  const settings = Object(normal) === normal ? withRandomFaults(normal as Scenario) : normal
  // The name is taken as it was typed, since normalizing would change the capitals of a file's name.
  const [, typed] = Object.entries(data ?? {}).find(([key]) => plainName(key) === 'network') ?? []
  if (typeof typed !== 'string') return settings
  return { ...(settings as object), network: networkNamed(typed.trim(), folders, notify) }
}

/**
 * A network by its name, or from its file. A word without a dot or a slash is a file only if such a file
 * exists and no built-in network has that name.
 * @param folders where the file may be, in order of preference; without any, its path is used as it is
 */
export function networkNamed(
  text: string,
  folders: readonly string[] = [],
  notify?: Notify,
): Scenario['network'] {
  if (networkProfiles.some(({ name }) => name === plainName(text))) return plainName(text)
  const paths = folders.length === 0 ? [text] : folders.map((folder) => resolve(folder, text))
  const path = paths.find(canBeReadAgain) ?? (looksLikeFile(text) ? paths[0] : undefined)
  return path === undefined ? plainName(text) : readNetworkFile(path, notify)
}

/** The settings that a program gave, with the content of their network's file if they name one. */
export function withNetworkFile<Settings extends Pick<Scenario, 'network'>>(
  settings: Settings,
  notify?: Notify,
): Settings {
  const { network } = settings
  return typeof network === 'string'
    ? { ...settings, network: networkNamed(network, [], notify) }
    : settings
}

/**
 * Whether the subject is a file of data. Names have no dot or slash, except that of a protocol in a file. A
 * file without either is given as `./file`.
 */
export function looksLikeFile(subject: string): boolean {
  return /[./\\]/.test(subject) && protocolFile(subject) === undefined
}

/**
 * Parses a file in YAML or JSON, and passes the data to `read`.
 * @throws UsageError that names the file, also for errors that `read` throws
 */
export function readDataFile<T>(path: string, read: (data: unknown) => T): T {
  const text = readTyped(path)
  return within(path, text, () => read(dataIn(text)))
}

/** A scenario as the content of a file: JSON if the file's name ends with `.json`, else YAML. */
export function scenarioBytes(scenario: Scenario, path: string): Uint8Array {
  const isJson = path.endsWith('.json')
  const text = isJson ? `${JSON.stringify(scenario, null, 2)}\n` : stringify(scenario)
  return new TextEncoder().encode(text)
}

/**
 * Reads a network from a file: YAML or JSON with `regions` and `roundTripMs`, the response of a site that
 * measures latencies, or a table of latencies.
 */
export function readNetworkFile(
  path: string,
  notify?: Notify,
): { readonly [key: string]: unknown } {
  const text = readText(path)
  const hasTable = isTable(path, text)
  // A table's errors name their own lines.
  return within(path, hasTable ? '' : text, () => {
    const notifyOfFile = (sentence: string) => notify?.(visibleText(`${path}: ${sentence}`))
    const network = hasTable ? { ...latencyTable(text, notifyOfFile) } : networkIn(dataIn(text))
    // Checked here, before it is part of a scenario, so that an error names the file.
    parseNetwork(network)
    return canBeReadAgain(path) ? rememberSource(network, path) : network
  })
}

function networkIn(data: unknown): { readonly [key: string]: unknown } {
  if (typeof data !== 'object' || data === null || Array.isArray(data))
    throw new UsageError('a network is an object with regions and roundTripMs, or a table')
  return { ...(latencyPairs(data) ?? normalizeNetwork(data)) }
}

/** @param location names the text in errors, which also say the line that they are about */
function within<T>(location: string, text: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    const known = [ScenarioError, UsageError, RangeError].some((kind) => error instanceof kind)
    if (!known) throw error
    const { message } = error as Error
    // oxlint-disable-next-line error-text/no-matching -- only chooses whether the message gets a line number
    const line = /\bline \d/.test(message) ? undefined : lineMeant(message, text)
    throw new UsageError(`${location}: ${message}${line === undefined ? '' : ` (line ${line})`}`)
  }
}

/** Reads a file that should be a scenario, or other data that a person has typed. */
function readTyped(path: string): string {
  // The advice comes before the reading, because a trace is not text.
  const other = existsSync(path) ? otherFile(path) : undefined
  if (other !== undefined) throw new UsageError(other)
  return readText(path)
}
