import { UsageError } from '@quorate/primitives/usage-error'
import { readConfigFile } from './config-file.ts'
import { currentName, etcdFlags, type Given, type HonouredFlag } from './flag-table.ts'
import { normalised, valueForms } from './go-values.ts'

/** A line for the node's log. */
interface Remark {
  readonly level: 'info' | 'warn'
  readonly message: string
}

const securityFlags = ['cert-file', 'trusted-ca-file', 'client-cert-auth']
  .flatMap((flag) => [flag, `peer-${flag}`])
  .concat(
    ['client', 'peer'].flatMap((side) => [
      `${side}-cert-allowed-cn`,
      `${side}-cert-allowed-hostname`,
    ]),
  )

/** The flags that were given and are honoured. Each has a valid value of its type. */
export class Settings {
  readonly remarks: Remark[] = []
  readonly #values = new Map<string, Given>()

  /**
   * Follows etcd's precedence: a configuration file replaces all flags and variables, and a variable must not
   * repeat a flag.
   * @throws UsageError
   */
  constructor(flags: readonly Given[], environment: NodeJS.ProcessEnv) {
    const path =
      flags.findLast(({ flag }) => flag === 'config-file')?.text || environment.ETCD_CONFIG_FILE
    const warn = (message: string) => this.warn(message)
    const given = path ? readConfigFile(path) : [...flags, ...variablesIn(environment, flags, warn)]
    if (path) {
      refuseIgnoredSecurity([...flags, ...variablesIn(environment, [], () => {})], given, path)
      const message = `the settings are those of ${path}; other flags and ETCD_ variables are ignored`
      this.remarks.push({ level: flags.length > 1 ? 'warn' : 'info', message })
    }
    for (const each of withoutRepeats(given)) this.#add(each)
  }

  /** An empty value counts as none, as it does in etcd. */
  text(flag: HonouredFlag): string | undefined {
    return this.#values.get(flag)?.text || undefined
  }

  /** A whole number, or a duration in milliseconds. */
  number(flag: HonouredFlag): number | undefined {
    const text = this.text(flag)
    return text === undefined ? undefined : Number(text)
  }

  list(flag: HonouredFlag): string[] | undefined {
    const items = this.text(flag)?.split(',')
    return items && [...new Set(items.map((item) => item.trim()))]
  }

  /** @throws UsageError */
  choice<const Choice extends string>(
    flag: HonouredFlag,
    choices: readonly Choice[],
  ): Choice | undefined {
    const text = this.text(flag)
    const choice = choices.find((choice) => choice === text)
    if (text !== choice) throw this.error(flag, `is '${text}': write one of ${choices.join(', ')}`)
    return choice
  }

  sourceOf(flag: HonouredFlag): string {
    return this.#values.get(flag)?.source ?? `--${flag}`
  }

  error(flag: HonouredFlag, problem: string): UsageError {
    return new UsageError(`${this.sourceOf(flag)} ${problem}`)
  }

  warn(message: string): void {
    this.remarks.push({ level: 'warn', message })
  }

  #add({ flag, text, source }: Given): void {
    const support = etcdFlags.get(flag)
    if (support === undefined) throw new RangeError(`${flag} is not a flag of etcd`)
    const value = normalised(support.type, text)
    if (value === undefined)
      throw new UsageError(`${source} is '${text}': write ${valueForms[support.type]}`)
    // The kind of token makes no difference to its users, but its lifetime does.
    if (flag === 'auth-token' && /,ttl=/.test(value))
      throw new UsageError(
        `${source} has a ttl, which is not supported: a token lasts 24 hours, so remove it`,
      )
    if (support.kind === 'honoured') this.#values.set(flag, { flag, text: value, source })
    else if (support.kind === 'ignored')
      this.remarks.push({ level: 'info', message: `${source} has no effect: ${support.reason}` })
    else if (!support.accepted.includes(value))
      throw new UsageError(`${source} is '${text}', which is not supported: ${support.remedy}`)
  }
}

/** @throws UsageError if a flag or a variable asks for protection that the configuration file leaves out */
function refuseIgnoredSecurity(
  ignored: readonly Given[],
  inFile: readonly Given[],
  path: string,
): void {
  const isSet = ({ flag, text }: Given) =>
    securityFlags.includes(flag) &&
    !['', 'false'].includes(normalised(etcdFlags.get(flag)?.type ?? 'text', text) ?? '')
  const missing = ignored
    .filter(isSet)
    .find(({ flag }) => !inFile.some((other) => other.flag === flag && isSet(other)))
  if (missing)
    throw new UsageError(
      `${missing.source} would have no effect, because only the settings of ${path} count: move it into that file, or remove it`,
    )
}

/** Of a flag that is given twice, the last value counts. But as in etcd, feature gates are merged by their names. */
function withoutRepeats(given: readonly Given[]): Iterable<Given> {
  const byFlag = new Map(given.map((each) => [each.flag, each]))
  const last = byFlag.get('feature-gates')
  if (last) {
    const items = given.flatMap(({ flag, text }) => (flag === last.flag ? text.split(',') : []))
    const gates = new Map(items.map((item) => [item.split('=')[0]?.trim(), item]))
    byFlag.set(last.flag, { ...last, text: [...gates.values()].join() })
  }
  return byFlag.values()
}

/**
 * Reads a command line as Go's package `flag` does.
 * @returns `help` if it asks for the help
 * @throws UsageError
 */
export function parseCommandLine(words: readonly string[]): Given[] | 'help' {
  const flags: Given[] = []
  const rest = [...words]
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '--' && rest.length === 0) break
    const [, name, inline] = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(word) ?? []
    if (name === undefined) throw new UsageError(strayWordProblem(word))
    if (name === 'h' || name === 'help') return 'help'
    const flag = currentName(name)
    const type = etcdFlags.get(flag)?.type
    if (type === undefined)
      throw new UsageError(`--${name} is not a flag of etcd 3.6; see quorate etcd --help`)
    const text = inline ?? (type === 'boolean' ? 'true' : rest.shift())
    if (text === undefined) throw new UsageError(`--${name} needs a value`)
    flags.push({ flag, text, source: `--${name}` })
  }
  return flags
}

function strayWordProblem(word: string): string {
  if (word === 'gateway' || word === 'grpc-proxy')
    return `'etcd ${word}' is not supported: run etcd's own in front of the members`
  const advice = /^(true|false)$/.test(word) ? `write --FLAG=${word}` : 'see quorate etcd --help'
  return `'${word}' is not a flag: ${advice}`
}

function variablesIn(
  environment: NodeJS.ProcessEnv,
  flags: readonly Given[],
  warn: (message: string) => void,
): Given[] {
  return Object.entries(environment).flatMap(([source, text]) => {
    // Container images set ETCD_VERSION to a version number, and do not mean --version.
    if (!source.startsWith('ETCD_') || !text || source === 'ETCD_VERSION') return []
    const flag = currentName(source.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'))
    if (!etcdFlags.has(flag)) {
      warn(`${source} is not a variable of etcd 3.6, and is ignored`)
      return []
    }
    const twin = flags.find((given) => given.flag === flag)
    if (twin) throw new UsageError(`both ${twin.source} and ${source} are set: remove one of them`)
    return [{ flag, text, source }]
  })
}
