import { faultText } from '@quorate/jobs/input/data-text'
import { readText } from '@quorate/jobs/input/text-file'
import { UsageError } from '@quorate/primitives/usage-error'
import { parse } from 'yaml'
import { currentName, etcdFlags, type Given } from './flag-table.ts'
import type { ValueType } from './go-values.ts'

/** A real file has a few kilobytes, and the YAML parser takes seconds for each megabyte. */
const maxLength = 1_000_000

/** For each section of the file, the flag that one of its keys stands for. */
const sections = new Map<string, (key: string) => string>([
  ['client-transport-security', (key) => key.replace(/^allowed-/, 'client-cert-allowed-')],
  ['peer-transport-security', (key) => `peer-${key.replace(/^allowed-/, 'cert-allowed-')}`],
  ['socket-options', (key) => `socket-${key}`],
  ['discovery-config', (key) => key.replace(/^(discovery-)?/, 'discovery-')],
])

/**
 * Reads etcd's YAML configuration file.
 * @throws UsageError
 */
export function readConfigFile(path: string): Given[] {
  const entries = entriesOf(readYaml(path), path).flatMap(([key, value]) => {
    const flagOf = sections.get(key)
    if (flagOf === undefined) return [{ key, flag: key, value }]
    return entriesOf(value, `${key} in ${path}`).map(([inner, value]) => ({
      key: `${key}.${inner}`,
      flag: flagOf(inner),
      value,
    }))
  })
  return entries.flatMap(({ key, flag: written, value }) => {
    const flag = currentName(written)
    const source = `${key} in ${path}`
    const type = etcdFlags.get(flag)?.type
    // etcd ignores an unknown key, so a misspelt one can leave a member open.
    if (type === undefined)
      throw new UsageError(`${source} is not a setting of etcd 3.6: correct or remove it`)
    if (isNull(value)) return []
    const items = [value].flat()
    if (items.some((item) => typeof item !== 'string'))
      throw new UsageError(`${source} must be one value or a list of values`)
    return [{ flag, text: asOnCommandLine(type, items.join(',')), source }]
  })
}

function readYaml(path: string): unknown {
  const text = readText(path)
  if (text.length > maxLength)
    throw new UsageError(
      `${path} is too large: etcd's configuration may have ${maxLength / 1e6} MB`,
    )
  try {
    // With this schema every scalar is a string, so that a name such as `1e3` stays as it is.
    return parse(text, { schema: 'failsafe', merge: true, logLevel: 'error' })
  } catch (error) {
    throw new UsageError(`${path} is not YAML: ${faultText(error)}`)
  }
}

function isNull(value: unknown): boolean {
  return value === null || value === '' || value === '~' || value === 'null'
}

function entriesOf(value: unknown, where: string): [string, unknown][] {
  if (isNull(value)) return []
  if (typeof value !== 'object' || Array.isArray(value))
    throw new UsageError(`${where} must consist of lines such as 'key: value'`)
  return Object.entries(value as object)
}

/** In the file, etcd reads the booleans of YAML 1.1, and a duration as a number of nanoseconds. */
function asOnCommandLine(type: ValueType, text: string): string {
  if (type === 'duration' && /^\d+$/.test(text)) return `${text}ns`
  if (type === 'boolean' && /^(y|yes|on)$/i.test(text)) return 'true'
  return type === 'boolean' && /^(n|no|off)$/i.test(text) ? 'false' : text
}
