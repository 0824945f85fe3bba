import { type ChildProcess, execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { runInReusedProcess } from './reused-process.ts'

/** The bundled entry point, as installed. It starts twice as fast as the sources: see `tests/setup/bundle.ts`. */
export const launcher = fileURLToPath(new URL('../../bundle-under-test/main.js', import.meta.url))

/** The command of a clone, which runs the sources. */
export const sourceLauncher = fileURLToPath(new URL('../../bin/quorate.js', import.meta.url))

/** A file of the bundle, such as `cluster.js`. */
export const bundled = (name: string) => new URL(`../../bundle-under-test/${name}`, import.meta.url)

/** Flags for a test that checks a shrunk run. On a busy machine, the default time limit would cut the shrinking short. */
export const shrinkToEnd = ['--shrink-seconds', '3600'] as const

export interface Result {
  readonly exitCode: number | null
  readonly stdout: string
  readonly stderr: string
}

/** A running command. */
export interface Running {
  readonly process: ChildProcess
  readonly result: Promise<Result>
}

/** The environment without the variables that the test runner adds. */
function userEnvironment(): NodeJS.ProcessEnv {
  const env = { ...process.env }
  for (const name of ['NODE_OPTIONS', 'FORCE_COLOR', 'NO_COLOR', 'npm_command']) delete env[name]
  return env
}

/** Starts the command in a process of its own, for a test of its signals, streams or environment. */
export function start(
  args: readonly string[],
  environment: NodeJS.ProcessEnv = {},
  folder = process.cwd(),
  program = launcher,
): Running {
  const env = { ...userEnvironment(), ...environment }
  let child: ChildProcess | undefined
  const result = new Promise<Result>((resolve) => {
    const options = { env, maxBuffer: 1 << 28, cwd: folder }
    child = execFile(process.execPath, [program, ...args], options, (_, stdout, stderr) => {
      resolve({ exitCode: child?.exitCode ?? null, stdout, stderr })
    })
  })
  return { process: child as ChildProcess, result }
}

export function quorate(...args: readonly string[]): Promise<Result> {
  return quorateIn(process.cwd(), ...args)
}

/** Other programs know a server by its process, and wait for that process to exit. */
const servers = ['up', 'node', 'etcd', 'bitcoind']

/** Runs the command in the given folder. Unless it is a server, it shares its process with earlier commands. */
export function quorateIn(folder: string, ...args: readonly string[]): Promise<Result> {
  if (servers.includes(args[0] ?? '')) return start(args, {}, folder).result
  return runInReusedProcess({ args, env: userEnvironment(), folder })
}

/** Runs the command from the sources, in a process of its own. */
export function quorateOfClone(folder: string, ...args: readonly string[]): Promise<Result> {
  return start(args, {}, folder, sourceLauncher).result
}

/** Runs the command with `--json` and parses its output. */
// biome-ignore lint/suspicious/noExplicitAny: tests look at whatever they expect to find.
export async function quorateJson(...args: readonly string[]): Promise<any> {
  const { stdout, stderr } = await quorate(...args, '--json')
  if (withoutProgress(stderr) !== '') throw new Error(stderr)
  return JSON.parse(stdout)
}

/** A search logs its progress once it has taken two seconds, which depends on the machine. A test also announces its violation. */
export function withoutProgress(stderr: string): string {
  return stderr.replace(
    /^(after [\d,]+ s: |Seed \d+ violates [\s\S]*?^ {2}To repeat it: ).*\n/gm,
    '',
  )
}

/** A report on one line, so that a test does not depend on where its prose is wrapped. */
export const prose = (report: string) => report.replace(/\s+/g, ' ')
