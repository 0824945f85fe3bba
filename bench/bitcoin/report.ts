import { formatNumber } from '@quorate/primitives/quantity'
import { print } from '../service/table.ts'
import { isTiny } from '../size.ts'

interface Target {
  readonly min?: number
  readonly max: number
}

/** Prints a figure with its target. A miss makes the exit code 1. */
export function report(what: string, value: number, target?: Target): void {
  const figure = what.padEnd(56) + formatNumber(value).padStart(7)
  if (target === undefined || isTiny) print(figure)
  else {
    const { min, max } = target
    const isMet = value >= (min ?? 0) && value <= max
    if (!isMet) process.exitCode = 1
    const range = min === undefined ? `at most ${max}` : `${min} to ${max}`
    print(`${figure}   target: ${range}${isMet ? '' : '   MISSED'}`)
  }
}
