import { existsSync, realpathSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { readText } from '@quorate/jobs/input/text-file'
import { wholeNumberIn } from '@quorate/jobs/settings'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import { firstLine, plainReason } from '@quorate/primitives/error-text'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'

/** The settings that `quorate up` saves, so that a cluster restarts the same way and clients can find it. */
export interface ClusterSettings {
  /** The name that the protocol declares. */
  readonly protocol: string
  /** The absolute path of a user's protocol. It is saved relative to the folder, so that a project can be moved. */
  readonly file?: string | undefined
  /** When a chain was created, in seconds since 1970. Its nodes' clocks count from then. */
  readonly clockOriginSeconds?: number | undefined
  readonly nodes: number
  /** The client port of node 0. The other nodes have the ports after it. */
  readonly port: number
  /** The peer port of node 0, if the user chose one. The other nodes have the ports after it. */
  readonly peerPort?: number | undefined
  /** The peer ports of the last start, by node. */
  readonly peerPorts?: readonly number[] | undefined
  /** Each as `NAME=VALUE`. */
  readonly parameters?: readonly string[] | undefined
  readonly certificates?: string | undefined
  readonly clientCertAuth?: boolean | undefined
  readonly rootPasswordFile?: string | undefined
  /** True once all nodes have started. From then on, a node without data has lost it. */
  readonly hasRun?: boolean | undefined
}

export const defaultFolder = 'quorate-data'
export const highestPort = 65_527
export const settingsFileName = 'cluster.json'
const format = 1

/** etcd's port, where its clients look first. */
export function defaultPort(): number {
  const text = process.env.QUORATE_PORT || '2379'
  return withUsageErrors(() => wholeNumberIn(text, '--port (QUORATE_PORT)', 1, highestPort))
}

export function clientPorts({ nodes, port }: Pick<ClusterSettings, 'nodes' | 'port'>): number[] {
  return Array.from({ length: nodes }, (_, node) => port + node)
}

/**
 * @returns undefined if the folder has no cluster
 * @throws UsageError if the file is damaged, or from a later version
 */
export function readClusterSettings(folder: string): ClusterSettings | undefined {
  const path = join(folder, settingsFileName)
  if (!existsSync(path)) return undefined
  const text = readText(path)
  try {
    const found = JSON.parse(text) as Record<string, unknown>
    const wrong = Object.entries(checks).find(([name, isRight]) => !isRight(found[name]))
    if (wrong) throw new Error(`its ${wrong[0]} is ${JSON.stringify(found[wrong[0]]) ?? 'missing'}`)
    const settings = found as unknown as ClusterSettings
    const { file } = settings
    return file === undefined
      ? settings
      : { ...settings, file: resolve(realpathSync(folder), file) }
  } catch (error) {
    throw new UsageError(`${path} is damaged, or from a later version: ${firstLine(error)}`)
  }
}

/** @throws UsageError also if the folder has no cluster */
export function existingClusterSettings(folder: string): ClusterSettings {
  const settings = readClusterSettings(folder)
  if (settings !== undefined) return settings
  throw new UsageError(`'${folder}' has no cluster: quorate up makes one`)
}

export function writeClusterSettings(folder: string, settings: ClusterSettings): void {
  const path = join(folder, settingsFileName)
  try {
    const file = settings.file && relative(realpathSync(folder), settings.file)
    const text = `${JSON.stringify({ format, ...settings, file }, null, 2)}\n`
    writeAndRename(path, text, { temporary: `${path}.part`, flush: true })
  } catch (error) {
    throw new UsageError(`cannot write '${path}': ${plainReason(error)}`)
  }
}

type Check = (value: unknown) => boolean

const isText: Check = (value) => typeof value === 'string'
const upTo =
  (max: number): Check =>
  (value) =>
    Number.isInteger(value) && Number(value) >= 1 && Number(value) <= max
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value)
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check)

const checks: Record<keyof ClusterSettings | 'format', Check> = {
  format: (value) => value === format,
  protocol: isText,
  file: optional(isText),
  clockOriginSeconds: optional(upTo(Number.MAX_SAFE_INTEGER)),
  nodes: upTo(9),
  port: upTo(highestPort),
  peerPort: optional(upTo(highestPort)),
  peerPorts: optional(listOf(upTo(65_535))),
  parameters: optional(listOf(isText)),
  certificates: optional(isText),
  clientCertAuth: optional((value) => typeof value === 'boolean'),
  rootPasswordFile: optional(isText),
  hasRun: optional((value) => typeof value === 'boolean'),
}
