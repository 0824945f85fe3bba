import {
  type Block,
  type BlockHeader,
  decodeBlock,
  decodeHeader,
  decodeTransaction,
  encodeBlock,
  encodeHeader,
  encodeTransaction,
  hashOf,
  headerBytes,
  type Identifier,
  maxLocator,
  type Transaction,
  WireReader,
} from '@quorate/bitcoin-rules'
import { DecodeError } from '@quorate/protocol-api'
import { identity } from '../identity.ts'
import { countedBytes, int32Bytes, int64Bytes, listBytes } from '../wire-bytes.ts'
import { type FilterRequest, type FilterResponse, readFilterRequest } from './filter-messages.ts'
import type { Frame } from './frames.ts'

/** The P2P messages that this node understands. `kind` is the frame's command. */
export type WireMessage =
  | Version
  | ChainRequest
  | FilterRequest
  | FilterResponse
  | { readonly kind: 'verack' | 'wtxidrelay' | 'sendheaders' | 'mempool' }
  | { readonly kind: 'ping' | 'pong'; readonly nonce: Uint8Array }
  | { readonly kind: 'inv' | 'getdata' | 'notfound'; readonly items: readonly Item[] }
  | { readonly kind: 'headers'; readonly headers: readonly BlockHeader[] }
  | { readonly kind: 'block'; readonly block: Block }
  | { readonly kind: 'tx'; readonly transaction: Transaction }

/** The first message that each side sends. */
export interface Version {
  readonly kind: 'version'
  readonly protocol: number
  /** The lower 32 of its 64 bits. */
  readonly services: number
  readonly timeSeconds: number
  /** Lets a node detect that it has connected to itself. */
  readonly nonce: Uint8Array
  readonly agent: string
  readonly height: number
  /** Whether the sender wants transaction announcements. */
  readonly relay: boolean
}

/** Asks for what follows the first block of the locator that is on the active chain, up to `stop`. */
export interface ChainRequest {
  readonly kind: 'getheaders' | 'getblocks'
  readonly locator: readonly Identifier[]
  readonly stop: Identifier
}

export interface Item {
  readonly type: number
  readonly id: Identifier
}

/** Inventory types. A request adds `witness` to include witnesses (BIP144). */
export const itemType = { transaction: 1, block: 2, wtxid: 5, witness: 0x4000_0000 } as const

export const maxItems = 50_000
export const maxHeaders = 2_000
export const nonceBytes = 8
const maxAgentBytes = 256
/** The two addresses of a `version`. Nobody relies on them. */
const addressesBytes = 52

export function encodeMessage(message: WireMessage): Frame {
  return { command: message.kind, payload: Buffer.concat(partsOf(message)) }
}

function partsOf(message: WireMessage): readonly Uint8Array[] {
  switch (message.kind) {
    case 'version':
      return [
        int32Bytes(message.protocol),
        int64Bytes(message.services),
        int64Bytes(message.timeSeconds),
        new Uint8Array(addressesBytes),
        message.nonce,
        countedBytes(Buffer.from(message.agent)),
        int32Bytes(message.height),
        Uint8Array.of(Number(message.relay)),
      ]
    case 'verack':
    case 'wtxidrelay':
    case 'sendheaders':
    case 'mempool':
      return []
    case 'ping':
    case 'pong':
      return [message.nonce]
    case 'inv':
    case 'getdata':
    case 'notfound':
      return [
        listBytes(
          message.items.map(({ type, id }) => Buffer.concat([int32Bytes(type), hashOf(id)])),
        ),
      ]
    case 'getheaders':
    case 'getblocks':
      return [
        int32Bytes(identity.protocolVersion),
        listBytes(message.locator.map(hashOf)),
        hashOf(message.stop),
      ]
    case 'headers':
      // Each is written as a block without transactions.
      return [
        listBytes(message.headers.map((one) => Buffer.concat([encodeHeader(one), listBytes([])]))),
      ]
    case 'block':
      return [encodeBlock(message.block)]
    case 'tx':
      return [encodeTransaction(message.transaction)]
    case 'getcfilters':
    case 'getcfheaders':
      return [
        Uint8Array.of(message.filterType),
        int32Bytes(message.startHeight),
        hashOf(message.stop),
      ]
    case 'getcfcheckpt':
      return [Uint8Array.of(message.filterType), hashOf(message.stop)]
    case 'cfilter':
    case 'cfheaders':
    case 'cfcheckpt':
      return message.parts
  }
}

/**
 * @returns undefined for any other command: the protocol grows by messages that older nodes ignore
 * @throws DecodeError
 */
export function decodeMessage({ command: kind, payload }: Frame): WireMessage | undefined {
  const reader = new WireReader(payload)
  switch (kind) {
    case 'version':
      return readVersion(reader)
    case 'verack':
    case 'wtxidrelay':
    case 'sendheaders':
    case 'mempool':
      return { kind }
    case 'ping':
    case 'pong':
      return { kind, nonce: readNonce(reader) }
    case 'inv':
    case 'getdata':
    case 'notfound':
      return { kind, items: readList(reader, maxItems, readItem) }
    case 'getheaders':
    case 'getblocks': {
      reader.int32() // the sender's version
      const locator = readList(reader, maxLocator, () => reader.identifier())
      return { kind, locator, stop: reader.identifier() }
    }
    case 'headers':
      return { kind, headers: readList(reader, maxHeaders, readHeader) }
    case 'block':
      return { kind, block: decodeBlock(payload) }
    case 'tx':
      return { kind, transaction: decodeTransaction(payload) }
    case 'getcfilters':
    case 'getcfheaders':
    case 'getcfcheckpt':
      return readFilterRequest(kind, reader)
    default:
      return undefined
  }
}

function readVersion(reader: WireReader): Version {
  const protocol = reader.int32()
  const services = reader.uint32()
  reader.uint32() // the upper half of the services
  const timeSeconds = reader.int64()
  reader.raw(addressesBytes)
  const nonce = readNonce(reader)
  const name = reader.counted()
  if (name.length > maxAgentBytes) throw new DecodeError(`an agent of ${name.length} bytes`)
  // The agent is shown on terminals.
  const agent = Buffer.from(name)
    .toString('latin1')
    .replace(/[^ -~]/g, '')
  const height = reader.int32()
  const relay = reader.left === 0 || reader.uint8() !== 0
  return { kind: 'version', protocol, services, timeSeconds, nonce, agent, height, relay }
}

/** A copy: a view would keep the whole frame in memory. */
function readNonce(reader: WireReader): Uint8Array {
  return Uint8Array.from(reader.raw(nonceBytes))
}

function readItem(reader: WireReader): Item {
  return { type: reader.uint32(), id: reader.identifier() }
}

function readHeader(reader: WireReader): BlockHeader {
  const header = decodeHeader(reader.raw(headerBytes))
  reader.compactSize()
  return header
}

export function readList<T>(reader: WireReader, max: number, read: (reader: WireReader) => T): T[] {
  const length = reader.count(1)
  if (length > max) throw new DecodeError(`a list of ${length} items, where ${max} are allowed`)
  return Array.from({ length }, () => read(reader))
}
