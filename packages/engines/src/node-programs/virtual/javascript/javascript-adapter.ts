import { extname } from 'node:path'
import { ProcessGroups } from '../../process-groups.ts'
import type { ScriptLaunch } from '../launch/launch.ts'
import type { Adapter, AdapterSettings, Unsupported } from '../lockstep/adapter.ts'
import { LinkedProcess } from '../lockstep/linked-process.ts'
import { remoteProgram } from '../lockstep/remote-node.ts'
import { loaderOptions } from './loader-options.ts'

const preload = new URL(`./javascript-preload${extname(import.meta.url)}`, import.meta.url)
const nodeVariables = {
  // With one thread in the pool, file operations finish in the order in which they began.
  UV_THREADPOOL_SIZE: '1',
  // A node opens no sockets, and loading certificates can double the start-up time.
  NODE_EXTRA_CA_CERTS: undefined,
}

/** Runs each node in a process of its own, on the Node.js that runs the harness. */
export function javaScriptAdapter(
  launch: ScriptLaunch,
  settings: AdapterSettings,
): Adapter | Unsupported {
  if (process.getBuiltinModule === undefined) {
    const version = `Node.js ${process.versions.node}`
    return {
      unsupported: `Virtual time needs Node.js 20.19, or 22.3 or later, and this is ${version}.`,
    }
  }
  const options = [...loaderOptions(launch), '--import', preload.href, ...launch.options]
  const args = [...options, launch.script, ...launch.args]
  const command = { executable: process.execPath, args, env: { ...launch.env, ...nodeVariables } }
  // This comes after `loaderOptions`, which may throw: groups that are never closed keep the process alive.
  const groups = new ProcessGroups()
  const boot = () => new LinkedProcess(groups, command, settings.directory)

  // Once a node has been stopped, more runs are likely, so each start boots a spare for the next run.
  const spares: LinkedProcess[] = []
  let first: LinkedProcess | undefined
  let hasCheckedFileHooks = false
  const program = remoteProgram((node, receive) => {
    const started = spares.shift() ?? boot()
    first ??= started
    if (first.isStopped) spares.push(boot())
    const checksFileHooks = node.reportsFiles && !hasCheckedFileHooks
    hasCheckedFileHooks ||= checksFileHooks
    return started.start({ ...node, checksFileHooks }, receive, 'bypassed process.stdout')
  }, settings)
  return { program, close: () => groups.close() }
}
