import {
  flagName,
  type OptionEntry,
  type OptionTable,
  type ValueOf,
} from '@quorate/engines/input/option-table'
import { withUsageErrors } from '@quorate/engines/usage-error'
import { type Command, Option } from 'commander'

/** The options that the flags of a table can give. */
export type GivenOptions<Table> = { readonly [Name in keyof Table]?: ValueOf<Table[Name]> } & {
  readonly [Name in keyof Table as Table[Name] extends { required: true } ? Name : never]: ValueOf<
    Table[Name]
  >
}

/** Adds the flags of a table to a command. */
export function addFlags(command: Command, table: OptionTable): Command {
  for (const entry of Object.values(table)) {
    if (entry.heading !== undefined) command.optionsGroup(entry.heading)
    if (entry.flag !== undefined) command.addOption(commanderOption(entry.flag, entry))
  }
  return command
}

function commanderOption(flag: string, entry: OptionEntry): Option {
  const { choices, parse } = entry.type
  const option = new Option(flag, entry.help).makeOptionMandatory(entry.required ?? false)
  if (choices) option.choices(choices)
  if (parse)
    option.argParser((text, earlier) => withUsageErrors(() => parse(text, flagName(flag), earlier)))
  if (typeof entry.default === 'string' || typeof entry.default === 'number')
    option.default(entry.default)
  return option
}

/**
 * The options that the user gave as flags, by their keys in the table. Defaults are left to the job, because some
 * depend on other options.
 */
export function givenOptions<Table extends OptionTable>(
  command: Command,
  table: Table,
): GivenOptions<Table> {
  const given = Object.entries(table).flatMap(([name, { flag }]) => {
    if (flag === undefined) return []
    const attribute = new Option(flag).attributeName()
    const isGiven = command.getOptionValueSource(attribute) === 'cli'
    return isGiven ? [[name, command.getOptionValue(attribute)]] : []
  })
  return Object.fromEntries(given)
}

/** The names of the flags that gave these options. */
export function givenFlagNames(table: OptionTable, options: object): string[] {
  return Object.entries(table).flatMap(([name, { flag }]) =>
    flag !== undefined && name in options ? [flagName(flag)] : [],
  )
}
