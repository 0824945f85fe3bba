import { readFileSync, writeFileSync } from 'node:fs'

/**
 * Makes the difficulty of the chain from `quorate new --chain` fall in every period. `quorate incentives` then ends
 * after its first step, in a tenth of the time of its whole search.
 * @returns what the report says of that chain
 */
export function breakPace(file: string): string {
  const text = readFileSync(file, 'utf8')
  writeFileSync(file, text.replace('100 * parameters.intervalMs', 'parameters.intervalMs'))
  return 'the rule difficulty makes the chain over ten times too fast'
}
