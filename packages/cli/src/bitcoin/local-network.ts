import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readNodeSettings } from '@quorate/bitcoin/network/node-settings'
import { settingsFileName } from '@quorate/cluster/service/cluster-folder'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { initialNames, readInitialNodes } from './initial-nodes-file.ts'

/** A node whose directory, and so whose key, is on this machine. */
export interface LocalNode {
  readonly directory: string
  readonly name: string
  readonly address: string
  readonly genesis: string
  readonly targetSpacingSeconds: number
  readonly isInitial: boolean
}

/** The nodes of a Bitcoin network that `--data` names. */
export interface LocalNetwork {
  /** A folder of node directories, or one node's directory. */
  readonly folder: string
  readonly hasInitialNodes: boolean
  /** The initial nodes come first. A node's index is its number. */
  readonly nodes: readonly LocalNode[]
  /** Nodes in the same folder that have joined other networks. */
  readonly otherNodes: readonly LocalNode[]
}

/** @throws UsageError if the node's settings are damaged */
export function nodeIn(directory: string, isInitial = false): LocalNode | undefined {
  const settings = withUsageErrors(() => readNodeSettings(directory))
  return settings && { ...settings, directory, isInitial }
}

/** @returns undefined if the folder has no node of a Bitcoin network */
export function findNetwork(folder: string): LocalNetwork | undefined {
  if (existsSync(join(folder, settingsFileName))) return undefined
  const only = nodeIn(folder)
  if (only) return { folder, hasInitialNodes: false, nodes: [only], otherNodes: [] }
  const initial = readInitialNodes(folder)
  const first = initial ? initialNames : []
  const all = [...new Set([...first, ...directoriesIn(folder)])].flatMap(
    (name) => readableNodeIn(join(folder, name), first.includes(name)) ?? [],
  )
  const genesis = (initial ?? all[0])?.genesis
  if (genesis === undefined) return undefined
  return {
    folder,
    hasInitialNodes: initial !== undefined,
    nodes: all.filter((node) => node.genesis === genesis),
    otherNodes: all.filter((node) => node.genesis !== genesis),
  }
}

/** Whether the folder has nodes of several networks, and no initial nodes that say which network is meant. */
export function isAmbiguous({ hasInitialNodes, otherNodes }: LocalNetwork): boolean {
  return !hasInitialNodes && otherNodes.length > 0
}

/** One damaged directory must not keep the commands from the other nodes. Its own node reports the damage. */
function readableNodeIn(directory: string, isInitial: boolean): LocalNode | undefined {
  try {
    return nodeIn(directory, isInitial)
  } catch {
    return undefined
  }
}

function directoriesIn(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name)
      .sort()
  } catch {
    // Each command has its own message for a folder that is missing or unreadable.
    return []
  }
}

/** For the commands of the store. @throws UsageError */
export function refuseNetworkFolder(folder: string): void {
  if (!findNetwork(folder)) return
  throw new UsageError(
    `'${folder}' has a Bitcoin network, which has no key-value store and no list of members: use quorate submit, get or status`,
  )
}
