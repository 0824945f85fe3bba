import { type Command, Help, type Option } from 'commander'

/** The names of flags, such as `--nodes`, under their headings. */
export interface FlagGroups {
  readonly [heading: string]: readonly string[]
}

interface HelpLayout {
  /** Text before the examples, which defines the terms that the flags use. */
  readonly introduction?: string
  /** Command lines, one on each line. */
  readonly examples: string
  /** The few flags that most people need. */
  readonly main: readonly string[]
  /** The other flags. A flag that is also among the main ones is shown only there. */
  readonly groups: FlagGroups
}

/**
 * Lays out the help of a command with many flags: the examples, the arguments, the main flags, and then the groups.
 * Call it after all flags have been added.
 */
export function layOutHelp(command: Command, layout: HelpLayout): Command {
  const { introduction, examples, main, groups } = layout
  const opening = `${introduction ? `${introduction}\n\n` : ''}Examples:\n${examples.replace(/^/gm, '  ')}\n\n`
  const sections = Object.entries({ 'Main options:': [...main, '--help'], ...groups })
  const order = sections.flatMap(([, flags]) => flags)
  const flagOf = (item: Command | Option) => `--${item.name()}`
  const rank = (item: Command | Option) =>
    order.includes(flagOf(item)) ? order.indexOf(flagOf(item)) : order.length
  const headingOf = (item: Command | Option) =>
    sections.find(([, flags]) => flags.includes(flagOf(item)))?.[0]
  const standard = new Help()
  return command.configureHelp({
    // Commander would order the groups by when their flags were added.
    groupItems: (_all, visible, groupOf) => {
      const sorted = visible.toSorted((left, right) => rank(left) - rank(right))
      return standard.groupItems(sorted, sorted, (item) => headingOf(item) ?? groupOf(item))
    },
    formatHelp: (shown, helper) =>
      standard.formatHelp.call(helper, shown, helper).replace(/^(?=Arguments:$)/m, () => opening),
  })
}
