// A node inside a user's program owns neither the process nor the folders around its directory.
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../testing/temporary-directory.ts'

const urlOf = (path: string) => new URL(path, import.meta.url).href

/** Runs a program in which `start()` starts a replica's node in the folder `data` of the working directory. */
async function run(cwd: string, body: string, env: NodeJS.ProcessEnv = {}) {
  const [port] = await freePorts(1)
  const program = `
    const { ClusterNode } = await import('${urlOf('./cluster-node.ts')}')
    const { nodeOptionsOf } = await import('${urlOf('../replica/member-options.ts')}')
    const options = { members: ['127.0.0.1:${port}'], self: 0, directory: 'data' }
    const start = () => ClusterNode.start(nodeOptionsOf(options), { failed: console.error })
    ${body}`
  const flags = ['--input-type=module', '-e', program]
  const options = { cwd, env: { ...process.env, ...env }, encoding: 'utf8' } as const
  const { stdout, stderr } = spawnSync(process.execPath, flags, options)
  return stdout + stderr
}

test('a node restarts after kill -9 without running preloaded modules or the executable again', async () => {
  const project = temporaryDirectory()
  writeFileSync(join(project, 'agent.cjs'), "require('node:fs').appendFileSync('loads', 'x')")
  await run(project, "await start(); process.kill(process.pid, 'SIGKILL')")
  expect(readdirSync(join(project, 'data'))).toContain('lock')
  const restart = `process.execPath = 'not-node'
    await (await start()).stop()
    console.log('restarted')`
  expect(await run(project, restart, { NODE_OPTIONS: '--require ./agent.cjs' })).toBe('restarted\n')
  expect(readFileSync(join(project, 'loads'), 'utf8')).toBe('x')
})

test('a node keeps its directory when the program changes its working directory', async () => {
  const project = temporaryDirectory()
  mkdirSync(join(project, 'other/data'), { recursive: true })
  const body = `const node = await start()
    process.chdir('other')
    await node.scrub()
    await node.stop()`
  expect(await run(project, body)).toBe('')
  expect(readdirSync(join(project, 'other/data'))).toEqual([])
  expect(readdirSync(join(project, 'data'))).not.toContain('lock')
})

test.skipIf(process.platform === 'win32')(
  "a node starts although it may not read its directory's parent (needs POSIX permissions)",
  async () => {
    const top = temporaryDirectory()
    const parent = join(top, 'parent')
    mkdirSync(join(parent, 'data'), { recursive: true })
    chmodSync(top, 0o711)
    chmodSync(join(parent, 'data'), 0o777)
    chmodSync(parent, 0o111)
    // Root may read everything.
    const body = `if (process.getuid() === 0) process.setuid(65534)
      await (await start()).stop()`
    const output = await run(parent, body)
    chmodSync(parent, 0o700)
    expect(output).toBe('')
  },
)
