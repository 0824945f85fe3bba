/** The two ways to measure one side of a comparison. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Measurement } from './measurement.ts'
import { outputOf } from './programs.ts'

export interface Side {
  readonly name: string
  /** Does the work once. */
  readonly measure: () => Measurement
}

/**
 * A program that measures itself, and prints the measurement on its last line.
 * @param answerIn for a driver whose last line has no answer: extracts it from the earlier lines
 */
export function driver(
  name: string,
  command: readonly string[],
  answerIn?: (output: string) => string,
): Side {
  const measure = () => {
    // On Linux a process inherits the peak memory of its parent, so a small shell starts it.
    const lines = outputOf(['sh', '-c', '"$@"; exit $?', 'sh', ...command])
      .trimEnd()
      .split('\n')
    const measurement: Measurement = JSON.parse(lines.pop() as string)
    return answerIn ? { ...measurement, answer: answerIn(lines.join('\n')) } : measurement
  }
  return { name, measure }
}

/**
 * A command as a user types it, which GNU time measures from outside. The time includes all processes that the command
 * starts, and the memory is that of the largest one.
 * @param answerIn returns undefined if the output has no answer. The exit code is ignored, since a violation sets it.
 * @throws Missing if GNU time is not installed
 */
export function wholeCommand(
  name: string,
  command: readonly string[],
  folder: string,
  answerIn: (output: string) => string | undefined,
): Side {
  outputOf(['time', '--version'])
  const costFile = join(folder, 'cost.txt')
  const flags = ['--quiet', '--output', costFile, '--format', '%U %S %e %M']
  const measure = () => {
    const run = spawnSync('time', [...flags, ...command], { cwd: folder, encoding: 'utf8' })
    const answer = answerIn(run.stdout)
    if (answer === undefined)
      throw new Error(`${name} gave no answer: ${(run.stderr + run.stdout).trim().slice(-500)}`)
    const cost = readFileSync(costFile, 'utf8').split(' ').map(Number)
    const [user, system, wallSeconds, kibibytes] = cost as [number, number, number, number]
    return { answer, processorSeconds: user + system, wallSeconds, peakBytes: kibibytes * 1024 }
  }
  return { name, measure }
}
