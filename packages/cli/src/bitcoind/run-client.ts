import { buffer } from 'node:stream/consumers'
import { decodeText } from '@quorate/operating-system/decode-text'
import { oneLine, UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { clientFlags } from './flags.ts'
import { nodeSummary } from './node-summary.ts'
import { resultText } from './result-text.ts'
import { CallFailed, RpcClient } from './rpc-client.ts'
import type { Settings } from './settings.ts'

/** Bitcoin Core's RPC_WALLET_NOT_SPECIFIED. */
const walletNotSpecified = -19

export const connectionFlags = [
  'regtest',
  'chain',
  'datadir',
  'conf',
  'rpcport',
  'rpcuser',
  'rpcpassword',
  'rpccookiefile',
]

interface Response {
  readonly result?: unknown
  readonly error?: { readonly code: number; readonly message: string } | null
}

/** An error of JSON-RPC. */
class ErrorResponse extends Error {
  readonly code: number

  constructor({ code, message }: NonNullable<Response['error']>) {
    super(message)
    this.code = code
  }
}

/** Makes one call. The output and the exit code are `bitcoin-cli`'s, since programs read them. */
export async function runBitcoinCli(settings: Settings, given: readonly string[]): Promise<number> {
  const known = [...connectionFlags, ...clientFlags]
  const unknown = settings.names.find(
    (name) => settings.isOnCommandLine(name) && !known.includes(name),
  )
  if (unknown !== undefined)
    throw new UsageError(`-${unknown} is not supported: see quorate bitcoin-cli -help`)
  const [readsPassword, readsWords] = [
    settings.flag('stdinrpcpass', false),
    settings.flag('stdin', false),
  ]
  const lines = readsPassword || readsWords ? await inputLines() : []
  const client = new RpcClient(
    settings,
    readsPassword ? lines.shift() : settings.text('rpcpassword'),
  )
  const words = readsWords ? [...given, ...lines] : given
  try {
    if (settings.flag('getinfo', false)) {
      if (words.length > 0) throw new CallFailed('-getinfo takes no arguments')
      process.stdout.write(await nodeSummary(client, settings.text('color')))
      return 0
    }
    const response = settings.flag('generate', false)
      ? await generate(client, words)
      : await call(client, words, settings.flag('named', false))
    process.stdout.write(resultText(response))
    return 0
  } catch (error) {
    if (error instanceof ErrorResponse) {
      const hint =
        error.code === walletNotSpecified
          ? ' With bitcoin-cli, write -rpcwallet=NAME before the command.'
          : ''
      process.stderr.write(`error code: ${error.code}\nerror message:\n${error.message}${hint}\n`)
      return Math.abs(error.code) % 256
    }
    if (!(error instanceof CallFailed)) throw error
    process.stderr.write(`error: ${oneLine(error.message)}\n`)
    return 1
  }
}

async function inputLines(): Promise<string[]> {
  const bytes = await buffer(process.stdin)
  const input = withUsageErrors(() => decodeText(bytes, 'the standard input'))
  return input === '' ? [] : input.replace(/\r?\n$/, '').split(/\r?\n/)
}

/** @returns the response's text */
async function call(
  client: RpcClient,
  [method, ...words]: readonly string[],
  isNamed: boolean,
): Promise<string> {
  if (method === undefined) throw new CallFailed('too few parameters (need at least command)')
  const types = words.length === 0 ? [] : await parameterTypes(client, method)
  const positional: string[] = []
  const named: string[] = []
  for (const word of words) {
    const [name = '', value] = isNamed ? word.split(/=(.*)/s) : []
    // A value in base64 may end with "=".
    if (value === undefined || !/^\w{1,40}$/.test(name))
      positional.push(jsonOf(word, types[positional.length]?.type))
    else named.push(`"${name}":${jsonOf(value, types.find((one) => one.name === name)?.type)}`)
  }
  const list = `[${positional.join()}]`
  const members = positional.length === 0 ? named : [`"args":${list}`, ...named]
  const response = await client.call(method, named.length === 0 ? list : `{${members.join()}}`)
  resultOf(response)
  return response
}

/** The node's help says which arguments are strings, so this program needs no list of its own. */
async function parameterTypes(
  client: RpcClient,
  method: string,
): Promise<{ name: string; type: string }[]> {
  const help = String(resultOf(await client.call('help', JSON.stringify([method]))))
  return Array.from(help.matchAll(/^\d+\. (\w+) +\(([\w ]+),/gm), ([, name = '', type = '']) => ({
    name,
    type,
  }))
}

/** @param type as `help` names it; undefined for a member of the options */
function jsonOf(word: string, type: string | undefined): string {
  if (type === 'string') return JSON.stringify(word)
  try {
    JSON.parse(word)
    return word
  } catch {
    if (type === undefined || type === 'any') return JSON.stringify(word)
    throw new CallFailed(`Error parsing JSON: ${word}`)
  }
}

/** `-generate [BLOCKS [MAX_TRIES]]` mines to a new address of the wallet. */
async function generate(
  client: RpcClient,
  [count = '1', ...rest]: readonly string[],
): Promise<string> {
  const address = String(resultOf(await client.call('getnewaddress', '[]')))
  const blocks = resultOf(await call(client, ['generatetoaddress', count, address, ...rest], false))
  return JSON.stringify({ result: { address, blocks } })
}

/** @throws ErrorResponse */
function resultOf(response: string): unknown {
  const { result, error } = JSON.parse(response) as Response
  if (error) throw new ErrorResponse(error)
  return result
}
