/** Compiles a user's Node.js program, and makes the command that runs it from a node's own working directory. */

import { existsSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { isAbsolute, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { UsageError } from '@quorate/primitives/usage-error'
import type { BuildRequest } from '@quorate/user-code/loader/build-types'
import { completeSpecifier, isRelative } from '@quorate/user-code/loader/complete-specifier'
import { conditionsIn } from '@quorate/user-code/loader/conditions'
import { isTypeScript } from '@quorate/user-code/loader/file-kinds'
import { programPreload } from '@quorate/user-code/loader/library-name'
import { filesNamedBy, needsCompiler } from '@quorate/user-code/loader/needs-compiler'
import type { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import type { ProgramScope } from '@quorate/user-code/loader/program-files'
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

/** Our loader replaces these, and older versions of Node.js refuse them. `--watch` has no use in a test. */
const replacedOptions =
  /^--(tsconfig|compiler-options|(no-)?(experimental-)?(strip|transform)-types|watch(-.+)?)$/

/** @throws UsageError if the program's TypeScript does not compile */
export function nodeCommandOf(launch: ScriptLaunch, settings: CommandSettings): NativeCommand {
  const env = { ...process.env, ...launch.env }
  const inherited = splitNodeOptions(env.NODE_OPTIONS, launch.env.NODE_OPTIONS === undefined)
  const given = [...inherited.preloads, ...nodeOptionsOf(launch.options)]
  const request = requestOf(launch, given, env)
  const all = [...preloadsOfTsNode(launch, request, settings.builds), ...given]
  const own = all.filter((one) => !typeScriptLoaderOf(one) && !replacedOptions.test(one.name))
  const project = pathToFileURL(join(launch.folder, sep)).href
  const preloads = own.filter(isPreload)
  const loader = loaderOptions(launch, settings, { request, preloads, project })
  const adapter = settings.adapter === undefined ? [] : ['--import', settings.adapter]
  const ours = [...loader, ...adapter]
  // Node.js runs every `--require` before the first `--import`.
  const inOrder = own.toSorted(
    (a, b) => Number(b.name === '--require') - Number(a.name === '--require'),
  )
  const options = inOrder.map((option) => wordOf(option, project))
  return {
    executable: process.execPath,
    args: [...ours, ...options, launch.script, ...launch.args],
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

function requestOf(
  launch: ScriptLaunch,
  options: readonly NodeOption[],
  env: NodeJS.ProcessEnv,
): ProgramScope['request'] {
  const optionValue = (name: string) => options.findLast((one) => one.name === name)?.value
  const loaders = options.flatMap((one) => typeScriptLoaderOf(one) ?? [])
  const runner = (['tsx', 'ts-node'] as const).find((name) =>
    loaders.some((one) => one.startsWith(name)),
  )
  const variable = runner === 'tsx' ? env.TSX_TSCONFIG_PATH : runner && env.TS_NODE_PROJECT
  const named = optionValue('--tsconfig') ?? (variable || undefined)
  const overrides =
    optionValue('--compiler-options') ??
    (runner === 'ts-node' ? env.TS_NODE_COMPILER_OPTIONS : undefined)
  return {
    unusedImports: loaders.length === 0 ? 'node' : 'tsc',
    runner,
    transformsTypes: options.some(({ name }) => name === '--experimental-transform-types'),
    conditions: conditionsIn(launch.options, env.NODE_OPTIONS),
    tsconfig: named === undefined ? undefined : existingFile('--tsconfig', named, launch.folder),
    compilerOptions: overrides ? compilerOptionsIn(overrides) : undefined,
  }
}

function compilerOptionsIn(text: string): object {
  try {
    return Object(JSON.parse(text))
  } catch {
    throw new UsageError(
      `ts-node's compiler options are ${text}: write them as JSON, without a shell's quotes`,
    )
  }
}

/** ts-node also loads the modules that `tsconfig.json` lists for it. */
function preloadsOfTsNode(
  { script }: ScriptLaunch,
  request: ProgramScope['request'],
  builds: ProgramBuilds,
): NodeOption[] {
  if (request.runner !== 'ts-node' || !needsCompiler(script)) return []
  const { preloads = [] } = builds.add({ ...request, entry: realpathSync(script) }).build
  return preloads.map((value) => ({ name: '--require', value }))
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
  return ['--import', `${programPreload}?${query.toString()}`]
}

function add(builds: ProgramBuilds, request: BuildRequest): string {
  const { name, build } = builds.add(request)
  const [path = '', { error } = {}] =
    Object.entries(build.files).find(([, file]) => file.error) ?? []
  if (error === undefined) return name
  const advice = /:\d+$/.test(error) ? '. Correct the syntax' : ''
  throw new UsageError(`${relative('.', path)} could not be compiled: ${error}${advice}`)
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
