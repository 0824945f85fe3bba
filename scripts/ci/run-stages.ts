/** Runs stages in the current folder: first the linters, and then their tests, one tier after the other. */
import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { failedRun, type Results, resultsOf, sum } from './results.ts'
import { lintStage, stageOf } from './stages.ts'
import { type Tier, testFilesOf } from './test-files.ts'
import { toolsFor } from './tools.ts'

const lintCommands = [
  'npm run --silent lint',
  'npm run --silent typecheck',
  '.ci/lint-other-languages',
]

const installCommand = '.ci/install-tools'
const toolsFolder = 'node_modules/.cache/tools'

export async function runStages(
  chosen: readonly string[],
  tiers: readonly Tier[],
): Promise<Results> {
  const tools = toolsFor(chosen, tiers)
  const isLong = tiers.includes('test:long')
  // The linters use the processors during the downloads.
  const [failedLinter, isInstalled] = await Promise.all([
    !isLong && chosen.includes(lintStage) ? firstFailureOf(lintCommands) : undefined,
    succeeds(installCommand, ['--only', ...tools]),
  ])
  const failedCommand = failedLinter ?? (isInstalled ? undefined : installCommand)
  if (failedCommand !== undefined)
    return failedRun(chosen, `${failedCommand}, so the tests did not run`)
  const installed = readFileSync(join(toolsFolder, 'installed.txt'), 'utf8').split('\n')
  const results: Results[] = []
  for (const tier of tiers) results.push(await runTier(tier, chosen, installed))
  return sum(results)
}

async function firstFailureOf(commands: readonly string[]): Promise<string | undefined> {
  for (const command of commands) if (!(await succeeds(command))) return command
  return undefined
}

/** All stages share one run of Vitest, so that no processor is idle while the last file of a stage ends. */
async function runTier(
  tier: Tier,
  chosen: readonly string[],
  installed: readonly string[],
): Promise<Results> {
  const all = testFilesOf(tier)
  const files = all.filter((file) => chosen.includes(stageOf(file)))
  if (files.length === 0) return sum([])
  const folder = mkdtempSync(join(tmpdir(), 'quorate-ci-'))
  try {
    const reportFile = join(folder, 'report.json')
    const hasSucceeded = await succeeds(tier === 'test' ? 'npm test' : `npm run ${tier}`, [
      '--silent',
      '--',
      `--outputFile=${reportFile}`,
      ...(files.length === all.length ? [] : files),
    ])
    const report = existsSync(reportFile) ? JSON.parse(readFileSync(reportFile, 'utf8')) : undefined
    const longFiles = testFilesOf('test:long')
    return resultsOf({ tier, files, longFiles, hasSucceeded, report }, process.cwd(), installed)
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
