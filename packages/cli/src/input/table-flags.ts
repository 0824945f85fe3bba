import {
  flagName,
  flagWords,
  type OptionEntry,
  type OptionTable,
  type ValueOf,
  withoutAliases,
} from '@quorate/jobs/input/option-table'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import { addAll } from '@quorate/protocol-api'
import { type Command, Option } from 'commander'
import { AliasOption } from './alias-option.ts'

/** The options that the flags of a table can give. */
export type GivenOptions<Table> = { readonly [Name in keyof Table]?: ValueOf<Table[Name]> } & {
  readonly [Name in keyof Table as Table[Name] extends { required: true } ? Name : never]: ValueOf<
    Table[Name]
  >
}

/** Adds the flags of a table to a command. */
export function addFlags(command: Command, table: OptionTable): Command {
  for (const entry of Object.values(table)) {
    if (entry.flag !== undefined) command.addOption(commanderOption(entry.flag, entry, table))
  }
  return command
}

function commanderOption(flag: string, entry: OptionEntry, table: OptionTable): Option {
  const { choices, parse } = entry.type
  const option =
    entry.aliasOf === undefined
      ? new Option(flag, entry.help).makeOptionMandatory(entry.required ?? false)
      : new AliasOption(flag, flagOf(table, entry.aliasOf), entry.help)
  if (choices) option.choices(choices)
  if (parse)
    option.argParser((text, earlier) => withUsageErrors(() => parse(text, flagName(flag), earlier)))
  // A default that depends on other options is in the help text.
  const isStated = entry.help?.includes('(default: ')
  if (!isStated && (typeof entry.default === 'string' || typeof entry.default === 'number'))
    option.default(entry.default)
  return option
}

/**
 * The options that the user gave as flags, by their keys in the table. Defaults are left to the job, because some
 * depend on other options. An alias gives the option that it stands for.
 * @param fromArguments the options that the command takes as arguments, on which the meaning of an alias may depend
 * @throws UsageError if a flag and its alias have different values
 */
export function givenOptions<Table extends OptionTable>(
  command: Command,
  table: Table,
  fromArguments: Partial<GivenOptions<Table>> = {},
): GivenOptions<Table> {
  const given = Object.entries(table).flatMap(([name, { flag }]) => {
    if (flag === undefined) return []
    const attribute = new Option(flag).attributeName()
    const isGiven = command.getOptionValueSource(attribute) === 'cli'
    return isGiven ? [[name, command.getOptionValue(attribute)]] : []
  })
  const written = { ...Object.fromEntries(given), ...fromArguments }
  return withUsageErrors(() => withoutAliases(table, written, (key) => flagOf(table, key)))
}

function flagOf(table: OptionTable, key: string): string {
  return flagName(table[key]?.flag ?? key)
}

/**
 * The words of a valid command line, in which each alias and its value are replaced by the primary flag's.
 * @param given the options that these words give
 */
export function primaryWords(
  table: OptionTable,
  words: readonly string[],
  given: object,
): string[] {
  const unwritten = new Map<string, unknown>(Object.entries(given))
  const rest = [...words]
  const primary: string[] = []
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [flag = '', attached] = word.split(/=(.*)/s)
    const entry = Object.values(table).find((one) => flagName(one.flag ?? '') === flag)
    if (entry?.aliasOf === undefined) {
      primary.push(word)
      continue
    }
    if (attached === undefined) rest.shift()
    addAll(primary, flagWords(table, { [entry.aliasOf]: unwritten.get(entry.aliasOf) }))
    // The value already has what each repetition of the flag gave.
    unwritten.delete(entry.aliasOf)
  }
  return primary
}

/** The names of the flags that gave these options. */
export function givenFlagNames(table: OptionTable, options: object): string[] {
  return Object.entries(table).flatMap(([name, { flag }]) =>
    flag !== undefined && name in options ? [flagName(flag)] : [],
  )
}
