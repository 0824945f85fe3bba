import { existsSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { readText } from '@quorate/jobs/input/text-file'
import { UsageError } from '@quorate/primitives/usage-error'
import { addAll } from '@quorate/protocol-api'
import { type Assignment, isTrue, parseConfigFile } from './config-file.ts'

/** Outside of a network's section, Bitcoin Core applies these to the main network only. */
const networkOnly = [
  'addnode',
  'bind',
  'connect',
  'port',
  'rpcbind',
  'rpcport',
  'wallet',
  'walletdir',
]
const otherNetworks = ['testnet', 'testnet4', 'signet']

/** The settings of the command line and of `bitcoin.conf`, merged by Bitcoin Core's rules. */
export class Settings {
  /** The data directory. The node's files are in its folder `regtest`. */
  readonly directory: string
  readonly #commandLine: readonly Assignment[]
  readonly #file: Assignment[] = []

  /** @throws UsageError if a file is missing or malformed, or the network is not regtest */
  constructor(commandLine: readonly Assignment[]) {
    this.#commandLine = commandLine
    const base = this.#dataDirectory()
    const conf = this.text('conf')
    const path = resolve(base, conf ?? 'bitcoin.conf')
    if (conf !== undefined || (existsSync(path) && this.flag('conf', true))) this.#read(path)
    for (const included of this.list('includeconf')) this.#read(resolve(base, included))
    this.directory = this.#dataDirectory()
    this.#checkNetwork()
  }

  /** The flags that are set for regtest, on the command line or in the file. */
  get names(): string[] {
    const inFile = this.#file.filter(({ section }) => section === '' || section === 'regtest')
    return [...new Set([...this.#commandLine, ...inFile].map(({ name }) => name))]
  }

  /** The flag as it was written, such as `nolisten` for `listen`. */
  spellingOf(name: string): string {
    return (
      [...this.#commandLine, ...this.#file].find((flag) => flag.name === name)?.spelling ?? name
    )
  }

  isOnCommandLine(name: string): boolean {
    return this.#commandLine.some((flag) => flag.name === name)
  }

  /** Whether only the main network would get the flag, because it is outside of `[regtest]`. */
  isMisplaced(name: string): boolean {
    const isAtTop = this.#file.some((one) => one.name === name && one.section === '')
    return isAtTop && this.#single(name) === undefined
  }

  /** Undefined if the flag is absent or negated. */
  text(name: string): string | undefined {
    const value = this.#single(name)
    return value === false ? undefined : value
  }

  flag(name: string, otherwise: boolean): boolean {
    const value = this.#single(name)
    return value === undefined ? otherwise : isTrue(value)
  }

  /** @throws UsageError unless it is a whole number from 0 to `max` */
  integer(name: string, max = Number.MAX_SAFE_INTEGER): number | undefined {
    const value = this.#single(name)
    if (value === undefined) return undefined
    if (value === false) return 0
    if (/^\d+$/.test(value) && Number(value) <= max) return Number(value)
    throw new UsageError(`-${name} is '${value}': it must be a whole number from 0 to ${max}`)
  }

  /**
   * An amount in BTC, as satoshis.
   * @throws UsageError
   */
  satoshis(name: string): number | undefined {
    const value = this.text(name)
    if (value === undefined) return undefined
    if (/^(\d{1,8}(\.\d{0,8})?|\.\d{1,8})$/.test(value)) return Math.round(Number(value) * 1e8)
    throw new UsageError(`-${name} is '${value}': it must be an amount in BTC, such as 0.0001`)
  }

  /** All values of a flag that may be repeated. A negation drops those before it, and those of the file. */
  list(name: string): string[] {
    const values: string[] = []
    for (const source of this.#sources(name)) {
      const start = source.lastIndexOf(false) + 1
      addAll(values, source.slice(start) as string[])
      if (start > 0) break
    }
    return values
  }

  /** On the command line the last value counts, and in the file the first. */
  #single(name: string): string | false | undefined {
    const [commandLine = [], ...inFile] = this.#sources(name)
    const values = inFile.find(({ length }) => length > 0) ?? []
    return commandLine.at(-1) ?? values[values.lastIndexOf(false) + 1] ?? values.at(-1)
  }

  /** The values of each source, from the strongest. */
  #sources(name: string): (string | false)[][] {
    const sections = networkOnly.includes(name) ? ['regtest'] : ['regtest', '']
    const inFile = sections.map((wanted) => this.#file.filter(({ section }) => section === wanted))
    return [this.#commandLine, ...inFile].map((source) =>
      source.filter((one) => one.name === name).map(({ value }) => value),
    )
  }

  #read(path: string): void {
    addAll(this.#file, parseConfigFile(path, readText(path)))
  }

  #dataDirectory(): string {
    const path = this.text('datadir')
    if (!path) return defaultDirectory()
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return resolve(path)
    throw new UsageError(`Specified data directory "${path}" does not exist.`)
  }

  #checkNetwork(): void {
    const chosen = [...otherNetworks, 'regtest'].filter((name) => this.flag(name, false))
    const [network = 'main', ...others] = [...chosen, ...this.list('chain').slice(0, 1)]
    const refused = [network, ...others].find((name) => name !== 'regtest')
    if (refused !== undefined)
      throw new UsageError(`the network is ${refused}, but Quorate is only for tests: add -regtest`)
  }
}

/** Where Bitcoin Core's clients look for the cookie file. */
function defaultDirectory(): string {
  if (process.platform === 'win32') return join(process.env.LOCALAPPDATA ?? homedir(), 'Bitcoin')
  const folder = process.platform === 'darwin' ? 'Library/Application Support/Bitcoin' : '.bitcoin'
  return join(homedir(), folder)
}
