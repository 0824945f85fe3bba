import type { JsonShape } from '@quorate/core/base/json-shape'
import type { OptionType } from './option-types.ts'

/** The declaration of one option. */
export interface OptionEntry<Value = unknown> {
  readonly type: OptionType<Value>
  /** The flag as the help shows it: `-w, --workload <name>`. Without one, the command takes the value as an argument. */
  readonly flag?: string
  readonly help?: string
  /** The help shows it if it is a number or a text. */
  readonly default?: Value
  readonly required?: true
  /** Starts a section of the help, which also has the entries that follow. */
  readonly heading?: string
}

/** Options by their keys, in the order of the help. */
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
