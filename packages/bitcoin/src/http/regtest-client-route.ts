import type { IncomingMessage, ServerResponse } from 'node:http'
import { encodeTransaction, type Transaction } from '@quorate/bitcoin-rules'
import { fromHex, toHex } from '@quorate/protocol-api'
import { addressOf } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { virtualSize } from '../policy/fees.ts'
import { scriptFrom, transactionFrom } from '../rpc/argument-decoding.ts'
import { generate } from '../rpc/methods/mining.ts'
import { sendTransaction } from '../rpc/methods/transactions.ts'
import { RpcError } from '../rpc-error.ts'
import type { Faucet } from '../wallet/faucet.ts'
import { type HttpRoute, readBody, sendText } from './http-server.ts'

/** @param word the path segment that matched `*` */
type Answer = (url: URL, body: string, word: string) => unknown

/**
 * The routes of npm's `regtest-client`, which the tests of bitcoinjs-lib use. Responses are JSON, except
 * that an error is Bitcoin Core's reject reason as plain text. The client's `key` is not checked.
 */
export class RegtestClientRoute implements HttpRoute {
  readonly prefix = '/1/'
  readonly #node: RegtestNode
  /** Handlers by method and path, where `*` matches one path segment. */
  readonly #answers: { readonly [route: string]: Answer }

  /** @param faucet without one, the routes that mine and pay do not exist */
  constructor(node: RegtestNode, faucet?: Faucet) {
    this.#node = node
    this.#answers = {
      'GET /1/b/best/height': () => node.tip.height,
      'GET /1/t/*/json': (_url, _body, id) => this.#transaction(id),
      'GET /1/t/*/hex': (_url, _body, id) => toHex(encodeTransaction(this.#named(id))),
      'GET /1/a/*/unspents': (_url, _body, address) => this.#unspents(scriptNamed(address)),
      'POST /1/t/push': (_url, body) => sendTransaction(node, transactionFrom(body.trim())),
      ...(faucet && controlsOf(node, faucet)),
    }
  }

  async handle(request: IncomingMessage, response: ServerResponse, url: URL): Promise<void> {
    const words = url.pathname.split('/')
    const index = words[2] === 't' || words[2] === 'a' ? 3 : 0
    const word = decodeURIComponent(words[index] ?? '')
    const exact = `${request.method} ${url.pathname}`
    const pattern = `${request.method} ${words.with(index, '*').join('/')}`
    const answer = this.#answers[exact] ?? (index > 0 ? this.#answers[pattern] : undefined)
    if (answer === undefined) return sendText(response, 404, 'Not Found')
    const value = await answer(url, await readBody(request), word)
    await this.#node.settled()
    response.writeHead(200, { 'Content-Type': 'application/json' })
    response.end(JSON.stringify(value))
  }

  #named(id: string): Transaction {
    const transaction = this.#node.transaction(id)
    if (transaction !== undefined) return transaction
    throw new RpcError('invalidAddressOrKey', 'No such mempool or blockchain transaction')
  }

  #transaction(id: string): object {
    const transaction = this.#named(id)
    return {
      txId: transaction.id,
      txHex: toHex(encodeTransaction(transaction)),
      vsize: virtualSize(transaction),
      version: transaction.version,
      locktime: transaction.lockTime,
      ins: transaction.inputs.map((input) => ({
        txId: input.previousId,
        vout: input.previousIndex,
        script: toHex(input.unlockingScript),
        sequence: input.sequence,
      })),
      outs: transaction.outputs.map(({ value, lockingScript }) => ({
        address: addressOf(lockingScript, 'regtest'),
        script: toHex(lockingScript),
        value,
      })),
    }
  }

  #unspents(scriptPubKey: Uint8Array): object[] {
    return this.#node.unspent(scriptHashOf(scriptPubKey)).map(({ id, index, coin, height }) => ({
      txId: id,
      vout: index,
      value: coin.value,
      height,
    }))
  }
}

function controlsOf(node: RegtestNode, faucet: Faucet): { readonly [route: string]: Answer } {
  const pay = (scriptPubKey: Uint8Array, parameters: URLSearchParams) =>
    faucet.pay(scriptPubKey, Number(parameters.get('value')))
  return {
    'POST /1/r/generate': ({ searchParams }) =>
      generate(node, Number(searchParams.get('count') ?? 1), faucet.scriptPubKey),
    'POST /1/r/faucet': ({ searchParams }) =>
      pay(scriptFrom(searchParams.get('address') ?? ''), searchParams),
    'POST /1/r/faucetScript': ({ searchParams }) =>
      pay(fromHex(searchParams.get('script') ?? ''), searchParams),
  }
}

/** regtest-client passes the script itself if it has no address. */
function scriptNamed(text: string): Uint8Array {
  return text.length % 2 === 0 && /^[0-9a-f]+$/.test(text) ? fromHex(text) : scriptFrom(text)
}
