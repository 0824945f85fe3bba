/** Runs stages in the current folder: first their checks, and then their tests, one tier after the other. */
import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { type Results, resultsOf, sum } from './results.ts'
import { lintStage, packageStage, stageNames, stageOf } from './stages.ts'
import { type Tier, testFilesOf } from './test-files.ts'

/** What runs before the tests. The build of `hygiene` comes before the type check, which can reuse its work. */
const checks = [
  { stage: lintStage, command: 'npm run --silent lint' },
  { stage: packageStage, command: 'npm run --silent hygiene' },
  { stage: lintStage, command: 'npm run --silent typecheck' },
  { stage: lintStage, command: '.ci/lint-other-languages' },
]

const installCommand = '.ci/install-tools'
const toolsFolder = 'node_modules/.cache/tools'

export async function runStages(
  chosen: readonly string[],
  tiers: readonly Tier[],
): Promise<Results> {
  const needsTools = chosen.some((name) => name !== lintStage)
  // The checks use the processors during the downloads.
  const [failedCheck, isInstalled] = await Promise.all([
    firstFailedCheck(chosen),
    !needsTools || succeeds(installCommand),
  ])
  const failedCommand = failedCheck ?? (isInstalled ? undefined : installCommand)
  if (failedCommand !== undefined) {
    const text = `${failedCommand}, so the tests did not run`
    return { passed: 0, skipped: 0, failures: [{ stages: chosen, text }] }
  }
  const installed = needsTools
    ? readFileSync(join(toolsFolder, 'installed.txt'), 'utf8').split('\n')
    : []
  const results: Results[] = []
  for (const tier of tiers) results.push(await runTier(tier, chosen, installed))
  return sum(results)
}

async function firstFailedCheck(chosen: readonly string[]): Promise<string | undefined> {
  for (const { stage, command } of checks) {
    if (chosen.includes(stage) && !(await succeeds(command))) return command
  }
  return undefined
}

/** All stages share one run of Vitest, so that no processor is idle while the last file of a stage ends. */
async function runTier(
  tier: Tier,
  chosen: readonly string[],
  installed: readonly string[],
): Promise<Results> {
  const isWhole = chosen.length === stageNames.length
  const files = testFilesOf(tier).filter((file) => isWhole || chosen.includes(stageOf(file) ?? ''))
  if (files.length === 0) return sum([])
  const folder = mkdtempSync(join(tmpdir(), 'quorate-ci-'))
  try {
    const reportFile = join(folder, 'report.json')
    const hasSucceeded = await succeeds(tier === 'test' ? 'npm test' : `npm run ${tier}`, [
      '--silent',
      '--',
      `--outputFile=${reportFile}`,
      ...(isWhole ? [] : files),
    ])
    const report = existsSync(reportFile) ? JSON.parse(readFileSync(reportFile, 'utf8')) : undefined
    return resultsOf({ files, hasSucceeded, report }, process.cwd(), installed)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Runs a command with the outside tools on its PATH, and prints how long it took. */
async function succeeds(command: string, moreWords: readonly string[] = []): Promise<boolean> {
  const [program = '', ...words] = command.split(' ')
  const PATH = `${resolve(toolsFolder)}${delimiter}${process.env.PATH}`
  const startMs = performance.now()
  const child = spawn(program, [...words, ...moreWords], {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...process.env, CI: 'true', PATH },
  })
  const hasSucceeded = await new Promise<boolean>((done) => {
    child.on('exit', (code) => done(code === 0))
    child.on('error', (error) => {
      console.error(`${program} could not be started: ${error.message}`)
      done(false)
    })
  })
  const seconds = Math.round((performance.now() - startMs) / 1000)
  console.log(`${command} ${hasSucceeded ? 'took' : 'failed after'} ${seconds} s`)
  return hasSucceeded
}
