/** The syntax that Bitcoin Core's command lines and `bitcoin.conf` share. */

import { UsageError } from '@quorate/primitives/usage-error'

/** One occurrence of a flag. */
export interface Assignment {
  /** The network that it is for; empty for all. */
  readonly section: string
  readonly name: string
  /** The name as it was written, if it was negated. */
  readonly spelling?: string
  /** False if the flag is negated, as in `-nolisten`. Empty if it has no value. */
  readonly value: string | false
}

/** The flags at the start of a command line, and the words after them. */
export function parseCommandLine(words: readonly string[]): {
  flags: Assignment[]
  rest: string[]
} {
  const end = words.findIndex((word) => !/^-./.test(word))
  const count = end < 0 ? words.length : end
  const flags = words.slice(0, count).map((word) => {
    const [key = '', value = ''] = word.replace(/^--?/, '').split(/=(.*)/s)
    if (key.includes('.')) throw new UsageError(`${word.split('=')[0]} is not a flag`)
    return assignmentOf(key, value)
  })
  return { flags, rest: words.slice(count) }
}

/** @throws UsageError with the line that is malformed */
export function parseConfigFile(path: string, text: string): Assignment[] {
  const assignments: Assignment[] = []
  let prefix = ''
  for (const [index, whole] of text.split('\n').entries()) {
    const refuse = (reason: string) => new UsageError(`${path}, line ${index + 1}: ${reason}`)
    const line = whole.replace(/#.*/s, '').trim()
    if (line === '') continue
    if (/^\[.*\]$/.test(line)) {
      prefix = `${line.slice(1, -1)}.`
      continue
    }
    const [key = '', value] = line.split(/=(.*)/s).map((part) => part.trim())
    if (line.startsWith('-')) throw refuse('write the option without its leading -')
    if (value === undefined) throw refuse('expected NAME=VALUE')
    if (key.includes('rpcpassword') && whole.includes('#'))
      throw refuse('# in rpcpassword could be a comment or a part of the password')
    assignments.push(assignmentOf(prefix + key, value))
  }
  return assignments
}

/** As in Bitcoin Core, an empty value is true, and text that is not a number is false. */
export function isTrue(value: string | false): boolean {
  return value === '' || (value !== false && (Number.parseInt(value, 10) || 0) !== 0)
}

function assignmentOf(key: string, value: string): Assignment {
  const dot = key.indexOf('.')
  const [section, name] = [key.slice(0, Math.max(dot, 0)), key.slice(dot + 1)]
  if (!name.startsWith('no')) return { section, name, value }
  return {
    section,
    name: name.slice('no'.length),
    spelling: name,
    value: isTrue(value) ? false : '1',
  }
}
