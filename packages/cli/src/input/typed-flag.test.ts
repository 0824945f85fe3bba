import { Command } from 'commander'
import { expect, test } from 'vitest'
import { withTypedFlag } from './typed-flag.ts'

const command = new Command()
  .option('--clients-in <regions>')
  .option('--await <what>')
  .option('--disk <time>')
  .option('--draws <values>')
  .option('--command <command>')
  .parse(['--command', '{}', '--draws', '0,2', '--clients-in', 'Tokio', '--await', 'soon'], {
    from: 'user',
  })

test.each([
  ["clientsIn: unknown region 'Tokio'", "--clients-in: unknown region 'Tokio'"],
  ["awaits is 'soon'", "--await is 'soon'"],
  ['draws[1] must be at most 1, not 2', '--draws must be at most 1, not 2'],
  ['commands[0].command.value is missing', '--command: value is missing'],
  ['at nodes=3: clientsIn: no', 'at nodes=3: --clients-in: no'],
])('an error names the flag that was typed: %s', (message, shown) => {
  expect(withTypedFlag(message, command)).toBe(shown)
})

test.each(["disk: 'slow' is not a time", 'ours.yaml: clientsIn: no'])(
  'an error keeps a key whose value came from a file: %s',
  (message) => {
    expect(withTypedFlag(message, command)).toBe(message)
  },
)
