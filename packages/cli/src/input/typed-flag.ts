// oxlint-disable error-text/no-matching -- this file only changes how a message names an option
import type { Command } from 'commander'
import { AliasOption } from './alias-option.ts'

/** The options whose key is not their flag's name in camel case. */
const attributesOfKeys: ReadonlyMap<string, string> = new Map([
  ['awaits', 'await'],
  ['interventions', 'intervene'],
  ['parameters', 'param'],
  ['properties', 'property'],
  ['randomFaults', 'faults'],
  ['twins', 'twin'],
])

/** The key at the start of a message, perhaps with an index. A sweep first says which of its points is meant. */
const leadingKey = /(?<=^(?:at [^:]*: )?)(\w+)(?:\[\d+\])?(?=: | is | has '|(?<=\]) must )/

/** The path of a command that `--command` has added to a world. A field's name may follow the dot. */
const commandPath = /^commands\[\d+\]\.command(\.)?/

/**
 * The library's errors begin with the key of an option, such as `clientsIn: `. This replaces the key by its
 * flag if the user typed that flag. Otherwise the value came from a file, which has the key.
 * If the user typed an alias, it also replaces the primary flag.
 */
export function withTypedFlag(message: string, command: Command): string {
  const typed = command.options.filter(
    (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
  )
  return withFlagOfKey(message, command).replace(/(?<!['\w-])--[a-z-]+/g, (flag) => {
    if (typed.some(({ long }) => long === flag)) return flag
    return typed.find((one) => one instanceof AliasOption && one.primary === flag)?.long ?? flag
  })
}

function withFlagOfKey(message: string, command: Command): string {
  if (command.getOptionValueSource('command') === 'cli' && commandPath.test(message))
    return message.replace(commandPath, (_, dot) => (dot ? '--command: ' : '--command'))
  return message.replace(leadingKey, (found, key: string) => {
    const attribute = attributesOfKeys.get(key) ?? key
    if (command.getOptionValueSource(attribute) !== 'cli') return found
    return command.options.find((option) => option.attributeName() === attribute)?.long ?? found
  })
}
