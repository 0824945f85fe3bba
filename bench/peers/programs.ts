/** Builds the drivers into `bench/dist/peers`. Each is built when a row first needs it. */
import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { build } from 'rolldown'

const here = import.meta.dirname
const root = join(here, '../..')
export const target = join(here, '../dist/peers')

/** Thrown for a toolchain that this machine lacks. The rows that need it are skipped. */
export class Missing extends Error {}

export interface Program {
  /** With its version or commit. */
  readonly name: string
  /** An executable, or the folder of a bundle. */
  readonly path: string
}

/** This checkout, bundled as it is for users. */
export const checkout = once(async (): Promise<Program> => {
  const drivers = ['check-histories', 'step-raft', 'cost-at-exit']
  const path = await bundle([
    ...drivers.map((name) => join(here, `quorate/${name}.ts`)),
    join(root, 'packages/cli/src/main.ts'),
    join(root, 'packages/protocol-checker/src/depth-first-thread.ts'),
  ])
  // The command reads its version there.
  copyFileSync(join(root, 'packages/cli/package.json'), join(target, 'package.json'))
  const commit = spawnSync('git', ['describe', '--always', '--dirty'], {
    cwd: root,
    encoding: 'utf8',
  }).stdout
  return { name: `Quorate ${commit ?? ''}`.trim(), path }
})

export const stateright = once((): Program => {
  const folder = join(here, 'stateright')
  outputOf(['cargo', 'build', '--release', '--target-dir', join(target, 'stateright')], folder)
  const { packages } = JSON.parse(outputOf(['cargo', 'metadata', '--format-version=1'], folder))
  const crate = packages.find(({ name }: { readonly name: string }) => name === 'stateright')
  const origin = join(dirname(crate.manifest_path), '.cargo_vcs_info.json')
  const commit = existsSync(origin) ? JSON.parse(readFileSync(origin, 'utf8')).git.sha1 : ''
  return {
    name: `Stateright ${crate.version} ${commit.slice(0, 7)}`,
    path: join(target, 'stateright/release/stateright-driver'),
  }
})

export const porcupine = once(() =>
  goProgram('porcupine', 'porcupine', 'github.com/anishathalye/porcupine'),
)
export const etcdRaft = once(() => goProgram('etcd/raft', 'etcd-raft', 'go.etcd.io/raft/v3'))
export const hashicorpRaft = once(() =>
  goProgram('hashicorp/raft', 'hashicorp-raft', 'github.com/hashicorp/raft'),
)

function goProgram(
  name: string,
  driver: string,
  module: string,
): Program & { readonly moduleFolder: string } {
  const folder = join(here, 'go')
  const path = join(target, driver)
  outputOf(['go', 'build', '-buildvcs=false', '-o', path, `./${driver}`], folder)
  const { Version, Dir } = JSON.parse(outputOf(['go', 'list', '-m', '-json', module], folder))
  return { name: `${name} ${Version}`, path, moduleFolder: Dir }
}

/** Bundles the entries with the sources of this checkout. Returns the folder of the bundle. */
async function bundle(entries: string[]): Promise<string> {
  const dir = join(target, 'checkout')
  await build({
    input: entries,
    platform: 'node',
    tsconfig: false,
    external: ['bullmq', 'ioredis'],
    output: { dir, cleanDir: true },
    logLevel: 'silent',
  })
  return dir
}

/**
 * Runs a command, and returns what it printed.
 * @throws Missing if its program is not installed
 */
export function outputOf([program, ...words]: readonly string[], cwd = root): string {
  const run = spawnSync(program as string, words, { cwd, encoding: 'utf8', maxBuffer: 2 ** 26 })
  if ((run.error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT') {
    throw new Missing(`${program} is not installed`)
  }
  if (run.status !== 0) throw new Error(`${program} failed: ${run.error?.message ?? run.stderr}`)
  return run.stdout
}

export function once<T>(make: () => T): () => T {
  let made: T | undefined
  return () => (made ??= make())
}
