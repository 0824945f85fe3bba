import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { onTestFinished } from 'vitest'
import type { LockstepProgram, StepOutput } from '../../index.ts'
import type { ReportedOperation } from '../../messages/files.ts'
import { lockstepProgramOf } from '../lockstep-program.ts'

/** 1 January 2030. */
const wallOriginMicros = 1_893_456_000_000_000

export const neverAborted: AbortSignal = new AbortController().signal

/** Writes a file into a new folder, and returns the command that names it. */
export function commandFor(name: string, text: string, args: readonly string[] = []) {
  const directory = temporaryFolder()
  const bin = join(directory, name)
  writeFileSync(bin, text)
  return { bin, args, directory }
}

/** Prepares a program for virtual time, until the end of the test. */
export async function programOf(
  command: Parameters<typeof lockstepProgramOf>[0],
  stepTimeoutMs = 120_000,
): Promise<LockstepProgram> {
  const prepared = await lockstepProgramOf(command, neverAborted, stepTimeoutMs)
  if ('unsupported' in prepared) throw new Error(prepared.unsupported)
  onTestFinished(() => prepared.close())
  return prepared.program
}

export interface Transcript extends Pick<StepOutput, 'failure' | 'escape' | 'fileOperations'> {
  /** Each line of output, after the time in ms at which it was written: `250 hello`. */
  readonly lines: readonly string[]
  readonly stderr: string
}

/** Runs a node for a minute of virtual time, or until it ends. `inputs` maps times in ms to lines. */
export async function transcriptOf(
  program: LockstepProgram,
  inputs: Readonly<Record<number, string>> = {},
  seed = 1,
  start?: Parameters<LockstepProgram['start']>[1],
): Promise<Transcript> {
  const node = program.start(seed, start)
  const due = Object.entries(inputs).map(([ms, line]) => ({ micros: Number(ms) * 1000, line }))
  const lines: string[] = []
  const operations: ReportedOperation[] = []
  let stderr = ''
  const transcript = () => ({ lines, stderr, ...(start && { fileOperations: operations }) })
  let next: { micros: number; line?: string } = { micros: 0 }
  while (next.micros <= 60e6) {
    const { micros, line } = next
    const wallMicros = wallOriginMicros + micros
    const {
      cause: _cause,
      incidents: _incidents,
      ...output
    } = await node.step({ monotonicMicros: micros, wallMicros, line })
    const { stdout, wakeMicros = Infinity, stderr: logged, fileOperations = [], ...ending } = output
    for (const text of stdout.split('\n').slice(0, -1)) lines.push(`${micros / 1000} ${text}`)
    stderr += logged
    for (const operation of fileOperations) operations.push(operation)
    if (Object.keys(ending).length > 0) return { ...transcript(), ...ending }
    next =
      due[0] !== undefined && due[0].micros < wakeMicros ? due.shift()! : { micros: wakeMicros }
  }
  node.kill()
  return transcript()
}
