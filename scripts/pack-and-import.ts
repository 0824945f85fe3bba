/**
 * Packs the built packages of the library as for publishing, installs them into an empty project, and
 * checks that every import works there, in Node.js and in TypeScript. `install.slow.test.ts` does the same
 * for the command.
 */
import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'

const packages = ['core', 'cluster', 'lab'].map((folder) => resolve('packages', folder))
const bin = resolve('node_modules/.bin')

/** Runs a command and returns its output. @throws if the command fails */
function run(command: string, args: string[], cwd: string): string {
  const { status, stdout, error } = spawnSync(command, args, {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  if (status === 0) return stdout
  process.stderr.write(stdout ?? '')
  throw error ?? new Error(`${basename(command)} ${args.join(' ')} failed with ${status} in ${cwd}`)
}

/** Every path that can be imported from a package. */
function importPaths(folder: string): string[] {
  const { name, exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  return Object.keys(exports)
    .filter((path) => path !== './*' && !path.endsWith('/testing'))
    .map((path) => join(name, path))
}

const project = mkdtempSync(join(tmpdir(), 'quorate-installed-'))
try {
  const tarballs = packages.map((folder) => {
    const packed = run('npm', ['pack', '--silent', '--pack-destination', project], folder)
    const tarball = join(project, packed.trim())
    // Given a folder, publint would pack it again, which takes most of the time.
    run(join(bin, 'publint'), ['run', tarball, '--strict'], folder)
    return tarball
  })
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }')
  // npm takes packages from its cache if it can. In a checkout, after `npm ci`, it has all of them.
  run('npm', ['install', '--silent', '--prefer-offline', '--ignore-scripts', ...tarballs], project)

  const imports = packages.flatMap(importPaths)
  writeFileSync(join(project, 'use.ts'), imports.map((path) => `import '${path}'\n`).join(''))
  run(process.execPath, ['use.ts'], project)
  const tsc = (types: string[], file: string) => {
    const strict = ['--strict', '--noEmit', '--module', 'nodenext', '--target', 'es2024']
    run(join(bin, 'tsc'), [...strict, ...types, file], project)
  }
  // The types of the core must work without any others. Those of the other packages need the types of
  // Node.js.
  const ofCore = imports.filter((path) => path.startsWith('@quorate/core'))
  writeFileSync(join(project, 'core.ts'), ofCore.map((path) => `import '${path}'\n`).join(''))
  tsc(['--types', ''], 'core.ts')
  tsc(['--types', 'node', '--typeRoots', join(bin, '../@types')], 'use.ts')

  const unwanted = globSync('node_modules/@quorate/*/**/*.{test.*,tsbuildinfo}', {
    cwd: project,
  })
  if (unwanted.length > 0) throw new Error(`packed by mistake: ${unwanted.join(', ')}`)

  process.stdout.write(`${imports.length} imports work as installed\n`)
} finally {
  rmSync(project, { recursive: true, force: true })
}
