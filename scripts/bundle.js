/**
 * Makes `packages/cli/bundle`: the command, its threads, the library and the lab, with all that they
 * import, for Node.js 20.19 and later. It also writes the licences of what it took in to THIRD-PARTY-NOTICES.
 * It is plain JavaScript, since npm may run it with any version of Node.js.
 *
 *   node scripts/bundle.js            makes it
 *   node scripts/bundle.js --prepare  makes it only in the clone that npm makes of a git URL
 *   node scripts/bundle.js --tests    makes `packages/cli/bundle-under-test`, without types
 *
 * The `prepare` script belongs to the workspace `packages/cli`. In the root manifest, which is packed, package managers
 * would warn of an install script.
 */
import { copyFileSync, cpSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { writeCommonJsEntryPoints } from './commonjs-entry-points.js'
import { writeDeclarations } from './declarations.js'
import { entryPoints } from './entry-points.js'
import { thirdPartyNotices } from './third-party-notices.js'

const root = realpathSync(dirname(dirname(fileURLToPath(import.meta.url))))
const packages = join(root, 'packages')
const cli = join(packages, 'cli')
const forTests = process.argv.includes('--tests')
const target = join(cli, forTests ? 'bundle-under-test' : 'bundle')

if (!process.argv.includes('--prepare') || isGitDependency()) await bundle()

/**
 * npm sets this variable while it prepares a git dependency, for which it does not run `prepack`. An ordinary checkout
 * runs from its sources, and needs no bundle.
 */
function isGitDependency() {
  return process.env._PACOTE_NO_PREPARE_ !== undefined
}

async function bundle() {
  // Imported only here, since npm also runs this script before anything is installed.
  const { build } = await import('rolldown').catch((error) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error
    process.stderr.write('The tools that build the package are not installed: run npm ci first.\n')
    process.exit(2)
  })
  rmSync(target, { recursive: true, force: true })
  const { output } = await build({
    input: {
      main: join(cli, 'src/main.ts'),
      ...programs(),
      ...libraryModules(),
      ...(forTests && { 'command-loop': join(cli, 'src/testing/command-loop.ts') }),
    },
    platform: 'node',
    // An optional accelerator for BullMQ's codec.
    external: ['msgpackr-extract'],
    output: {
      dir: target,
      format: 'es',
      entryFileNames: '[name].js',
      // All files lie in one folder, since modules look for the files of their threads beside themselves.
      chunkFileNames: 'part-[hash].js',
      // Node.js keeps the source in memory, and the declarations have these comments.
      comments: { jsdoc: false },
    },
    logLevel: 'warn',
  })
  const compiler = await bundleCompiler(build)
  copyDataFiles()
  const { sourcesHash } = await import(pathToFileURL(join(target, 'program.js')).href)
  writeFileSync(join(target, 'code-hash'), sourcesHash(pathToFileURL(`${packages}/`)))
  if (forTests) return
  writeDeclarations(join(target, 'types'))
  writeCommonJsEntryPoints(root, target)
  const chunks = [...output, ...compiler, ...(await buildLab())]
  const modules = chunks.flatMap((chunk) => chunk.moduleIds ?? assetSources(chunk))
  writeFileSync(join(root, 'THIRD-PARTY-NOTICES'), thirdPartyNotices(modules))
}

/** TypeScript is a file of its own, which is loaded only when there is something to compile. Returns its chunks. */
async function bundleCompiler(build) {
  const input = createRequire(join(packages, 'user-code/package.json')).resolve('typescript')
  const folder = join(target, 'typescript')
  const { output } = await build({
    input,
    platform: 'node',
    // TypeScript tries to load these to debug itself.
    external: ['source-map-support'],
    output: { file: join(folder, 'typescript.cjs'), format: 'cjs', minify: true },
    logLevel: 'warn',
  })
  // The metadata of decorators depends on ECMAScript's own types.
  for (const name of readdirSync(dirname(input)))
    if (/^lib\.(es|decorators).*\.d\.ts$/.test(name))
      copyFileSync(join(dirname(input), name), join(folder, name))
  return output
}

/** The files that modules look for beside themselves: the templates of `quorate new`, and the adapters for Python, Rust and Redis. */
function copyDataFiles() {
  copyFileSync(join(cli, 'src/commands/first-come.ts'), join(target, 'first-come.ts'))
  cpSync(join(cli, 'src/commands/node-templates'), join(target, 'node-templates'), {
    recursive: true,
  })
  cpSync(join(cli, 'src/exercises/exercise-templates'), join(target, 'exercise-templates'), {
    recursive: true,
  })
  cpSync(join(packages, 'system-tester/src/adapters/native/preload'), join(target, 'preload'), {
    recursive: true,
  })
  cpSync(join(packages, 'system-tester/src/adapters/python'), target, {
    recursive: true,
    filter: (path) => !/(\.ts|__pycache__)$/.test(path),
  })
}

/** The programs of our threads and processes, each under its own name. */
function programs() {
  const threads = readdirSync(packages)
    .filter((name) => name !== 'lab')
    .flatMap((name) =>
      readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' })
        .filter((file) => !file.includes('testing') && /-(worker|thread)\.ts$/.test(file))
        .map((file) => join(name, 'src', file)),
    )
  const others = [
    'cli/src/bitcoin-network/bitcoin-process.ts',
    'cluster/src/supervisor/node-process.ts',
    'user-code/src/program.ts',
    'user-code/src/loader/program-preload.ts',
    'system-tester/src/adapters/javascript/javascript-preload.ts',
  ]
  return Object.fromEntries(
    [...others, ...threads].map((file) => [basename(file, '.ts'), join(packages, file)]),
  )
}

/** `quorate` and its parts, such as `quorate/model-checker`. */
function libraryModules() {
  return Object.fromEntries(entryPoints.map(({ name, source }) => [name, join(packages, source)]))
}

/** Builds the site that `quorate lab` serves, and returns its chunks and assets. */
async function buildLab() {
  const { build } = await import('vite')
  const { output } = await build({
    root: join(root, 'packages/lab'),
    build: { outDir: join(target, 'lab') },
    logLevel: 'error',
  })
  return output
}

/** The files that an asset of the lab, such as a font, was copied from. */
function assetSources({ originalFileNames }) {
  return originalFileNames.map((name) => join(root, 'packages/lab', name))
}
