/** Compiles a user's Node.js program, and makes the command that runs it from a node's own working directory. */

import { existsSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { isAbsolute, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { UsageError } from '../../../usage-error.ts'
import type { BuildRequest } from '../../../user-files/build.ts'
import { completeSpecifier, isRelative } from '../../../user-files/complete-specifier.ts'
import { conditionsIn } from '../../../user-files/conditions.ts'
import { isTypeScript } from '../../../user-files/file-kinds.ts'
import { isCheckout, programPreload } from '../../../user-files/library-name.ts'
import { filesNamedBy, needsCompiler } from '../../../user-files/needs-compiler.ts'
import type { ProgramBuilds } from '../../../user-files/program-builds.ts'
import type { ProgramScope } from '../../../user-files/program-files.ts'
import type { NativeCommand, ScriptLaunch } from '../launch/launch.ts'
import {
  isPreload,
  type NodeOption,
  nodeOptionsOf,
  typeScriptLoaderOf,
} from '../launch/node-options.ts'

export interface CommandSettings {
  readonly builds: ProgramBuilds
  /** The URL of the adapter, which must run before any of the user's code. */
  readonly adapter?: string
  /** The path of a system's file, if the process imports it. */
  readonly system?: string | undefined
}

/** Our loader replaces these, and older versions of Node.js refuse them. */
const replacedOptions = /^--(tsconfig|(no-)?(experimental-)?(strip|transform)-types)$/

/** @throws UsageError if the program's TypeScript does not compile */
export function nodeCommandOf(launch: ScriptLaunch, settings: CommandSettings): NativeCommand {
  const nodeOptions = launch.env.NODE_OPTIONS ?? process.env.NODE_OPTIONS
  const inherited = splitNodeOptions(nodeOptions, launch.env.NODE_OPTIONS === undefined)
  const given = [...inherited.preloads, ...nodeOptionsOf(launch.options)]
  const own = given.filter((one) => !typeScriptLoaderOf(one) && !replacedOptions.test(one.name))
  const project = pathToFileURL(join(launch.folder, sep)).href
  const loader = loaderOptions(launch, settings, {
    request: {
      ...requestOf(given, launch.folder),
      conditions: conditionsIn(launch.options, nodeOptions),
    },
    preloads: own.filter(isPreload),
    project,
  })
  const adapter = settings.adapter === undefined ? [] : ['--import', settings.adapter]
  // Node.js runs every `--require` before the first `--import`.
  const inOrder = own.toSorted(
    (a, b) => Number(b.name === '--require') - Number(a.name === '--require'),
  )
  const options = inOrder.map((option) => wordOf(option, project))
  return {
    executable: process.execPath,
    args: [...loader, ...adapter, ...options, launch.script, ...launch.args],
    env: { ...launch.env, ...(inherited.preloads.length > 0 && { NODE_OPTIONS: inherited.rest }) },
  }
}

/**
 * Takes out of `NODE_OPTIONS` what a node could not load. An absolute path stays, since Yarn's loader has to run first.
 * @param isInherited whether this process has the variable too, and so has found its files from the working directory
 */
function splitNodeOptions(
  text: string | undefined,
  isInherited: boolean,
): { preloads: NodeOption[]; rest: string } {
  const words = (text?.match(/(?:[^\s"]|"(?:\\.|[^"\\])*")+/g) ?? []).map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replace(/\\(.)/g, '$1')),
  )
  const options = nodeOptionsOf(words)
  const isFromProject = ({ value = '' }: NodeOption) => !isAbsolute(value) && !URL.canParse(value)
  const preloads = options.filter(
    (one) => isPreload(one) && (isFromProject(one) || typeScriptLoaderOf(one)),
  )
  const quoted = (one: NodeOption) => `"${plainWordOf(one).replace(/["\\]/g, '\\$&')}"`
  const others = options.filter((one) => !preloads.includes(one))
  const rooted = ({ name, value = '' }: NodeOption) => ({
    name,
    value: isInherited && isRelative(value) ? resolve(value) : value,
  })
  return { preloads: preloads.map(rooted), rest: others.map(quoted).join(' ') }
}

function requestOf(options: readonly NodeOption[], folder: string): ProgramScope['request'] {
  const loaders = options.flatMap((one) => typeScriptLoaderOf(one) ?? [])
  const named = options.findLast(({ name }) => name === '--tsconfig')?.value
  const tsconfig = named === undefined ? undefined : existingFile('--tsconfig', named, folder)
  const followsManifest = loaders.includes('tsx')
  const transformsTypes = options.some(({ name }) => name === '--experimental-transform-types')
  const unusedImports = loaders.length === 0 ? 'node' : 'tsc'
  return { unusedImports, followsManifest, transformsTypes, tsconfig }
}

function existingFile(option: string, name: string, folder: string): string {
  const path = resolve(folder, name)
  if (existsSync(path)) return path
  throw new UsageError(`${option} is '${name}': there is no such file in ${folder}`)
}

interface Loading extends Pick<ProgramScope, 'request' | 'project'> {
  readonly preloads: readonly NodeOption[]
}

/** The options that add our loader, if the program needs it. It adds 10 ms to each start of a node, and 60 ms on Node.js 20. */
function loaderOptions(
  { script }: ScriptLaunch,
  { builds, system }: CommandSettings,
  { request, preloads, project }: Loading,
): string[] {
  const needsLoader =
    system !== undefined ||
    preloads.length > 0 ||
    request.unusedImports === 'tsc' ||
    isTypeScript(script) ||
    !filesNamedBy(script).every((path) => /\.[cm]js$/.test(path))
  if (!needsLoader) return []
  const preloaded = preloads.flatMap(({ value = '' }) => preloadPath(value, project) ?? [])
  const entries = [...(script === system ? [] : [script]), ...preloaded]
  const requests: BuildRequest[] = [
    ...entries.map((path) => ({ ...request, entry: realpathSync(path) })),
    ...(system === undefined
      ? []
      : [
          {
            entry: realpathSync(system),
            unusedImports: 'drop',
            conditions: request.conditions,
          } as const,
        ]),
  ]
  const names = requests.filter(({ entry }) => needsCompiler(entry)).map((one) => add(builds, one))
  const scope = { kind: 'program', folder: builds.folder, builds: names, request, project } as const
  const query = new URLSearchParams({ scope: JSON.stringify(scope satisfies ProgramScope) })
  const sources = isCheckout ? ['--conditions=quorate-source'] : []
  return [...sources, '--import', `${programPreload}?${query.toString()}`]
}

function add(builds: ProgramBuilds, request: BuildRequest): string {
  const { name, build } = builds.add(request)
  const error = Object.values(build.files).find((file) => file.error)?.error
  if (error === undefined) return name
  const advice = /:\d+$/.test(error) ? '. Correct the syntax' : ''
  throw new UsageError(`${relative('.', request.entry)} could not be compiled: ${error}${advice}`)
}

/** The file of a preload, as far as it can be found without Node.js's loader of ES modules. */
function preloadPath(specifier: string, project: string): string | undefined {
  try {
    const named = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier
    const completed = isRelative(named) ? completeSpecifier(named, project) : named
    const path = createRequire(project).resolve(completed)
    return isAbsolute(path) ? path : undefined
  } catch {
    return undefined
  }
}

function wordOf(option: NodeOption, project: string): string {
  const { name, value = '' } = option
  const folder = fileURLToPath(project)
  if (name === '--env-file') return `${name}=${existingFile(name, value, folder)}`
  if (name === '--env-file-if-exists') return `${name}=${resolve(folder, value)}`
  // Our loader resolves the other preloads, but Node.js loads a `--loader` before ours.
  const loader = name === '--loader' && preloadPath(value, project)
  if (loader) return `${name}=${pathToFileURL(loader).href}`
  if (name === '--import' && isAbsolute(value)) return `${name}=${pathToFileURL(value).href}`
  if (name !== '--require') return plainWordOf(option)
  // Node.js would run `--require` before the adapter, and so with the real clock and network.
  const [from, specifier] = [project, value].map((text) => JSON.stringify(text))
  const code = `import { createRequire } from 'node:module'; createRequire(${from})(${specifier})`
  return `--import=data:text/javascript,${encodeURIComponent(code)}`
}

function plainWordOf({ name, value }: NodeOption): string {
  return value === undefined ? name : `${name}=${value}`
}
