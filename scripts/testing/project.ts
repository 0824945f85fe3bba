import { execFile } from 'node:child_process'
import { delimiter, dirname, join, resolve } from 'node:path'
import { expect } from 'vitest'
import { temporaryFolder } from '../../packages/engines/src/testing/temporary-folder.ts'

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
  { node, npmFolder }: Toolchain,
): Promise<Project> {
  const folder = temporaryFolder()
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
  await run('npm', ['init', '-y'])
  // The registry is asked only for what the cache lacks: after npm ci, nothing.
  const installed = await run('npm', ['install', '--prefer-offline', '--no-audit', ...wanted])
  expect(installed).toMatchObject({ exitCode: 0, stderr: expect.not.stringMatching(/script/i) })
  return { folder, env, run }
}
