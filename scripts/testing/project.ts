import { execFile } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { beforeAll, expect } from 'vitest'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'

export const root = resolve(import.meta.dirname, '../..')

/** The versions that a user has: the executable of Node.js, and the folder with `npm` and `npx`. */
export interface Toolchain {
  readonly node: string
  /** By default, the one on the `PATH`. */
  readonly npmFolder?: string
}

/** A user's project. It is deleted after the test. */
export interface Project {
  readonly folder: string
  /** The executable of Node.js. */
  readonly node: string
  readonly env: NodeJS.ProcessEnv
  /** Runs a command from the `PATH` or the project's packages, whatever its exit code. */
  run(
    command: string,
    words: readonly string[],
    subfolder?: string,
  ): Promise<{ exitCode: number | null; stdout: string; stderr: string }>
}

/**
 * Creates a project with `npm init -y`, and installs the package in it.
 * @param wanted the arguments of `npm install`
 */
export async function projectWith(
  wanted: readonly string[],
  toolchain: Toolchain,
): Promise<Project> {
  const project = projectIn(temporaryFolder(), toolchain)
  await install(project, wanted)
  return project
}

/**
 * Creates such a project once for the tests of a suite, since npm takes long to unpack the package. The returned
 * function gives a test its own copy, which may use another toolchain.
 */
export function installBeforeAll(
  packed: () => string,
  toolchain: Toolchain,
): (toolchainOfCopy?: Toolchain) => Project {
  let original = ''
  beforeAll(async () => {
    original = mkdtempSync(join(tmpdir(), 'quorate-installed-'))
    await install(projectIn(original, toolchain), [packed()])
    return () => rmSync(original, { recursive: true, force: true })
  })
  return (toolchainOfCopy = toolchain) => {
    const folder = temporaryFolder()
    cpSync(original, folder, { recursive: true, verbatimSymlinks: true })
    return projectIn(folder, toolchainOfCopy)
  }
}

function projectIn(folder: string, { node, npmFolder }: Toolchain): Project {
  const path = [dirname(node), npmFolder, join(folder, 'node_modules/.bin'), process.env.PATH]
  // `npm test` passes on the checkout's settings, which silence npm's warnings.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^npm_config_(loglevel|local_prefix|allow_scripts)$/.test(name),
  )
  const env = { ...Object.fromEntries(inherited), PATH: path.filter(Boolean).join(delimiter) }
  const run: Project['run'] = (command, words, subfolder = '.') =>
    new Promise((done) => {
      const options = { cwd: join(folder, subfolder), env }
      const child = execFile(command, words, options, (_, stdout, stderr) =>
        done({ exitCode: child.exitCode, stdout, stderr }),
      )
    })
  return { folder, node, env, run }
}

async function install(project: Project, wanted: readonly string[]): Promise<void> {
  await project.run('npm', ['init', '-y'])
  // The registry is asked only for what the cache lacks: after npm ci, nothing.
  const installed = await project.run('npm', [
    'install',
    '--prefer-offline',
    '--no-audit',
    ...wanted,
  ])
  expect(installed).toMatchObject({ exitCode: 0, stderr: expect.not.stringMatching(/script/i) })
}
