import { expect, onTestFinished } from 'vitest'
import { Regtest, type RegtestOptions } from '../regtest.ts'

/** An address that belongs to none of the node's wallets. */
export const someone = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'
export const coin = 100_000_000

/** A test network that stops when the test is over. */
export async function start(options: RegtestOptions = { seed: 1 }): Promise<Regtest> {
  const regtest = await Regtest.start(options)
  onTestFinished(() => regtest.stop())
  return regtest
}

/** Polls an expectation until it holds. */
export function eventually<T>(look: () => T): ReturnType<typeof expect.poll<T>> {
  return expect.poll(look, { timeout: 60_000, interval: 10 })
}

/** The response fields that tests pass to the next call. */
export type Answer = {
  readonly [key in
    | 'hex'
    | 'psbt'
    | 'txid'
    | 'address'
    | 'descriptor'
    | 'redeemScript'
    | 'pubkey'
    | 'scriptPubKey']: string
}

/** A test network whose only wallet has one coin of 50 BTC. */
export async function startFunded(): Promise<Regtest> {
  const regtest = await start()
  await regtest.rpc('generate', 1)
  await regtest.mine(100)
  return regtest
}

/** Creates a wallet, and returns a function that calls it over HTTP. */
export async function newWallet(
  regtest: Pick<Regtest, 'rpc' | 'url' | 'user' | 'password'>,
  name: string,
  isWatchOnly = false,
  isBlank = false,
) {
  await regtest.rpc('createwallet', name, isWatchOnly, isBlank)
  const headers = { authorization: `Basic ${btoa(`${regtest.user}:${regtest.password}`)}` }
  return async <Result = Answer>(method: string, ...params: unknown[]): Promise<Result> => {
    const body = JSON.stringify({ method, params })
    const response = await fetch(`${regtest.url}/wallet/${name}`, { method: 'POST', headers, body })
    const { result, error } = (await response.json()) as { result: Result; error: object | null }
    if (error !== null) throw Object.assign(new Error(method), error)
    return result
  }
}
