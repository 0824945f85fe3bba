/** Checks recorded histories. Reading the files is not timed. Usage: check-histories decide|explain FILE... */
import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { guessedObject } from '@quorate/histories/readers/object-functions'
import { guessedFormat } from '@quorate/histories/readers/read-history'
import { decideLinearizability } from '@quorate/properties/linearizability'
import { checkLinearizability, objectHistory, readHistory } from 'quorate/checkers'
import { printMeasurement } from '../measurement.ts'

const [task, ...files] = process.argv.slice(2)
const check = task === 'explain' ? checkLinearizability : decideLinearizability
const histories = files.map((file) => {
  const text = readFileSync(file, 'utf8')
  const recorded = readHistory(text, guessedFormat(text))
  return objectHistory(guessedObject(recorded), recorded)
})
// Other threads are still compiling the readers, which would count as the time of the check.
await setTimeout(300)

printMeasurement(() => {
  const verdicts = histories.map(({ history, model }) => check(history, model).verdict)
  return verdicts.join(' ')
})
