import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { type Project, root } from './project.ts'

/** `.ci/install-tools` installs other versions of Node.js and npm here. */
const versions = join(root, 'node_modules/.cache/versions')

export const nodeOf = (version: string) => join(versions, `node-${version}/node`)
export const npm12Folder = join(versions, 'node_modules/.bin')
export const hasOldestNode = existsSync(nodeOf('20.19'))
export const hasVersions =
  hasOldestNode && [nodeOf('22.16'), nodeOf('24'), npm12Folder].every(existsSync)

export async function expectVersion(
  project: Project,
  program: 'node' | 'npm',
  version: string,
): Promise<void> {
  const { stdout } = await project.run(program, ['--version'])
  expect(stdout).toMatch(new RegExp(`^v?${version}\\.`))
}
