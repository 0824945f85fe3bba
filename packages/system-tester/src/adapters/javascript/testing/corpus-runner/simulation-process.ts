// Runs the cases under Quorate. It is a process of its own, so that it can run on another version of Node.js than the test.

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { drawPlan, runInVirtualTime, type SystemTestPlan, type TestRun } from '../../../../index.ts'
import { emptyDirectory } from '../../../../job/node-directory.ts'
import { settingsOf } from '../../../../job/test-settings.ts'
import { loadSystem } from '../../../../system-files/system-file.ts'
import { type PreparedProgram, systemProgramOf } from '../../../lockstep-program.ts'
import type { Answer, Question, Results } from './corpus-runs.ts'

const [runnerFolder = '', directory = ''] = process.argv.slice(2)
const programs = new Map<string, PreparedProgram>()
/** It never strikes, but Quorate follows the file operations only if the plan has such a fault. */
const diskFault = 'power-loss:n0@event-never'
const systemNames: { readonly [kind: string]: string } = {
  withPeer: 'with-peer',
  exiting: 'exiting',
}

process.on('message', (question: Question) => {
  void answerOf(question).then((answer) => process.send?.(answer))
})
process.on('disconnect', () => {
  for (const program of programs.values()) program.close()
})

async function answerOf(question: Question): Promise<Answer> {
  const system = join(runnerFolder, `${systemNames[question.kind] ?? 'one-host'}.system.mjs`)
  try {
    const { program, beginCoverage } = await programOf(system)
    const plan = await systemTestPlanOf(system, question)
    emptyDirectory(directory)
    // A search records coverage, which must not change what a program does.
    const endCoverage = beginCoverage?.(plan.seed)
    const run = await runInVirtualTime(plan, program)
    await endCoverage?.()
    return { results: question.kind === 'exiting' ? resultsWithEndings(run) : resultsOf(run) }
  } catch (error) {
    return { error: String(error) }
  }
}

async function programOf(system: string): Promise<PreparedProgram> {
  const program =
    programs.get(system) ??
    (await systemProgramOf(await loadSystem(system), directory, new AbortController().signal))
  if ('unsupported' in program) throw new Error(program.unsupported)
  programs.set(system, program)
  return program
}

async function systemTestPlanOf(
  system: string,
  { subject, kind, seed }: Question,
): Promise<SystemTestPlan> {
  const { faults = [] } = (await import(pathToFileURL(system).href)) as { faults?: string[] }
  const fault = seed % 2 === 1 ? [...faults, diskFault] : faults
  const plan = drawPlan(settingsOf({ system, fault, rate: 0, timeLimit: 1 }), seed)
  return { ...plan, requests: [{ atMicros: 1_000, client: 0, f: 'run', value: { subject, kind } }] }
}

function resultsOf({ clients, failure }: TestRun): Results {
  const reply = clients.history.find(({ type }) => type === 'ok')
  if (!reply) throw new Error(failure?.text ?? JSON.stringify(clients.history.at(-1)))
  return reply.value as Results
}

/** Each case ends one process, and only the harness knows how that process ended. */
function resultsWithEndings(run: TestRun): Results {
  const { exits } = run.supervisor
  return Object.fromEntries(
    Object.entries(resultsOf(run)).map(([name, result], at) => [
      name,
      { ...(result as object), ended: exits[at]?.what.replace(/, .*/, '') },
    ]),
  )
}
