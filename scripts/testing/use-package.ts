import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, vi } from 'vitest'
import { firstOfFreePorts } from '../../packages/cli/src/testing/consecutive-ports.ts'
import {
  chromiumFound,
  launchChromium,
} from '../../packages/operating-system/src/testing/chromium.ts'
import { sourcesHash } from '../../packages/user-code/src/program.ts'
import { type Project, root } from './project.ts'

export const run = promisify(execFile)
const scenario = ['run', 'raft', '--chaos', '--seed', '7', '--for', '3s', '--json']

const program = `import { Experiment, planOf, protocolNamed, type RunReport } from 'quorate'
import { startRegtest } from 'quorate/bitcoin'
import { Supervisor } from 'quorate/cluster'
import { explore, worldOptions } from 'quorate/model-checker'

const { scenario }: RunReport = JSON.parse(process.argv[2] ?? '')
const { traceHash } = new Experiment(planOf(scenario)).complete().report(0)
const raft = protocolNamed('raft')
const world = raft?.worlds?.[0]
if (raft && world) console.log(traceHash, explore(worldOptions(raft, world)).verdict)

const cluster = await Supervisor.start({ protocol: 'raft', nodes: 3 })
const client = cluster.connect()
await client.put('greeting', 'hello')
await cluster.kill(0)
console.log(await client.get('greeting'))
await client.close()
await cluster.stop()

const regtest = await startRegtest()
await regtest.mine(3)
console.log(regtest.height)
await regtest.stop()
`

/** Runs the main command and a program in a project that has the package, and type-checks the program. */
export async function usePackage({ folder: project, node, env }: Project): Promise<void> {
  vi.stubEnv('PATH', env.PATH)
  onTestFinished(() => {
    vi.unstubAllEnvs()
  })
  const inProject = async (command: string, ...words: string[]) =>
    (await run(command, words, { cwd: project })).stdout
  // Node.js 20 cannot run TypeScript.
  const runProgram = (file: string, ...words: string[]) => {
    const code = stripTypeScriptTypes(readFileSync(join(project, file), 'utf8'))
    writeFileSync(join(project, `${file}.js`), code)
    return inProject(node, `${file}.js`, ...words)
  }
  // The manual's programs are ES modules.
  await inProject('npm', 'pkg', 'set', 'type=module')
  writeFileSync(join(project, 'program.ts'), program)
  expect(await inProject('npx', '--call', 'node --version')).toBe(
    await inProject(node, '--version'),
  )

  const launcher = join(root, 'packages/cli/bin/quorate.js')
  const { traceHash } = JSON.parse((await run(process.execPath, [launcher, ...scenario])).stdout)
  const report = await inProject('npx', 'quorate', ...scenario)
  expect(JSON.parse(report)).toMatchObject({ traceHash })
  expect(await inProject('npx', 'quorate-etcd', '--version')).toMatch(/^etcd Version: 3\./)
  expect(await inProject('npx', 'quorate-bitcoind', '-version')).toMatch(/ version v30\./)
  // Its worker threads start too, and it knows its code hash.
  await inProject('npx', 'quorate', 'sweep', 'paxos', '--runs', '1', '--results', 'results')
  expect(readFileSync(join(project, 'results'), 'utf8')).toContain(sourcesHash())
  expect(await runProgram('program.ts', report)).toBe(`${traceHash} held\nhello\n3\n`)

  const notices = readFileSync(join(project, 'node_modules/quorate/THIRD-PARTY-NOTICES'), 'utf8')
  for (const name of ['commander', 'bullmq', 'preact', '@noble/curves'])
    expect(notices).toMatch(new RegExp(`^${name} [\\d.]+ \\(MIT\\)\\n\\n.*licen[cs]e`, 'im'))

  await testNodes(project)
  await useLab(project)
  await searchInThread(project)
  await mineInProcesses(project)

  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const options = '--strict --noEmit --module nodenext --target es2023 --lib es2023,dom'.split(' ')
  const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')]
  const page = readFileSync(join(root, 'docs/design/simulate.md'), 'utf8')
  const examples = [...page.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code = ''], i) => {
    writeFileSync(join(project, `example-${i}.ts`), code)
    return `example-${i}.ts`
  })
  await inProject(process.execPath, tsc, ...options, ...types, 'program.ts', ...examples)
  for (const example of examples) expect(await runProgram(example)).toMatch(/held|pass 1/)
}

/** Each adapter has files that the bundle must bring along. Python and Go are tried if they are installed. */
async function testNodes(project: string): Promise<void> {
  const command = join(project, 'node_modules/.bin/quorate')
  const languages = [
    ['js', 'mjs', process.execPath],
    ['python', 'py', 'python3'],
    ['go', 'go', 'go'],
  ] as const
  for (const [language, extension, tool] of languages) {
    if (spawnSync(tool, ['--version']).error !== undefined) continue
    await run(command, ['new', 'node', '--node', language], { cwd: project })
    const words = ['test', '-w', 'echo', '--node-count', '1', '--bin', `node.${extension}`]
    expect((await run(command, words, { cwd: project })).stdout).toMatch(
      /held: .* in virtual time/s,
    )
  }
}

/** The deep search of a user's file always runs in a thread, which loads the file again for its coverage. */
async function searchInThread(project: string): Promise<void> {
  const command = join(project, 'node_modules/.bin/quorate')
  await run(command, ['new', 'searched'], { cwd: project })
  const words = ['check', './searched.ts', '--search', 'deep', '--steps', '200000', '--json']
  const { status, stdout } = spawnSync(command, words, { cwd: project, encoding: 'utf8' })
  expect(status).toBe(1)
  expect(Object.keys(JSON.parse(stdout).linesNeverRun)).toEqual(['searched.ts'])
}

/** The nodes of a chain load its file, and each node hashes in a thread. */
async function mineInProcesses(project: string): Promise<void> {
  const command = join(project, 'node_modules/.bin/quorate')
  const quorate = async (words: string) =>
    (await run(command, words.split(' '), { cwd: project })).stdout
  await quorate('new chain --chain')
  await quorate(
    `up ./chain.ts --param intervalMs=300 --nodes 3 --port ${await firstOfFreePorts(3)} --detach`,
  )
  try {
    await expect
      .poll(() => quorate('status'), { timeout: 120_000, interval: 300 })
      .toMatch(/ [0-9a-f]{12} +\d+\nAll nodes agree on the head/)
  } finally {
    await quorate('down')
  }
}

/** Starts the lab with a user's protocol, checks the page, stops it, and exports the site. */
async function useLab(project: string): Promise<void> {
  const command = join(project, 'node_modules/.bin/quorate')
  await run(command, ['new', 'in-the-lab'], { cwd: project })
  const lab = spawn(command, ['lab', './in-the-lab.ts', '--no-open'], {
    cwd: project,
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  try {
    const [url] = await once(lab.stdout, 'data')
    const page = await (await fetch(String(url).trim())).text()
    const [, program = ''] = /<script [^>]*src="([^"]+)"/.exec(page) ?? []
    expect(await fetch(new URL(program, String(url)))).toMatchObject({ status: 200 })
    if (chromiumFound) {
      const { stdout } = await run(command, ['run', './in-the-lab.ts', '--json'], { cwd: project })
      expect(await traceHashAt(String(url).trim())).toBe(JSON.parse(stdout).traceHash)
    }
  } finally {
    lab.kill('SIGINT')
  }
  expect(await once(lab, 'exit')).toEqual([0, null])
  await run(command, ['lab', '--export', 'site'], { cwd: project })
  expect(readFileSync(join(project, 'site/book/index.html'), 'utf8')).toContain('Nakamoto')
}

async function traceHashAt(url: string): Promise<string> {
  const browser = await launchChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  page.setDefaultTimeout(90_000)
  await page.goto(url)
  await page.getByRole('button', { name: 'Report' }).click()
  return (await page.locator('.trace-hash').textContent()) ?? ''
}
