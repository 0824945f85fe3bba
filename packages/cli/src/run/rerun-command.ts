import { canBeReadAgain } from '@quorate/jobs/input/text-file'
import { shellWord } from '@quorate/primitives/shell-word'
import { visibleText } from '@quorate/primitives/visible-text'
import { replayCommand, type Scenario } from '@quorate/simulator/experiments'
import { givenWords, isInline, isName, type RunFlags } from './run-flags.ts'

/**
 * The command that repeats a run. If the scenario came from a file, the command names that file and the
 * flags that were given with it.
 */
export function rerunCommand(subject: string, flags: RunFlags, scenario: Scenario): string {
  if (isName(subject) || isInline(subject) || !canBeReadAgain(subject))
    return replayCommand(scenario)
  const command = ['quorate run', shellWord(subject), ...givenWords(flags)].join(' ')
  // A name with control characters in it cannot be printed as it is.
  return visibleText(command) === command ? command : replayCommand(scenario)
}
