import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Block, decodeBlock, encodeBlock } from '@quorate/bitcoin-rules'
import { fromHex, toHex } from '@quorate/protocol-api'
import { networkFile } from '../storage/network-file.ts'
import { replaceFile } from '../storage/replace-file.ts'
import { spacingOf } from './genesis.ts'
import { checkName } from './miner-name.ts'

const formatVersion = 1

/** The contents of `quorate-network.json`, which has no secrets. */
export interface StoredSettings {
  readonly genesisBlock: Block
  readonly name: string
  readonly address: string
  /** Whether the node is an initial node, or has finished its first download. */
  readonly hasChain: boolean
  /** The addresses that its owner gave it last. */
  readonly join: readonly string[]
  /** The ports that it used last. */
  readonly port?: number | undefined
  readonly peerPort?: number | undefined
  /** See `DismissedAlerts`. */
  readonly dismissedAlerts?: readonly string[] | undefined
}

export interface NodeSettings extends StoredSettings {
  /** The hash of the genesis block. */
  readonly genesis: string
  readonly targetSpacingSeconds: number
}

/**
 * @returns undefined if the directory has no node of a private network
 * @throws RangeError if the file is damaged, or a later release wrote it
 */
export function readNodeSettings(directory: string): NodeSettings | undefined {
  const path = join(directory, networkFile)
  if (!existsSync(path)) return undefined
  const settings = parse(readFileSync(path, 'utf8'))
  if (settings === 'too new')
    throw new RangeError(`a later release of Quorate wrote ${path}: upgrade to use it`)
  if (settings === 'damaged')
    throw new RangeError(
      `${path} is damaged: copy the file "seed" to a new directory, and join the network from there`,
    )
  return settings
}

export function writeNodeSettings(directory: string, settings: StoredSettings): void {
  const { name, address, hasChain, port, peerPort, dismissedAlerts } = settings
  const genesisBlock = toHex(encodeBlock(settings.genesisBlock))
  const fields = {
    name,
    address,
    hasChain,
    join: settings.join,
    port,
    peerPort,
    dismissedAlerts,
    genesisBlock,
  }
  const text = JSON.stringify({ version: formatVersion, ...fields }, undefined, 2)
  replaceFile(join(directory, networkFile), `${text}\n`)
}

function parse(text: string): NodeSettings | 'damaged' | 'too new' {
  try {
    // `trim` also removes the byte order mark that some editors add.
    const { version, ...fields } = JSON.parse(text.trim())
    if (version > formatVersion) return 'too new'
    checkName(fields.name)
    const genesisBlock = decodeBlock(fromHex(fields.genesisBlock))
    const targetSpacingSeconds = spacingOf(genesisBlock)
    const isWhole =
      version === formatVersion &&
      targetSpacingSeconds !== undefined &&
      typeof fields.hasChain === 'boolean' &&
      [fields.address].concat(...fields.join).every((field) => typeof field === 'string') &&
      Array.isArray(fields.join) &&
      (fields.dismissedAlerts ?? []).every((id: unknown) => typeof id === 'string') &&
      [fields.port, fields.peerPort].every((port) => port === undefined || Number.isInteger(port))
    if (!isWhole) return 'damaged'
    return { ...fields, genesisBlock, genesis: genesisBlock.id, targetSpacingSeconds }
  } catch {
    return 'damaged'
  }
}
