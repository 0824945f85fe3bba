import type { Command, CommanderError } from 'commander'

/** Flags of other programs, and ours that do the same. */
const synonyms: ReadonlyMap<string, readonly string[]> = new Map([
  ['duration', ['for', 'budget']],
  ['time', ['for', 'budget']],
  ['time-limit', ['for', 'budget']],
  ['for', ['budget']],
  ['n', ['nodes']],
  ['node-count', ['nodes']],
  ['concurrency', ['clients']],
  ['test-count', ['runs']],
  ['nemesis', ['faults']],
  ['chaos', ['faults']],
  ['fsync', ['disk']],
])

const oneSeed = 'a run has one --seed, and quorate sweep runs many'
const ownSimulations = 'a check chooses its own simulations, and quorate sweep lets you choose'
const ownRuns = 'a comparison chooses its own runs and faults, and quorate sweep lets you choose'
const realTime = 'a seed does not repeat a run in real time, so make one run longer with --for'
const ownAttacks = 'the search chooses its own miners, runs and attacks'

/** Why a command lacks a flag that similar commands have. */
const reasons: { readonly [command: string]: { readonly [flag: string]: string } } = {
  run: { '--runs': oneSeed, '--seeds': oneSeed },
  check: {
    '--clients': ownSimulations,
    '--runs': ownSimulations,
    '--seeds': ownSimulations,
    '--faults':
      'a check tries every fault that the protocol tolerates, and flags such as --crashes bound the faults of one world',
  },
  compare: { '--for': ownRuns, '--runs': ownRuns, '--seeds': ownRuns, '--faults': ownRuns },
  chaos: { '--runs': realTime, '--seeds': realTime },
  incentives: Object.fromEntries(
    ['--nodes', '--clients', '--for', '--runs', '--seeds', '--faults'].map((flag) => [
      flag,
      ownAttacks,
    ]),
  ),
}

/**
 * A hint for a command line that the parser refused, such as ` (Did you mean --nodes?)`; empty if no word
 * looks like a known mistake.
 */
export function typingHint(command: Command, words: readonly string[]): string {
  const optionNamed = (name: string) => command.options.find(({ long }) => long === `--${name}`)
  const isKnown = (word: string) =>
    command.options.some(({ long, short }) => word === long || word === short)
  const end = words.indexOf('--')
  for (const [i, word] of words.slice(0, end === -1 ? undefined : end).entries()) {
    // Word processors turn two hyphens into a dash.
    const [, dashes = '', name = '', value] = /^([-–—]*)([a-z][\w-]*)(?:=(.*))?$/is.exec(word) ?? []
    const option = optionNamed(name)
    const isSwitch = option !== undefined && !option.required && !option.optional
    if (isSwitch && dashes === '--') {
      if (value !== undefined || /^(true|false)$/.test(words[i + 1] ?? ''))
        return ` (--${name} takes no value)`
      continue
    }
    const isValue = command.options.some(({ long, required }) => required && long === words[i - 1])
    if (isKnown(word) || isValue || (dashes === '' && value === undefined)) continue
    const reason = reasons[command.name()]?.[`--${name}`]
    if (reason !== undefined) return ` (${reason})`
    const meant = option ?? synonyms.get(name)?.map(optionNamed).find(Boolean)
    if (meant && (meant !== option || dashes !== '--')) return ` (Did you mean ${meant.long}?)`
  }
  return ''
}

/** A hint for extra arguments that are probably the rest of a transaction or a name; otherwise empty. */
export function quotingHint(
  command: Command,
  words: readonly string[],
  { code }: CommanderError,
): string {
  const takesText = command.name() === 'submit' || words.includes('--name')
  return takesText && code === 'commander.excessArguments'
    ? ' (Put text with spaces in quotes.)'
    : ''
}

/** The message for a command that users expect, but that is a flag of another command. */
export function mistakenCommand([first, second]: readonly string[]): string | undefined {
  return (first === 'bitcoin' ? second : first) === 'join'
    ? "unknown command 'join': to join a network, use quorate bitcoin --join HOST:PORT"
    : undefined
}
