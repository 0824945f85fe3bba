import { callLimitSeconds } from '@quorate/user-code/watchdog/call-limit'
import { type Command, Option } from 'commander'

export function addCallLimit(command: Command): void {
  const help =
    'processor time after which a call counts as an endless loop (default: 3s to 30s, by its kind)'
  command.addOption(
    new Option('--call-limit <time>', help)
      .argParser((time) => callLimitSeconds(time, '--call-limit'))
      .helpGroup('Your own code:'),
  )
}

/** Returns the flag's seconds, and hides the flag from the command's action, whose job has no such option. */
export function takeCallLimit(command: Command): number | undefined {
  const flags = command.opts<{ callLimit?: number }>()
  const seconds = flags.callLimit
  delete flags.callLimit
  return seconds
}
