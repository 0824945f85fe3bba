import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { decodeTransaction, encodeTransaction } from '@quorate/bitcoin-rules'
import { equalBytes, fromHex, toHex } from '@quorate/protocol-api'
import { scriptOfAddress } from '../keys/address.ts'
import { signed } from '../keys/signing.ts'
import { sumOf } from '../policy/fees.ts'
import { defaultWalletSettings } from '../wallet/wallet-settings.ts'
import type { CallAnswer, NetworkCalls } from './network-calls.ts'
import { NodeUnavailable, PaymentRefused } from './network-errors.ts'
import type { Balance, NetworkStatus, Payment } from './network-status.ts'
import { type NodeKey, readKey } from './node-key.ts'
import { readNodeSettings } from './node-settings.ts'

type Result<Name extends keyof NetworkCalls> = Awaited<ReturnType<NetworkCalls[Name]>>

const defaultTimeoutMs = 10_000
/** A payer's concurrent payments select the same coins, so all but one must be drafted again. */
const maxAttempts = 100
const retryMs = 10

/**
 * Talks to the node that runs in a directory of this machine. Every call may throw NodeUnavailable, and a RangeError
 * for a malformed argument.
 */
export class NetworkClient {
  readonly #directory: string
  readonly #timeoutMs: number

  /** @param timeoutMs how long the node may take to answer one request */
  constructor(directory: string, timeoutMs = defaultTimeoutMs) {
    this.#directory = directory
    this.#timeoutMs = timeoutMs
  }

  status(): Promise<NetworkStatus> {
    return this.#call('status', [])
  }

  balances(): Promise<Balance[]> {
    return this.#call('balances', [])
  }

  balance(address: string): Promise<Balance> {
    return this.#call('balance', [address])
  }

  payment(id: string): Promise<Payment | undefined> {
    return this.#call('payment', [id])
  }

  /** The hash of the block at this height of the active chain. */
  blockAt(height: number): Promise<string | undefined> {
    return this.#call('blockAt', [height])
  }

  /**
   * Pays with the coins that this node takes to be unspent, and with the key in the payer's directory.
   * @param nonce makes a retry safe: for the same nonce, payer, address and amount, this node returns the earlier payment
   * @throws PaymentRefused
   */
  async pay(
    payerDirectory: string,
    address: string,
    satoshis: number,
    nonce?: number,
  ): Promise<Payment & { readonly isRepeat?: true }> {
    const payer = readNodeSettings(payerDirectory)
    if (payer === undefined)
      throw new RangeError(`${payerDirectory} has no node of a private network`)
    const key = readKey(payerDirectory, payer.address)
    const formKey =
      nonce === undefined ? null : `nonce ${nonce} ${payer.address} ${address} ${satoshis}`
    const repeat = async () => {
      const earlier = formKey && (await this.#call('paymentOf', [formKey]))
      return earlier ? ({ ...earlier, isRepeat: true } as const) : undefined
    }
    try {
      return (await repeat()) ?? (await this.#send(key, address, satoshis, formKey))
    } catch (error) {
      // A concurrent call with this nonce may just have spent the coins.
      const earlier = error instanceof PaymentRefused && (await repeat())
      if (earlier) return earlier
      throw error
    }
  }

  async #send(
    key: NodeKey,
    address: string,
    satoshis: number,
    formKey: string | null,
  ): Promise<Payment> {
    for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
      const draft = await this.#call('draft', [toHex(key.publicKey), address, satoshis])
      const transaction = signDraft(draft, key, address, satoshis)
      const hex = toHex(encodeTransaction(transaction))
      const payment = await this.#call('accept', [hex, formKey], transaction.id)
      if (payment !== undefined) return payment
      await sleep(retryMs)
    }
    throw new PaymentRefused('other payments keep spending the same coins first')
  }

  /** @param payment the txid that the call submits */
  async #call<Name extends keyof NetworkCalls>(
    name: Name,
    args: Parameters<NetworkCalls[Name]>,
    payment?: string,
  ): Promise<Result<Name>> {
    const port = readNodeSettings(this.#directory)?.port
    const { result, error } = await this.#post(port, name, args).catch(({ code }) => {
      const isDown = code === 'ENOENT' || code === 'ECONNREFUSED'
      const message = `the node in ${this.#directory} ${isDown ? 'is not running' : 'does not answer'}`
      throw new NodeUnavailable(message, isDown ? undefined : payment)
    })
    if (error === undefined) return result as Result<Name>
    if (error.name === 'PaymentRefused') throw new PaymentRefused(error.message)
    if (error.name === 'RangeError') throw new RangeError(error.message)
    throw new NodeUnavailable(
      `the node in ${this.#directory} has failed: ${error.message}`,
      payment,
    )
  }

  async #post(port: number | undefined, name: string, args: unknown): Promise<CallAnswer> {
    const outgoing = request({
      auth: readFileSync(join(this.#directory, '.cookie'), 'utf8'),
      host: '127.0.0.1',
      port,
      method: 'POST',
      path: `/network/${name}`,
      agent: false,
      signal: AbortSignal.timeout(this.#timeoutMs),
    })
    // An error after the response has begun also ends the response.
    outgoing.on('error', () => {})
    const [response] = (await once(outgoing.end(JSON.stringify(args)), 'response')) as [
      IncomingMessage,
    ]
    const answer = await json(response)
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`)
    return answer as CallAnswer
  }
}

/** The node has chosen the coins, so the payer checks where they go. The signatures cover the inputs' values. */
function signDraft(
  { hex, inputValues }: Result<'draft'>,
  key: NodeKey,
  address: string,
  satoshis: number,
) {
  const draft = decodeTransaction(fromHex(hex))
  const spent = inputValues.map((value) => ({ value, lockingScript: key.scriptPubKey }))
  const [paid, ...change] = draft.outputs
  const isAsAsked =
    paid?.value === satoshis &&
    equalBytes(paid.lockingScript, scriptOfAddress(address, 'regtest')) &&
    change.every(({ lockingScript }) => equalBytes(lockingScript, key.scriptPubKey)) &&
    sumOf(spent) - sumOf(draft.outputs) <= defaultWalletSettings.maxFee
  if (!isAsAsked)
    throw new PaymentRefused('the node has drafted another payment than the one asked for')
  return signed(draft, spent, () => ({ keys: [key] }))
}
