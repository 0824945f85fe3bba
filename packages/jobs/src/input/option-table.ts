import type { JsonShape } from '@quorate/primitives/json-shape'
import type { OptionType } from './option-types.ts'

/** The declaration of one option. */
export interface OptionEntry<Value = unknown> {
  readonly type: OptionType<Value>
  /** The flag as the help shows it: `-w, --workload <name>`. Without one, the command takes the value as an argument. */
  readonly flag?: string
  /** For an alias, this only says how its value differs. */
  readonly help?: string
  /** The help shows it if it is a number or a text. */
  readonly default?: Value
  readonly required?: true
  /** The key of the option for which this is another name: that of Maelstrom, or of an earlier release. */
  readonly aliasOf?: string
  /** Converts the value of an alias, if it is not written like that of its option. */
  convert?(value: Value): unknown
}

/** Options by their keys. */
export interface OptionTable {
  readonly [name: string]: OptionEntry
}

/**
 * The table of a job's public options. The compiler finds an option without an entry, an entry without an option, and
 * an entry of the wrong type.
 */
export type TableOf<Options, Extra = unknown> = {
  readonly [Name in keyof Options]-?: OptionEntry<NonNullable<Options[Name]>> & Extra
}

/** The type of an entry's values. */
export type ValueOf<Entry> = Entry extends { readonly type: OptionType<infer Value> }
  ? Value
  : never

type Shapes<Table> = { readonly [Name in keyof Table]: JsonShape }

type Defaults<Table> = {
  readonly [Name in keyof Table as Table[Name] extends { default: unknown }
    ? Name
    : never]: ValueOf<Table[Name]>
}

/** The shapes with which `validOptions` checks what a program gives. */
export function tableShapes<Table extends OptionTable>(table: Table): Shapes<Table> {
  const shapes = Object.entries(table).map(([name, { type }]) => [name, type.shape])
  return Object.fromEntries(shapes)
}

export function tableDefaults<Table extends OptionTable>(table: Table): Defaults<Table> {
  const defaults = Object.entries(table).flatMap(([name, entry]) =>
    entry.default === undefined ? [] : [[name, entry.default]],
  )
  return Object.fromEntries(defaults)
}

/**
 * Replaces each alias by the option that it stands for.
 * @param nameOf how an error message names the option with this key
 * @throws RangeError if an option and its alias have different values
 */
export function withoutAliases<Options extends object>(
  table: OptionTable,
  given: Options,
  nameOf = (key: string) => key,
): Options {
  const options = new Map<string, unknown>()
  for (const [key, written] of Object.entries(given)) {
    if (written === undefined) continue
    const { aliasOf, convert } = table[key] ?? {}
    const other = aliasOf === undefined ? undefined : given[aliasOf as keyof Options]
    const value = convert ? convert(written) : written
    if (aliasOf === undefined || other === undefined) {
      options.set(aliasOf ?? key, value)
      continue
    }
    const meaningOf = table[aliasOf]?.type.meaning ?? String
    if (meaningOf(value, nameOf(key)) !== meaningOf(other, nameOf(aliasOf)))
      throw new RangeError(
        `${nameOf(key)} is another name for ${nameOf(aliasOf)}, but they have different values, ${String(written)} and ${String(other as unknown)}: give only one of them`,
      )
  }
  return Object.fromEntries(options) as Options
}

/** The long name in a flag's declaration: `--workload`. */
export function flagName(flag: string): string {
  return flag.replace(/^-\w, | [<[].*$/g, '')
}

/** The words of a command line that give these options. Those without a flag are left out. */
export function flagWords(table: OptionTable, options: object): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    const entry = table[name]
    if (entry?.flag === undefined || value === undefined) return []
    const flag = flagName(entry.flag)
    if (typeof value === 'boolean') return value === flag.startsWith('--no-') ? [] : [flag]
    const texts = entry.type.format?.(value) ?? [String(value)]
    return texts.flatMap((text) => [flag, text])
  })
}
