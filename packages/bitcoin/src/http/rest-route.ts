import type { IncomingMessage, ServerResponse } from 'node:http'
import { encodeBlock, encodeHeader, encodeTransaction, hashOf } from '@quorate/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'
import { Amount } from '../rpc/amount.ts'
import { headerView } from '../rpc/block-view.ts'
import { jsonText } from '../rpc/json-text.ts'
import { scriptView } from '../rpc/script-view.ts'
import { bitBytes, countedBytes, int32Bytes, int64Bytes, listBytes } from '../wire-bytes.ts'
import { HttpError, type HttpRoute } from './http-server.ts'

/** A REST resource, in the formats that it supports. */
interface Resource {
  readonly json: () => unknown
  readonly bytes?: Uint8Array
  /** Set if it differs from the hex encoding of `bytes`. */
  readonly hex?: string
}

type Call = (method: string, parameters: readonly unknown[]) => Promise<unknown>

const maxHeaders = 2_000
const maxOutpoints = 15
/** The height that Bitcoin Core reports for mempool coins. */
const mempoolHeight = 0x7fff_ffff

/** Bitcoin Core's REST interface. It is read-only, and requires no password. */
export class RestRoute implements HttpRoute {
  readonly prefix = '/rest/'
  readonly #node: RegtestNode
  readonly #call: Call

  /** @param call runs a method of JSON-RPC */
  constructor(node: RegtestNode, call: Call) {
    this.#node = node
    this.#call = call
  }

  async handle(_request: IncomingMessage, response: ServerResponse, url: URL): Promise<void> {
    const [path = '', format] = url.pathname.slice(this.prefix.length).split('.')
    const { json, bytes, hex } = this.#resource(path.split('/'), url.searchParams)
    const send = (type: string, body: string | Uint8Array) =>
      void response.writeHead(200, { 'Content-Type': type }).end(body)
    if (format === 'json') return send('application/json', `${jsonText(await json())}\n`)
    if (bytes && format === 'bin') return send('application/octet-stream', bytes)
    if (bytes && format === 'hex')
      return send('text/plain', `${hex ?? Buffer.from(bytes).toString('hex')}\n`)
    refuse(404, `output format not found (available: ${bytes ? '.bin, .hex, .json' : 'json'})`)
  }

  #resource([kind, ...words]: readonly string[], query: URLSearchParams): Resource {
    const node = this.#node
    const last = words.at(-1) ?? ''
    const rpc =
      (method: string, ...parameters: unknown[]) =>
      () =>
        this.#call(method, parameters)
    switch (kind === 'mempool' ? `${kind}/${last}` : kind) {
      case 'chaininfo':
        return { json: rpc('getblockchaininfo') }
      case 'mempool/info':
        return { json: rpc('getmempoolinfo') }
      case 'mempool/contents': {
        const verbose = flagIn(query, 'verbose', true)
        const withSequence = flagIn(query, 'mempool_sequence', false)
        if (verbose && withSequence)
          refuse(
            400,
            'Verbose results cannot contain mempool sequence values. (hint: set "verbose=false")',
          )
        return { json: rpc('getrawmempool', verbose, withSequence) }
      }
      case 'tx': {
        const transaction = node.transaction(hashIn(last)) ?? refuse(404, `${last} not found`)
        return { json: rpc('getrawtransaction', last, 1), bytes: encodeTransaction(transaction) }
      }
      case 'block': {
        const entry = node.machine.entryOf(hashIn(last))
        const block = (entry && node.machine.bodyOf(entry)) ?? refuse(404, `${last} not found`)
        return {
          json: rpc('getblock', last, words[0] === 'notxdetails' ? 1 : 3),
          bytes: encodeBlock(block),
        }
      }
      case 'blockhashbyheight': {
        if (!/^\d+$/.test(last)) refuse(400, `Invalid height: ${last}`)
        const { id } = node.blockAt(Number(last)) ?? refuse(404, 'Block height out of range')
        return { json: () => ({ blockhash: id }), bytes: hashOf(id), hex: id }
      }
      case 'headers':
        return headers(node, hashIn(last), words.at(-2) ?? query.get('count') ?? '5')
      case 'getutxos':
        return coins(node, words)
      default:
        return refuse(404, 'Not Found')
    }
  }
}

function headers(node: RegtestNode, id: string, count: string): Resource {
  const length = /^\d+$/.test(count) ? Number(count) : 0
  if (length < 1 || length > maxHeaders)
    refuse(400, `Header count is invalid or out of acceptable range (1-${maxHeaders}): ${count}`)
  const first = node.machine.entryOf(id)
  const entries =
    first && node.machine.isActive(first)
      ? Array.from({ length }, (_, i) => node.blockAt(first.height + i) ?? []).flat()
      : []
  return {
    json: () => entries.map((entry) => headerView(node, entry)),
    bytes: Buffer.concat(entries.map(({ header }) => encodeHeader(header))),
  }
}

/** Which of some outputs are unspent (BIP64). */
function coins(node: RegtestNode, words: readonly string[]): Resource {
  const { machine, tip } = node
  const includeMempool = words[0] === 'checkmempool'
  const asked = words.slice(Number(includeMempool))
  if (asked.length === 0) refuse(400, 'Error: empty request')
  if (asked.length > maxOutpoints)
    refuse(400, `Error: max outpoints exceeded (max: ${maxOutpoints}, tried: ${asked.length})`)
  const answers = asked.map((word) => {
    if (!/^[\da-f]{64}-\d+$/i.test(word)) refuse(400, 'Parse error')
    const outpoint = word.toLowerCase().replace('-', ':')
    if (!includeMempool) return machine.coins.get(outpoint)
    const coin = machine.spenders.has(outpoint) ? undefined : node.coin(outpoint)
    return coin && coin.height > tip.height ? { ...coin, height: mempoolHeight } : coin
  })
  const hits = answers.map((coin) => coin !== undefined)
  const found = answers.filter((coin) => coin !== undefined)
  const written = found.map(({ height, value, lockingScript }) =>
    Buffer.concat([
      int32Bytes(0),
      int32Bytes(height),
      int64Bytes(value),
      countedBytes(lockingScript),
    ]),
  )
  return {
    json: () => ({
      chainHeight: tip.height,
      chaintipHash: tip.id,
      bitmap: hits.map(Number).join(''),
      utxos: found.map(({ height, value, lockingScript }) => ({
        height,
        value: new Amount(value),
        scriptPubKey: scriptView(lockingScript),
      })),
    }),
    bytes: Buffer.concat([
      int32Bytes(tip.height),
      hashOf(tip.id),
      countedBytes(bitBytes(hits)),
      listBytes(written),
    ]),
  }
}

function hashIn(word: string): string {
  return /^[\da-f]{64}$/i.test(word) ? word.toLowerCase() : refuse(400, `Invalid hash: ${word}`)
}

function refuse(status: number, reason: string): never {
  throw new HttpError(status, `${reason}\r\n`)
}

function flagIn(query: URLSearchParams, name: string, otherwise: boolean): boolean {
  const value = query.get(name) ?? String(otherwise)
  if (value !== 'true' && value !== 'false')
    refuse(400, `The "${name}" query parameter must be either "true" or "false".`)
  return value === 'true'
}
