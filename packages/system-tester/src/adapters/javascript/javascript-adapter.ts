import { existsSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import { HostCoverage } from '../../function-coverage/host-coverage.ts'
import { HostTexts } from '../../function-coverage/host-texts.ts'
import { ProcessGroups } from '../../job/process-groups.ts'
import type { NativeCommand, ScriptLaunch } from '../launch/launch.ts'
import type {
  Adapter,
  AdapterSettings,
  HostLaunch,
  HostSettings,
  Unsupported,
} from '../lockstep/adapter.ts'
import { LinkedProcess } from '../lockstep/linked-process.ts'
import { remoteProgram } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { encodeWholeStep } from '../lockstep/wire-format.ts'
import { nodeCommandOf } from './node-command.ts'

const preload = new URL(`./javascript-preload${extname(import.meta.url)}`, import.meta.url)

/**
 * Runs each node in a process of its own, on the Node.js that runs the harness.
 * @param launches one program for all nodes, or one for each host of a system
 */
export function javaScriptAdapter(
  launches: ScriptLaunch | ReadonlyMap<string, HostLaunch>,
  settings: AdapterSettings,
): Adapter | Unsupported {
  if (process.getBuiltinModule === undefined) {
    const version = `Node.js ${process.versions.node}`
    return {
      unsupported: `Virtual time needs Node.js 20.19, or 22.3 or later, and this is ${version}.`,
    }
  }
  const builds = new ProgramBuilds()
  try {
    return adapterOf(launches, settings, builds)
  } catch (error) {
    builds.close()
    throw error
  }
}

function adapterOf(
  launches: ScriptLaunch | ReadonlyMap<string, HostLaunch>,
  settings: AdapterSettings,
  builds: ProgramBuilds,
): Adapter {
  const common = 'script' in launches ? programOf(builds, launches) : undefined
  const hosts = 'script' in launches ? [] : [...launches]
  const programs = new Map(
    hosts.map(([name, host]) => [name, programOf(builds, host.launch, host.settings)]),
  )
  // This comes after `programOf`, which may throw: groups that are never closed keep the process alive.
  const groups = new ProcessGroups()

  // Once a node has been stopped, more runs are likely, so each start boots a spare for the next run.
  let first: LinkedProcess | undefined
  let hasCheckedFileHooks = false
  let coverage: HostCoverage | undefined
  const program = remoteProgram((node, receive, name) => {
    const { command, spares, host, launch, projectFolders } =
      common ?? (programs.get(name) as Program)
    const boot = () => new LinkedProcess(groups, command, settings.directory)
    const started = spares.shift() ?? boot()
    first ??= started
    if (first.isStopped) spares.push(boot())
    const checksFileHooks = node.reportsFiles && !hasCheckedFileHooks
    hasCheckedFileHooks ||= checksFileHooks
    const threadPoolSize = launch.env.UV_THREADPOOL_SIZE ?? process.env.UV_THREADPOOL_SIZE
    const recordsCoverage = coverage !== undefined
    const whole = {
      ...node,
      checksFileHooks,
      host,
      threadPoolSize,
      projectFolders,
      recordsCoverage,
    }
    const connect = (onReport: (report: StepReport) => void) =>
      started.start(whole, onReport, 'bypassed process.stdout', encodeWholeStep)
    const link = coverage?.link(name, receive, connect) ?? connect(receive)
    const interrupt = () => started.signal('SIGINT')
    return { ...link, interrupt, isCompiling: () => builds.isCompiling }
  }, settings)
  const texts = new HostTexts(builds, settings.directory)
  const beginCoverage = (seed: number) => {
    const ofRun = new HostCoverage(seed, texts)
    coverage = ofRun
    return () => {
      coverage = undefined
      return ofRun.facts()
    }
  }
  const close = () => {
    groups.close()
    builds.close()
  }
  return { program, warnings: builds.warnings, beginCoverage, close }
}

interface Program {
  readonly launch: ScriptLaunch
  readonly host: HostSettings | undefined
  readonly command: NativeCommand
  readonly spares: LinkedProcess[]
  readonly projectFolders: readonly string[]
}

function programOf(builds: ProgramBuilds, launch: ScriptLaunch, host?: HostSettings): Program {
  const system = host?.isClient || host?.hasStart ? host.file : undefined
  const command = nodeCommandOf(launch, { builds, adapter: preload.href, system })
  const env = {
    // A node reaches no real server, and loading the user's certificates can double the start-up time.
    NODE_EXTRA_CA_CERTS: undefined,
    // Without a terminal, some libraries start a process to ask for its size.
    COLUMNS: '80',
    LINES: '24',
    ...command.env,
    // With one real thread, work finishes in the order in which it began. The simulated pool decides the rest.
    UV_THREADPOOL_SIZE: '1',
  }
  const projectFolders = [launch.folder, process.cwd(), ...packageFolderOf(launch.script)]
  // With this flag, Node.js prints the stack of a program that SIGINT ends.
  const args = ['--trace-sigint', ...command.args]
  return { command: { ...command, args, env }, spares: [], launch, host, projectFolders }
}

/** The folder of the nearest `package.json`, if there is one. */
function packageFolderOf(path: string): string[] {
  const folder = dirname(path)
  if (folder === path) return []
  return existsSync(join(folder, 'package.json')) ? [folder] : packageFolderOf(folder)
}
